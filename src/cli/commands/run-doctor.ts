import { ConvoyError } from '../../core/errors/index.ts';
import { compileRuleSets } from '../../core/health/index.ts';
import type { CommandContext } from '../command-context.ts';
import { checkCluster } from '../doctor/check-cluster.ts';
import { EXIT } from '../exit-code.ts';
import { asConvoyError } from '../live/cluster-errors.ts';
import type { ClusterConnection } from '../live/connection.ts';
import type { ClusterFlags } from '../options/cluster-flags.ts';
import { configOverrides } from '../options/cluster-flags.ts';
import { parseRequestTimeout } from '../options/time.ts';
import { type Check, checkLine } from '../printers/doctor.ts';
import { readRuleDocuments } from '../read-inputs.ts';
import { builtInSets, prepareRuleSets } from '../rule-sets.ts';
import { formatProblems } from '../terminal.ts';

/** Raw flags of `convoy doctor`. */
export interface DoctorFlags extends ClusterFlags {
  readonly allNamespaces?: boolean;
  readonly rules?: readonly string[];
}

/** Runs the checks and prints each as it completes. Returns the exit code; throws a ConvoyError for invalid flags. */
export async function runDoctor(flags: DoctorFlags, context: CommandContext): Promise<number> {
  const { io, connectCluster } = context;
  const timeout = parseRequestTimeout(flags.requestTimeout, 'doctor');
  const choice = configOverrides(flags);
  let worst: number = EXIT.ok;
  const report = async (check: Check): Promise<void> => {
    if (check.state === 'problem') worst = Math.max(worst, EXIT.notHealthy);
    await io.out(checkLine(check));
  };

  const documents = await readRuleDocuments(flags.rules ?? [], io.files);
  const prepared = await prepareRuleSets(documents.documents, await builtInSets());
  const errors = [...formatProblems(documents.problems), ...('problems' in prepared ? prepared.problems : [])];
  for (const text of errors) await report({ state: 'problem', subject: 'rules', text });
  const { sets } = 'problems' in prepared ? { sets: [] } : prepared;
  if (errors.length === 0) {
    const count = sets.reduce((sum, set) => sum + set.rules.length, 0);
    await report({ state: 'ok', subject: 'rules', text: `${count} rules loaded` });
  }

  let connection: ClusterConnection | undefined;
  let subject = 'kubeconfig';
  try {
    connection = await connectCluster(choice, { timeout });
    await report({
      state: 'ok',
      subject,
      text: `${connection.cluster.description}, namespace ${connection.namespace}`,
    });
    subject = 'server';
    const namespace = flags.allNamespaces === true ? '' : connection.namespace;
    for await (const check of checkCluster(connection, { namespace, rules: compileRuleSets(sets), timeout }))
      await report(check);
    return worst;
  } catch (error) {
    const failure = asConvoyError(error);
    if (!(failure instanceof ConvoyError)) throw failure;
    await report({ state: 'problem', subject, text: failure.message });
    return failure.kind.exitCode;
  } finally {
    await connection?.close();
  }
}
