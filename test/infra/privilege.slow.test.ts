import { beforeAll, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { MAIN_FUNCTIONS } from '../../core/operations/functions.ts';
import { TABLE_STREAM_READERS } from '../../infra/grants.ts';
import { listIsolationScenarios } from '../../sandbox/rehearsal/scenarios/isolation.ts';
import { DRILL_SCENARIOS, FAILBACK_SCENARIOS, PROMOTE_SCENARIOS } from '../../sandbox/rehearsal/scenarios.ts';
import { listLowered } from '../../sandbox/world/modes.ts';
import { ACCOUNT } from '../../sandbox/world/world.ts';
import {
  type Asked,
  type Decision,
  evaluate,
  list,
  type Statement,
  type Trust,
  trusts,
} from '../../simulator/aws/policy-evaluator.ts';
import { getShopScenario } from '../sim/both-regions.ts';
import { filledIn, STAND_INS } from './call-rights.ts';
import { WITHOUT_RESOURCES } from './granted-widely.ts';
import { changed, faultsOf, type Held, mutationsOf } from './judge.ts';
import { READINESS_OF_CONTROLS_SCENARIO, READINESS_SCENARIO } from './readiness-scenario.ts';
import { type Needed, type Recording, recordedNeeds } from './recorded-calls.ts';
import { PIN_REMINDER_SCENARIO, REMINDERS_SCENARIO } from './reminders-scenario.ts';
import { SELF_TEST_SCENARIO } from './self-test-scenario.ts';
import { READINESS_OF_SWITCHES_SCENARIOS } from './switch-readiness-scenarios.ts';
import { knownOf, synthesize, type Templates } from './template.ts';

const example = await loadConfigOrExample();
const SCENARIOS = [
  ...PROMOTE_SCENARIOS,
  ...FAILBACK_SCENARIOS,
  READINESS_SCENARIO,
  READINESS_OF_CONTROLS_SCENARIO,
  ...READINESS_OF_SWITCHES_SCENARIOS,
  REMINDERS_SCENARIO,
  PIN_REMINDER_SCENARIO,
  ...DRILL_SCENARIOS,
  ...listIsolationScenarios('shop').filter(({ name }) => name === 'isolated-needs-home'),
  getShopScenario(example, 'standby-recovers'),
  getShopScenario(example, 'both-way-back'),
  SELF_TEST_SCENARIO,
];

/** Every scenario's calls, judged against the roles that the template of its configuration gives. */
const recordings = new Map<string, Recording>();
const templates = new Map<string, Templates>();

beforeAll(async () => {
  const base = await loadConfigOrExample();
  await loadArtifacts(base);
  // From the end: the tests of the scenarios keep what they play, from the beginning.
  for (const scenario of SCENARIOS.toReversed()) {
    const recording = await recordedNeeds(scenario);
    recordings.set(scenario.name, recording);
    const key = JSON.stringify(recording.config);
    if (!templates.has(key)) templates.set(key, await synthesize(recording.config));
  }
}, 1_800_000);

const recordingOf = (scenario: string): Recording => {
  const found = recordings.get(scenario);
  if (found === undefined) throw new Error(`${scenario} was not played`);
  return found;
};
const templatesOf = ({ config }: Recording): Templates => {
  const found = templates.get(JSON.stringify(config));
  if (found === undefined) throw new Error('a configuration was not synthesized');
  return found;
};

/** The scenarios' clusters have the same name in both regions. */
const isEksDriver = (name: string): boolean => name.startsWith('eks-');

/** Returns the statements of a function's role, its own or the one in another account. */
type Roles = (name: string, account?: string) => readonly Statement[];
const rolesOf =
  ({ muster, eks, others }: Templates): Roles =>
  (name, account) => {
    if (isEksDriver(name)) return eks.flatMap((template) => template.grantsOf(`muster-${name}`));
    if (account === undefined) return muster.grantsOf(`muster-${name}`);
    const own = muster.roleNameOf(`muster-${name}`);
    return (own === undefined ? undefined : others.get(account)?.access.role(own)?.grants) ?? [];
  };

/** Whom the roles of another account trust. */
type Trusted = (account: string, role: string) => readonly Trust[];
const trustedBy =
  ({ others }: Templates): Trusted =>
  (account, role) =>
    others.get(account)?.access.role(role)?.trust ?? [];

interface Judges {
  readonly roles: Roles;
  readonly trusted: Trusted;
}

/** Every call that AWS would refuse, with the reason. */
function judge(needed: readonly Needed[], { roles, trusted }: Judges, { muster }: Templates): readonly string[] {
  const known = knownOf(muster);
  const denied: string[] = [];
  for (const one of needed) {
    const asked = { ...one, resource: filledIn(one.resource, known) };
    const says = (decision: Decision, who: string): void => {
      if (!decision.allowed) {
        denied.push(`${who}: ${one.action} on ${asked.resource} ${JSON.stringify(one.context)}: ${decision.why}`);
      }
    };
    const ownRole = (isEksDriver(one.by) ? undefined : muster.roleNameOf(`muster-${one.by}`)) ?? '';
    const own = one.role === undefined || one.role.name === ownRole;
    says(own ? evaluate(roles(one.by, one.role?.accountId), asked) : REFUSED, whoOf(one));
    if (one.action === 'sts:AssumeRole') says(mayAssume(asked, ownRole, trusted), `trust in ${one.by}`);
  }
  return denied;
}

const whoOf = ({ by, role }: Needed): string => (role === undefined ? by : `${by} in ${role.accountId}`);

/** A call with a role that belongs to another function. */
const REFUSED: Decision = { allowed: false, why: 'no statement allows it' };

/** Checks the trust of the other account: its role must trust the function's role, with this external id. */
function mayAssume({ resource, context }: Asked, ownRole: string, trusted: Trusted): Decision {
  const [, , , , account = '', role = ''] = resource.split(':');
  const statements = trusted(account, role.replace(/^role\//, ''));
  return trusts(statements, `arn:aws:iam::${ACCOUNT}:role/${ownRole}`, context);
}

const judgeRun = (scenario: string, change: (judges: Judges) => Judges = (judges) => judges): readonly string[] => {
  const recording = recordingOf(scenario);
  const found = templatesOf(recording);
  return judge(recording.needed, change({ roles: rolesOf(found), trusted: trustedBy(found) }), found);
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

describe('required permissions', () => {
  test.each(SCENARIOS.map(({ name }) => name))('the deployed policies allow every call in the scenario %s', (name) => {
    expect(recordingOf(name).needed.length).toBeGreaterThan(10);
    expect(judgeRun(name)).toEqual([]);
  });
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

describe('forbidden calls', () => {
  const ledger = `arn:aws:dynamodb:us-west-2:${ACCOUNT}:table/muster-ledger`;
  const database = (side: string): string =>
    `arn:aws:rds:us-${side}:${ACCOUNT}:cluster:shop-${side === 'west-2' ? 'usw2' : 'use1'}`;
  const globalCluster = `arn:aws:rds::${ACCOUNT}:global-cluster:shop`;
  const into = (stream: string): Asked['context'] => ({ 'dynamodb:LeadingKeys': [stream] });
  const zone = 'arn:aws:route53:::hostedzone/Z0SHOPEXAMPLE';
  const record = (name: string, type: string, action: string): Asked['context'] => ({
    'route53:ChangeResourceRecordSetsNormalizedRecordNames': [name],
    'route53:ChangeResourceRecordSetsRecordTypes': [type],
    'route53:ChangeResourceRecordSetsActions': [action],
  });
  test.each<[who: string, what: string, action: string, resource: string, context?: Asked['context']]>([
    ['crashed', 'to fail a cluster over', 'rds:FailoverGlobalCluster', globalCluster],
    ['notify', 'to read what proves that a request is Slack’s', 'secretsmanager:GetSecretValue', STAND_INS.signingArn],
    ['api', 'to read a secret', 'secretsmanager:GetSecretValue', STAND_INS.botTokenArn],
    ['slack', 'to write into the ledger', 'dynamodb:PutItem', ledger, into('op#us-west-2#x')],
    ['command', 'to vote', 'dynamodb:PutItem', ledger, into('vote#us-west-2#x')],
    ['step-verify', 'to vote', 'dynamodb:PutItem', ledger, into('vote#us-west-2#x')],
    ['approve', 'to write what an operation did', 'dynamodb:PutItem', ledger, into('op#us-west-2#x')],
    ['step-verify', 'to write another region’s stream', 'dynamodb:PutItem', ledger, into('op#eu-west-1#x')],
    ['step-verify', 'to write without naming a stream', 'dynamodb:PutItem', ledger],
    ['reconciler', 'to take a lock', 'dynamodb:PutItem', ledger, into('app#us-west-2#index')],
    ['reconciler', 'to change an event', 'dynamodb:UpdateItem', ledger, into('op#us-west-2#x')],
    [
      'approve',
      'to start an operation',
      'states:StartExecution',
      `arn:aws:states:us-west-2:${ACCOUNT}:stateMachine:muster-promote`,
    ],
    [
      'watch',
      'to start an operation',
      'states:StartExecution',
      `arn:aws:states:us-west-2:${ACCOUNT}:stateMachine:muster-promote`,
    ],
    ['step-promote-database', 'to delete a cluster', 'rds:DeleteDBCluster', database('east-1')],
    ['step-delete-stale', 'to delete the standby’s cluster', 'rds:DeleteDBCluster', database('west-2')],
    [
      'step-switch-traffic',
      'to change another record',
      'route53:ChangeResourceRecordSets',
      zone,
      record('mail.example.com', 'A', 'UPSERT'),
    ],
    [
      'step-switch-traffic',
      'to write another type',
      'route53:ChangeResourceRecordSets',
      zone,
      record('blog.example.com', 'TXT', 'UPSERT'),
    ],
    [
      'step-switch-traffic',
      'to delete a record',
      'route53:ChangeResourceRecordSets',
      zone,
      record('blog.example.com', 'A', 'DELETE'),
    ],
    ['archive', 'to read what it wrote', 's3:GetObject', `${STAND_INS.archiveArn}/x`],
    [
      'readiness',
      'to read a secret of an application',
      'secretsmanager:GetSecretValue',
      `arn:aws:secretsmanager:us-west-2:${ACCOUNT}:secret:shop-AbCdEf`,
    ],
  ])('IAM does not allow the function %s %s', (name, _, action, resource, context = {}) => {
    const found = templatesOf(recordingOf('home-region-lost'));
    const asked = { action, resource: filledIn(resource, knownOf(found.muster)), context };
    expect(evaluate(rolesOf(found)(name), asked)).toMatchObject({ allowed: false });
  });

  describe('a role of another account', () => {
    test.each<[string, (trust: Trust) => Trust]>([
      ['another external id', (one) => conditioned(one, 'StringEquals', { 'sts:ExternalId': 'of-another-company' })],
      [
        'another function’s role',
        (one) => conditioned(one, 'ArnEquals', { 'aws:PrincipalArn': 'arn:aws:iam::1:role/x' }),
      ],
      ['another account', (one) => ({ ...one, Principal: { AWS: 'arn:aws:iam::999988887777:root' } })],
    ])('AssumeRole is denied when the cross-account role trusts %s', (_, change) => {
      const changed = ({ roles, trusted }: Judges): Judges => ({
        roles,
        trusted: (account, role) => trusted(account, role).map(change),
      });
      expect(judgeRun('another-account', changed).join('\n')).toContain('trust in step-prewarm: sts:AssumeRole');
    });

    const conditioned = (one: Trust, operator: string, keys: Readonly<Record<string, string>>): Trust => ({
      ...one,
      Condition: { ...one.Condition, [operator]: keys },
    });
  });
});
