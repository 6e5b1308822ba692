import type { Command } from 'commander';
import type { AddCommand, CommandContext } from '../../command-context.ts';
import { withRequestFlags } from '../../options/cluster-flags.ts';
import { collect } from '../../options/collect.ts';
import type { EvalFlags } from './run-eval.ts';
import type { ExplainFlags } from './run-explain.ts';
import type { ExportFlags } from './run-export.ts';
import type { K0rdentFlags } from './run-import.ts';
import type { LintFlags } from './run-lint.ts';
import type { ListFlags } from './run-list.ts';
import type { TestFlags } from './run-test.ts';

const RULES_HELP = 'rule set, rule ConfigMap or rule directory to add; may be repeated';
const NAMESPACE_HELP = 'filter by namespace (default without -f: from the current context)';
const NOW_HELP = 'assess health as of this RFC 3339 time (default: the current time)';

/** Registers `convoy rules`. */
export const addRulesCommand: AddCommand = (program, context) => {
  const rules = program
    .command('rules')
    .summary('List, lint, test and explain health rules')
    .description('List, lint, test and explain health rules.');
  for (const add of [addList, addShow, addLint, addTest, addEval, addExplain, addImport, addExport])
    add(rules, context);
  for (const command of rules.commands) command.helpOption('-h, --help', 'show help');
};

function addList(rules: Command, context: CommandContext): void {
  rules
    .command('list')
    .summary('List health rules')
    .description('List all health rules, or the rules for one kind.')
    .argument('[kind]', 'kind, plural or short name, optionally with a group: deploy, Deployment, deployments.apps')
    .option('-o, --output <format>', 'table, json, yaml or name', 'table')
    .option('--rules <path>', RULES_HELP, collect)
    .action(async (kind: string | undefined, flags: ListFlags) => {
      const { runList } = await import('./run-list.ts');
      context.exit(await runList(kind, flags, context.io));
    });
}

function addShow(rules: Command, context: CommandContext): void {
  rules
    .command('show')
    .summary('Print the rules for a kind as YAML')
    .description('Print the rules for a kind as a YAML rule set, which you can use as a template for your own.')
    .argument('<kind>', 'kind, plural or short name, optionally with a group; "*" for the generic rules')
    .option('--rules <path>', RULES_HELP, collect)
    .action(async (kind: string, flags: { rules?: readonly string[] }) => {
      const { runShow } = await import('./run-show.ts');
      context.exit(await runShow(kind, flags, context.io));
    });
}

function addLint(rules: Command, context: CommandContext): void {
  rules
    .command('lint')
    .summary('Check rules for mistakes')
    .description(
      'Check rules for compile errors, fields that may be absent, misspelt fields, wrong result types,\n' +
        'excessive cost and unused names.\n\n' +
        '  convoy rules lint rules/\n' +
        '  convoy rules lint database.yaml --schema database-crd.yaml',
    )
    .argument('<path...>', 'rule set, rule ConfigMap, rule.yaml or a directory containing them')
    .option('--schema <file>', 'CRD, OpenAPI document or JSON schema to check fields against; may be repeated', collect)
    .option('-o, --output <format>', 'text or json', 'text')
    .addHelpText('after', '\nExit codes: 0 clean or warnings only, 1 errors found, 2 invalid usage or input.')
    .action(async (paths: readonly string[], flags: LintFlags) => {
      const { runLint } = await import('./run-lint.ts');
      context.exit(await runLint(paths, flags, context.io));
    });
}

function addTest(rules: Command, context: CommandContext): void {
  rules
    .command('test')
    .summary('Run rule tests')
    .description(
      'Run the test cases in every rule.test.yaml under the given paths. Each case is assessed with the rules\n' +
        'in its directory, without the built-in rules.\n\n' +
        '  convoy rules test rules/example.com/Database',
    )
    .argument('<path...>', 'rule directory, or a parent of rule directories')
    .option('--rules <path>', RULES_HELP, collect)
    .option('--now <time>', 'RFC 3339 time for cases that specify none (default: the current time)')
    .option('-o, --output <format>', 'text, json or junit', 'text')
    .addHelpText('after', '\nExit codes: 0 all passed, 1 a case failed, 2 invalid usage or input.')
    .action(async (paths: readonly string[], flags: TestFlags) => {
      const { runTest } = await import('./run-test.ts');
      context.exit(await runTest(paths, flags, context.io));
    });
}

