import { beforeAll, describe, expect, test } from 'vitest';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { TABLE_STREAM_READERS } from '../../infra/grants.ts';
import { listLowered } from '../../sandbox/world/modes.ts';
import { type Asked, list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { listSelectedParts } from '../runner/parts.ts';
import { filledIn, STAND_INS } from './call-rights.ts';
import { listDeniedCalls, rolesOf } from './denied-calls.ts';
import { WITHOUT_RESOURCES } from './granted-widely.ts';
import { changed, faultsOf, type Held, mutationsOf } from './judge.ts';
import { JUDGED_SCENARIOS } from './judged-scenarios.ts';
import { findRecording, type Recording, recordedNeeds } from './recorded-calls.ts';
import { knownOf, synthesize, type Templates } from './template.ts';

/** Every scenario's calls, with the templates of its configuration. */
const recordings = new Map<string, Recording>();
const templates = new Map<string, Templates>();
const unrecorded: string[] = [];

beforeAll(async () => {
  // From the end: the tests of the scenarios keep what they play, from the beginning.
  for (const scenario of JUDGED_SCENARIOS.toReversed()) {
    const kept = await findRecording(scenario);
    if (kept === undefined) unrecorded.push(scenario.name);
    const recording = kept ?? (await recordedNeeds(scenario));
    recordings.set(scenario.name, recording);
    const key = JSON.stringify(recording.config);
    if (!templates.has(key)) templates.set(key, await synthesize(recording.config, { isValidated: true }));
  }
}, 3_600_000);

const templatesOf = ({ config }: Recording): Templates => {
  const found = templates.get(JSON.stringify(config));
  if (found === undefined) throw new Error('a configuration was not synthesized');
  return found;
};

const hasGroups = ({ groups }: Recording['config']): boolean => Object.keys(groups ?? {}).length > 0;

/** count-drivers.slow.test.ts shows that a driver is granted only where ECS is, whose statements are judged here. */
const hasCountDrivers = ({ applications }: Recording['config']): boolean =>
  Object.values(applications).some(({ services }) =>
    services.some(({ kind }) => kind === 'eks' || kind === 'function'),
  );

/** Every role of each function, with what all scenarios needed of it: configurations that make the same role are one. */
function heldRoles(): ReadonlyMap<string, readonly Held[]> {
  const held = new Map(
    MAIN_FUNCTIONS.map(({ name }) => [
      name,
      new Map<string, { statements: readonly Statement[]; needed: Map<string, Asked> }>(),
    ]),
  );
  // A group has no grant of its own. Its members are copies of the shop, whose statements the shop's scenarios judge.
  // A lower mode repeats statements of `move` for fewer resources. modes.slow.test.ts judges how far they reach.
  for (const recording of [...recordings.values()].filter(
    ({ config }) => !hasGroups(config) && !hasCountDrivers(config) && listLowered(config).length === 0,
  )) {
    const found = templatesOf(recording);
    const known = knownOf(found.muster);
    const roles = rolesOf(found);
    for (const { name } of MAIN_FUNCTIONS) {
      for (const account of [undefined, ...found.others.keys()]) {
        const statements = roles(name, account);
        const key = JSON.stringify(statements);
        const role = held.get(name)?.get(key) ?? { statements, needed: new Map() };
        held.get(name)?.set(key, role);
        const needed = recording.needed.filter((one) => one.by === name && one.role?.accountId === account);
        for (const { action, resource, context } of [...needed, ...(account === undefined ? ofLambda(name) : [])]) {
          role.needed.set(JSON.stringify([action, resource, context]), {
            action,
            resource: filledIn(resource, known),
            context,
          });
        }
      }
    }
  }
  return new Map(
    [...held].map(([name, roles]) => [
      name,
      [...roles.values()].map((role) => ({ ...role, needed: [...role.needed.values()] })),
    ]),
  );
}

/**
 * Lambda reads the stream's records, which are encrypted, with the function's role; which service's name those reads carry is
 * not documented.
 */
const ofLambda = (name: string): readonly Asked[] =>
  TABLE_STREAM_READERS.some((reader) => reader === name)
    ? [{ action: 'kms:Decrypt', resource: STAND_INS.dataKeyArn, context: {} }]
    : [];

// Beside other parts, this file may start before they have ended.
if (listSelectedParts().join() === 'privilege')
  test('the core and the shards have played and judged every scenario', () => {
    expect(unrecorded, 'Play `.ci/run all`. If no test plays one of these, add it to UNPLAYED_SCENARIOS').toEqual([]);
  });

test.each(JUDGED_SCENARIOS)('the stacks for $name are valid, and their policies allow every call', async (scenario) => {
  const { config, needed } = await recordedNeeds(scenario);
  expect(needed.length).toBeGreaterThan(10);
  expect(listDeniedCalls(needed, await synthesize(config, { isValidated: true }))).toEqual([]);
});

describe('least privilege', () => {
  const functions = MAIN_FUNCTIONS.map(({ name }) => name);
  const rolesNow = (name: string): readonly Held[] => {
    held ??= heldRoles();
    return held.get(name) ?? [];
  };
  let held: ReturnType<typeof heldRoles> | undefined;

  test.each(functions)('the function %s has no unneeded permission', (name) => {
    expect(rolesNow(name).length).toBeGreaterThan(0);
    expect(faultsOf(name, rolesNow(name))).toEqual([]);
  });

  /** Granted once more by another statement, which another right of the function brings. */
  const TWICE = [
    ...['command SeeGlobal', 'command SeeClusters', 'step-stop-writes SeeMetrics', 'step-stop-writes SeeStoreLags'],
    ...['step-close SeeServices', 'step-close SetScalingNeeds', 'step-clean-up SetScalingNeeds'],
    'step-preflight SeeStandbyChecks',
  ]
    .map((statement) => `${statement} is removed`)
    .concat('step-preflight SeeEndpointTargets loses elasticloadbalancing:DescribeTargetHealth');
  /** The stream's key is the table's. */
  const SAME_KEY = TABLE_STREAM_READERS.map((name) => `${name} LedgerKey loses kms:Decrypt`);

  test.each(functions)('the least-privilege check detects mutations of each IAM statement of %s', (name) => {
    const roles = rolesNow(name);
    const tried = new Set<string>();
    const passed = roles.flatMap(({ statements }) =>
      statements.flatMap((one) =>
        mutationsOf(one).flatMap(([what, change]) => {
          const title = `${name} ${one.Sid} ${what}`;
          if (tried.has(title)) return [];
          tried.add(title);
          return faultsOf(name, changed(roles, one, change), one.Sid).length > 0 ? [] : [title];
        }),
      ),
    );
    expect(tried.size).toBeGreaterThan(5);
    expect(passed.filter((title) => ![...TWICE, ...SAME_KEY].includes(title))).toEqual([]);
  });

  test('a wildcard resource is granted only where AWS offers nothing narrower, in every configuration', () => {
    const statements = [...templates.values()]
      .flatMap(({ muster, stop, homes, others }) => [
        ...[muster, stop, ...homes],
        ...[...others.values()].flatMap((there) => [there.access, there.stop]),
      ])
      .flatMap((template) => template ?? [])
      .flatMap((template) => template.ofType('AWS::IAM::Role'))
      .flatMap((role) => role.Properties.Policies as { PolicyDocument: { Statement: Statement[] } }[])
      .flatMap(({ PolicyDocument }) => PolicyDocument.Statement);
    const everything = statements.filter((one) => list(one.Resource).includes('*'));
    expect([...new Set(everything.flatMap((one) => list(one.Action)))].sort()).toEqual(WITHOUT_RESOURCES.toSorted());
    const passed = statements.filter((one) => list(one.Action).includes('iam:PassRole'));
    expect(passed.flatMap((one) => list(one.Resource)).filter((arn) => !/:role\/[\w+=,.@/-]+$/.test(arn))).toEqual([]);
    expect(passed.length).toBeGreaterThan(0);
  });
});
