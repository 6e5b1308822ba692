import type { AddCommand } from '../command-context.ts';
import { addCompletionCommand } from './completion.ts';
import { addDoctorCommand } from './doctor.ts';
import { addFleetCommand } from './fleet/index.ts';
import { addHealthCommand } from './health.ts';
import { addImportCommand } from './import/index.ts';
import { addInstallCommand } from './install.ts';
import { addOperatorCommand } from './operator.ts';
import { addRecoveryCommand } from './recovery/index.ts';
import { addReleaseCommand } from './release/index.ts';
import { addRulesCommand } from './rules/index.ts';
import { addSandboxCommand } from './sandbox.ts';
import { addServiceCommand } from './service/index.ts';
import { addUninstallCommand } from './uninstall/index.ts';
import { addVersionCommand } from './version.ts';

/** Every command, in the order of the help. */
export const COMMANDS: readonly AddCommand[] = [
  addHealthCommand,
  addRulesCommand,
  addReleaseCommand,
  addFleetCommand,
  addImportCommand,
  addServiceCommand,
  addRecoveryCommand,
  addInstallCommand,
  addUninstallCommand,
  addOperatorCommand,
  addDoctorCommand,
  addSandboxCommand,
  addCompletionCommand,
  addVersionCommand,
];