function addEval(rules: Command, context: CommandContext): void {
  const command = rules
    .command('eval')
    .summary('Evaluate a CEL expression against an object')
    .description(
      'Evaluate a CEL expression with the variables available to rules: object (self, obj), apiVersion, kind,\n' +
        'metadata, spec, status, data, conditions, now, params.\n\n' +
        "  convoy rules eval 'status.?readyReplicas.orValue(0)' deploy/web\n" +
        "  convoy rules eval 'spec.replicas' -f deployment.yaml",
    )
    .argument('<expression>', 'CEL')
    .argument('[object]', 'KIND/NAME in the cluster, or in the file (default without -f: an empty object)')
    .option('-f, --filename <path>', 'file with the object, or - for stdin')
    .option('-n, --namespace <name>', NAMESPACE_HELP)
    .option('--now <time>', 'value of the variable now, in RFC 3339 (default: the current time)')
    .option('--cost-limit <units>', 'CEL cost limit (default: 1000000, as for a rule)')
    .option('--explain', 'show the value of each sub-expression')
    .option('-o, --output <format>', 'text (the value) or json (with type and cost)', 'text');
  withRequestFlags(command)
    .addHelpText(
      'after',
      '\nExit codes: 0 success, 1 evaluation error, 2 compile error, invalid usage or input,\n3 cannot read from the cluster.',
    )
    .action(async (expression: string, name: string | undefined, flags: EvalFlags) => {
      const { runEval } = await import('./run-eval.ts');
      context.exit(await runEval(expression, name, flags, context));
    });
}

function addExplain(rules: Command, context: CommandContext): void {
  const command = rules
    .command('explain')
    .summary('Explain how the rules reached a verdict')
    .description(
      'Explain the verdict of the named object, or of every unhealthy object: show the deciding\n' +
        'sub-expression and its values.\n\n' +
        '  convoy rules explain deploy/web -n shop\n' +
        '  convoy rules explain -f cluster-dump.yaml deploy/web',
    )
    .argument('[object]', 'KIND/NAME or KIND in the cluster, or KIND/NAME in the files')
    .option('-f, --filename <path>', 'file, directory or - for stdin; may be repeated', collect)
    .option('-n, --namespace <name>', NAMESPACE_HELP)
    .option('--rule <name>', 'explain only this rule: NAME or SET#NAME')
    .option('--rules <path>', RULES_HELP, collect)
    .option('--now <time>', NOW_HELP)
    .option('--deadline <duration>', 'same as `convoy health --deadline`')
    .option('-o, --output <format>', 'text or json (the evaluation tree)', 'text');
  withRequestFlags(command)
    .addHelpText(
      'after',
      '\nExit codes: 0 success, even if objects are unhealthy, 2 invalid usage or input,\n3 cannot read from the cluster.',
    )
    .action(async (name: string | undefined, flags: ExplainFlags) => {
      const { runExplain } = await import('./run-explain.ts');
      context.exit(await runExplain(name, flags, context));
    });
}

function addImport(rules: Command, context: CommandContext): void {
  rules
    .command('import')
    .summary('Convert k0rdent rule ConfigMaps to rule sets')
    .description(
      'Convert k0rdent rule ConfigMaps to rule sets that give the same verdicts, and print them.\n\n' +
        '  kubectl get configmap -A -l k0rdent.mirantis.com/health-rule-target -o yaml | convoy rules import k0rdent -',
    )
    .argument('<format>', 'k0rdent')
    .argument('<path...>', 'file or directory with ConfigMaps, or - for stdin')
    .option(
      '--k0rdent-namespace <name>',
      "k0rdent's system namespace, whose global rules apply to all clusters",
      'kcm-system',
    )
    .action(async (format: string, paths: readonly string[], flags: K0rdentFlags) => {
      const { checkFormat, runImport } = await import('./run-import.ts');
      checkFormat(format);
      context.exit(await runImport(paths, flags, context.io));
    });
}

function addExport(rules: Command, context: CommandContext): void {
  rules
    .command('export')
    .summary('Convert rule sets to k0rdent rule ConfigMaps')
    .description(
      'Convert rule sets to k0rdent rule ConfigMaps and print them. Rules that k0rdent cannot evaluate are\n' +
        'skipped and reported.\n\n' +
        '  convoy rules export k0rdent databases.yaml --crd database-crd.yaml',
    )
    .argument('<format>', 'k0rdent')
    .argument('<path...>', 'file or directory with rule sets, or - for stdin')
    .option('--crd <file>', 'CRDs of the kinds that the rules apply to; may be repeated', collect)
    .option('--k0rdent-namespace <name>', "k0rdent's system namespace, used for GlobalHealthRuleSets", 'kcm-system')
    .addHelpText('after', '\nExit codes: 0 all converted, 1 a rule cannot be converted, 2 invalid usage or input.')
    .action(async (format: string, paths: readonly string[], flags: ExportFlags) => {
      const [{ checkFormat }, { runExport }] = await Promise.all([
        import('./run-import.ts'),
        import('./run-export.ts'),
      ]);
      checkFormat(format);
      context.exit(await runExport(paths, flags, context.io));
    });
}
