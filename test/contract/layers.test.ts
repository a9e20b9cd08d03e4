import { expect, test } from 'vitest';
import { OPERATION_KINDS } from '../../core/base/kinds.ts';
import { listSources, localImports, stripComments } from './sources.ts';

/** The modules of `core` and `lambdas`, by the same names in both. A module imports only from those above it. */
const ORDER = [
  'base',
  'aws',
  'drivers',
  'checks',
  'traffic',
  'compute',
  'data',
  'config',
  'plan',
  'events',
  'operation',
  'wording',
  'ledger',
  'approvals',
  'evidence',
  'runner',
  'steps',
  'jobs',
  'flows',
  'slack',
  'runbook',
  'report',
  'reminders',
  'reconciler',
  'watch',
  'status',
  'terminal',
  'readiness',
  'groups',
  'deploy-check',
  'functions',
];

const files = listSources().filter(({ path }) => /^(core|lambdas)\//.test(path));
const moduleOf = (path: string): string => path.split('/')[1] ?? '';

test('every file in core and lambdas belongs to a listed module', () => {
  expect([...new Set(files.map(({ path }) => moduleOf(path)))].filter((name) => !ORDER.includes(name))).toEqual([]);
});

test('no module imports from a module later in the layer order', () => {
  const wrong = files.flatMap((source) =>
    localImports(source)
      .filter((path) => ORDER.indexOf(moduleOf(path)) > ORDER.indexOf(moduleOf(source.path)))
      .map((path) => `${source.path} imports ${path}`),
  );
  expect(wrong).toEqual([]);
});

/** Returns the kind that a file belongs to, such as `data/rds-replica`. A kind's grants begin with its name. */
function findKind(path: string): string | undefined {
  const grants = /^infra\/grants\/(.+)\.ts$/.exec(path)?.[1];
  return grants === undefined
    ? toKindFolder(path)
    : KINDS.find((kind) => `${grants}-`.startsWith(`${kind.split('/')[1]}-`));
}

const toKindFolder = (path: string): string | undefined =>
  /^(?:core|lambdas)\/((?:compute|data|traffic)\/[^/]+)\//.exec(path)?.[1];
const KINDS = [...new Set(files.flatMap(({ path }) => toKindFolder(path) ?? []))];

test('no kind of compute, data store or traffic routing imports another kind', () => {
  expect(KINDS).toEqual(expect.arrayContaining(['compute/ec2', 'data/rds-replica', 'traffic/arc']));
  const wrong = listSources().flatMap((source) => {
    const own = findKind(source.path);
    return localImports(source)
      .filter((path) => own !== undefined && (findKind(path) ?? own) !== own)
      .map((path) => `${source.path} imports ${path}`);
  });
  expect(wrong).toEqual([]);
});

const KIND_NAMES = [...KINDS.map((kind) => kind.split('/')[1] ?? ''), ...OPERATION_KINDS];
/** Other things have these names too, so they count only beside a word such as `kind`. */
const COMMON_WORDS = ['none', 'stop', 'record', 'function', 'drill', 'unfence', 'take-out', 'put-back'];
const ANY_NAME = `'(?:${KIND_NAMES.join('|')})'`;
const DISTINCT_NAME = `'(?:${KIND_NAMES.filter((name) => !COMMON_WORDS.includes(name)).join('|')})'`;
const SUBJECT = String.raw`(?<!(?:resource|stream)\.)(?:[kK]ind|[sS]trategy|[mM]ethod)`;
const COMPARISON = new RegExp(
  [
    String.raw`${SUBJECT}\s+[=!]==\s+(?:${ANY_NAME}|SELF_TEST)`,
    String.raw`(?:[=!]==\s+|case |\.(?:has|includes)\()${DISTINCT_NAME}`,
    String.raw`${ANY_NAME}(?:\s+[=!]==\s+|,?\s*\]\.includes\()[\w.?]*${SUBJECT}`,
    String.raw`switch \([\w.?]*(?:strategy|(?:database|service|plan)\.kind)\)`,
  ].join('|'),
  'g',
);
const countComparisons = (code: string): number => stripComments(code).match(COMPARISON)?.length ?? 0;

/** The comparisons outside of the kinds' folders, by their reason, with their count in each file. */
const ALLOWED_COMPARISONS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'The tables themselves tell a plan that moves nothing from one that does': {
    'core/data/kinds.ts': 1,
    'core/data/rebuild.ts': 1,
    'core/traffic/kinds.ts': 1,
  },
  'Released reports keep their hashes, so their code never changes': {
    'core/report/released/figures.ts': 1,
    'core/report/released/result.ts': 1,
  },
  'They read keys of muster.yaml that only some kinds have': {
    'cli/adopt-record/command.ts': 1,
    'core/base/config/services.ts': 1,
    'core/config/application-names.ts': 2,
    'core/config/rules.ts': 1,
  },
  'Discovery writes muster.yaml, and has no configuration to ask yet': {
    'cli/discover/edges.ts': 3,
    'cli/discover/functions.ts': 1,
    'cli/discover/routed-names.ts': 1,
    'cli/discover/services.ts': 1,
    'cli/discover/write/write-application.ts': 1,
    'cli/discover/write/write-unmoved.ts': 1,
  },
  'A smoke test and a target group also have a type with the name `lambda`': {
    'cli/discover/account/read-region.ts': 1,
    'cli/discover/terraform/terraform-balancers.ts': 1,
    'core/readiness/checks/named-parts.ts': 1,
    'infra/grants/drill.ts': 1,
    'lambdas/steps/smoke-tests/step.ts': 1,
  },
  'Two kinds of stack also have the names `stop` and `eks`': {
    'cli/setup/deploy.ts': 2,
    'cli/setup/plan.ts': 2,
    'cli/setup/stacks.ts': 2,
    'cli/setup/steps.ts': 2,
  },
  'They choose a word, a button or a scenario': {
    'cli/rehearse/rehearse.ts': 5,
    'cli/report-text.ts': 1,
    'cli/rehearse/scenario-list.ts': 2,
    'core/status/buttons.ts': 1,
    'core/status/headline.ts': 1,
    'core/watch/watch-message.ts': 2,
  },
  'They compare the value of a trait, or the kind of a resource': {
    'core/watch/armed/decide.ts': 1,
    'core/status/move-facts.ts': 1,
    'lambdas/steps/clean-drill.ts': 1,
  },
  'The two kinds of data store have different fields, and no table': {
    'core/base/config/data-rules.ts': 3,
    'core/config/shared-resources.ts': 1,
    'core/data/evaluate.ts': 4,
    'core/data/stores.ts': 1,
    'core/operation/skipped-sync.ts': 1,
    'core/plan/one-writer.ts': 1,
    'core/slack/messages/plan-lines.ts': 1,
    'lambdas/data/stores.ts': 4,
    'lambdas/watch/replication.ts': 1,
    'lambdas/steps/await-sync/older-objects.ts': 1,
    'lambdas/steps/await-sync/stores.ts': 1,
  },
};

test.each([
  ["app.database.kind === 'rds-replica'", 1],
  ["traffic.strategy !== 'record'", 1],
  ["'stop' === traffic.strategy", 1],
  ["['stop', 'record'].includes(traffic.strategy)", 1],
  ['switch (traffic.strategy) {', 1],
  ["case 'eks':", 1],
  ["plan.kind === 'drill' || kinds.has('ec2')", 2],
  ["resource.kind === 'record' || status === 'stop'", 0],
  ['TRAFFIC_CHECKS[traffic.strategy]', 0],
])('in %s, the layer check counts %i comparisons with a resource kind', (code, count) => {
  expect(countComparisons(code)).toBe(count);
});

test('shared code does not branch on resource kinds outside the allowlist', () => {
  const counts = listSources()
    .filter(({ path }) => /^(core|lambdas|infra|cli|client|statemachines)\//.test(path) && !findKind(path))
    .map(({ path, text }) => [path, countComparisons(text)] as const)
    .filter(([, count]) => count > 0);
  expect(
    Object.fromEntries(counts),
    'Add the fact to the table of the kinds, and ask it there: docs/internals/contributing.md, "Add a kind"',
  ).toEqual(Object.assign({}, ...Object.values(ALLOWED_COMPARISONS)));
});
