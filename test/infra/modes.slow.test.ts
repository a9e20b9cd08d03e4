import { beforeAll, expect, test } from 'vitest';
import { loadArtifacts } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { buildEveryKind, type Limits } from '../../scripts/every-kind.ts';
import { type Asked, evaluate, list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { readIamAction } from './iam-actions.ts';
import { everyTemplate, synthesize, type Template } from './template.ts';

// These tests read only the templates. AWS's own list of actions says what a change is, and no declaration of Muster's.

interface Right extends Asked {
  readonly role: string;
}
interface Deployment {
  readonly templates: readonly Template[];
  readonly roles: ReadonlyMap<string, readonly Statement[]>;
  readonly reads: readonly Right[];
  /** Without those to Muster's own resources. */
  readonly changes: readonly Right[];
}

/** Each of Muster's functions and roles is judged by itself, so to invoke or assume one gives no further right. */
const OWN_RESOURCE_PATTERN =
  /:(function:muster-(?!eks-set)|(role|table)\/muster-|stateMachine:muster-|log-group:\/aws\/lambda\/muster-|key\/Ledger|muster-pages$)|:::(ledgerarchive|muster-runbooks)|^AWS::SQS::Queue\/Dropped/;
/** These take no resource, and concern Muster's executions, heartbeat and logs. */
const OWN_ACTION_PATTERN =
  /^(states:SendTaskSuccess|cloudwatch:PutMetricData|logs:(\w+LogDelivery|PutResourcePolicy))$/;
const RECORD_NAMES_KEY = 'route53:ChangeResourceRecordSetsNormalizedRecordNames';
const ALLOW_ALL: Statement = { Effect: 'Allow', Action: '*', Resource: '*' };

/** Returns a request for each action and resource that the statement allows. */
function listRequests(
  role: string,
  { Action, Resource, Condition = {} }: Statement,
  account: string,
): readonly Right[] {
  const values = Object.entries(Condition).flatMap(([operator, keys]) =>
    operator.includes('Not') ? [] : Object.entries(keys).map(([key, value]) => [key, list(value)[0]]),
  );
  const context = {
    ...Object.fromEntries(values.toReversed()),
    'lambda:SourceFunctionArn': `arn:aws:lambda:us-west-2:${account}:function:any`,
  };
  const names = Condition['ForAllValues:StringEquals']?.[RECORD_NAMES_KEY];
  const contexts =
    names === undefined ? [context] : list(names).map((name) => ({ ...context, [RECORD_NAMES_KEY]: name }));
  return list(Action).flatMap((action) =>
    list(Resource).flatMap((resource) => contexts.map((one) => ({ role, action, resource, context: one }))),
  );
}

const isAllowed = ({ roles }: Pick<Deployment, 'roles'>, right: Right): boolean =>
  evaluate(roles.get(right.role) ?? [], right).allowed;

async function deploy(config: Config): Promise<Deployment> {
  await loadArtifacts(config);
  const stacks = await synthesize(config);
  const others = [...stacks.others.values()].flatMap(({ access, stop }) => (stop ? [access, stop] : [access]));
  const templates = [...everyTemplate(stacks), ...stacks.eks, ...others];
  const roles = new Map(
    templates.flatMap((template, nth) =>
      template.listRoles().map(([id, statements]) => [`${id} of stack ${nth}`, statements] as const),
    ),
  );
  const rights = [...roles].flatMap(([role, statements]) => {
    const account = /\d{12}/.exec(JSON.stringify(statements))?.[0] ?? '';
    return statements.flatMap((statement) => {
      if (statement.Effect === 'Deny') return [];
      const denials = statements.filter(({ Effect }) => Effect === 'Deny');
      return listRequests(role, statement, account).filter((right) => evaluate([ALLOW_ALL, ...denials], right).allowed);
    });
  });
  const readActions = new Set<string>();
  for (const action of new Set(rights.map((right) => right.action))) {
    const [service = '', name = ''] = action.split(':');
    if (['Read', 'List'].includes((await readIamAction(service, name)).accessLevel)) readActions.add(action);
  }
  const isRead = ({ action, resource }: Right): boolean =>
    readActions.has(action) || /:function:.*-observe(-\*)?$/.test(resource);
  const changes = rights.filter(
    (right) => !isRead(right) && !OWN_RESOURCE_PATTERN.test(right.resource) && !OWN_ACTION_PATTERN.test(right.action),
  );
  return { templates, roles, reads: rights.filter(isRead), changes };
}

const MIXED_LIMITS: Readonly<Record<number, Limits>> = {
  1: { mode: 'observe' },
  3: { mayDelete: false },
  2: { mode: 'drill' },
  6: { mode: 'observe' },
};
let observe: Deployment;
let drill: Deployment;
let move: Deployment;
let mixed: Deployment;
beforeAll(async () => {
  observe = await deploy(buildEveryKind(() => ({ mode: 'observe' })));
  drill = await deploy(buildEveryKind(() => ({ mode: 'drill' })));
  move = await deploy(buildEveryKind(() => ({})));
  mixed = await deploy(buildEveryKind((number) => MIXED_LIMITS[number] ?? {}, { resourcePrefix: 'prod-' }));
}, 600_000);

const format = (rights: readonly Right[]): readonly string[] => [
  ...new Set(rights.map(({ role, action, resource }) => `${role}: ${action} ${resource}`)),
];

/** Returns the changes that `mode: move` allows to one application. The pattern for EKS becomes the application's cluster. */
function listChangesTo(number: number): readonly Right[] {
  const marker = new RegExp(`(billing-?|aaa)00${number}`, 'i');
  const account = number === 6 ? '444455556666' : '111122223333';
  const changes = move.changes
    .map((right) => ({
      ...right,
      resource: right.resource.replace(
        `${account}:function:muster-eks-set-*`,
        `${account}:function:muster-eks-set-prod-billing-00${number}`,
      ),
    }))
    .filter(
      ({ resource, context }) => marker.test(resource) && marker.test(String(context[RECORD_NAMES_KEY] ?? resource)),
    );
  expect(changes.length).toBeGreaterThan(50);
  return changes;
}

function isDrillChange({ action, resource, context }: Right): boolean {
  if (action === 'route53:ChangeResourceRecordSets') return String(context[RECORD_NAMES_KEY]).startsWith('drill.');
  if (!resource.includes(':us-west-2:')) return false;
  if (action === 'lambda:InvokeFunction') return /-count-set$|-smoke$|:muster-eks-set-/.test(resource);
  return /:(UpdateService|RegisterScalableTarget|UpdateAutoScalingGroup|(Suspend|Resume)Processes)$/.test(action);
}

test('in `observe` mode, no role may change an application', () => {
  expect(new Set(move.changes.map(({ action }) => action)).size).toBeGreaterThan(50);
  expect(format(observe.changes)).toEqual([]);
});

test('in `drill` mode, roles may only scale the standby, change the test record and run smoke tests', () => {
  expect(format(drill.changes.filter((right) => !isDrillChange(right)))).toEqual([]);
});

test('in `drill` mode, the drill’s steps and the reconciler keep the write permissions they need', () => {
  const needed = move.changes.filter(
    (right) => isDrillChange(right) && /^(step(TestRecord|SmokeTests|ScaleTest|CleanUp)|reconciler)/i.test(right.role),
  );
  expect(new Set(needed.map(({ role }) => role)).size).toBe(10);
  expect(format(needed.filter((right) => !isAllowed(drill, right)))).toEqual([]);
});

test('in `observe` mode, the monitoring and planning functions keep their read permissions', () => {
  const isPartOfChange = (role: string, action: string): boolean =>
    (/^reconciler/i.test(role) && /:(DescribeUserPoolClient|DescribeKey|GetRoutingControlState)$/.test(action)) ||
    (/^reconciler/i.test(role) && /^lambda:List(Tags|ProvisionedConcurrencyConfigs)$/.test(action)) ||
    (/^(reconciler|command)/i.test(role) && action.startsWith('sqs:'));
  const needed = move.reads.filter(
    ({ role, action }) => /^(watch|readiness|command|reconciler)/i.test(role) && !isPartOfChange(role, action),
  );
  expect(needed.length).toBeGreaterThan(500);
  expect(format(needed.filter((right) => !isAllowed(observe, right)))).toEqual([]);
});

test('only the reconciler’s roles may touch a message, only in the listed queues, and only in `move` mode', () => {
  const listRights = ({ reads, changes }: Deployment): readonly Right[] =>
    [...reads, ...changes].filter(
      ({ action, context }) =>
        /^sqs:(?!GetQueue(Url|Attributes)$)/.test(action) || String(context['kms:ViaService']).startsWith('sqs.'),
    );
  const listOwners = (deployment: Deployment): readonly string[] => {
    const resources = listRights(deployment).flatMap(({ action, resource }) =>
      action.startsWith('sqs:') ? resource : [],
    );
    const pattern = /^arn:aws:sqs:([\w-]+):\d{12}:prod-billing-00(\d)-\1$/;
    return [...new Set(resources.map((resource) => pattern.exec(resource)?.[2] ?? resource))].toSorted();
  };

  // One is Muster's own, and one is in the other account's `Access-*` stack.
  const roles = [...new Set(listRights(move).map(({ role }) => role))];
  expect(roles).toEqual([expect.stringMatching(/^reconciler/i), expect.stringMatching(/^reconciler/i)]);
  expect(format([observe, drill].flatMap(listRights))).toEqual([]);
  expect(listOwners(move)).toEqual(expect.arrayContaining(Object.keys(MIXED_LIMITS)));
  expect(listOwners(move).filter((owner) => !/^\d$/.test(owner))).toEqual([]);
  expect(listOwners(mixed)).toEqual(listOwners(move).filter((owner) => !MIXED_LIMITS[Number(owner)]?.mode));
});

test('readiness checks and drills may invoke the `switch-traffic` step only in `move` mode', () => {
  const countInvokers = ({ roles }: Deployment): number =>
    [...roles].filter(
      ([role, statements]) =>
        /^(Readiness|Step)/.test(role) && JSON.stringify(statements).includes('function:muster-step-switch-traffic'),
    ).length;
  expect([observe, drill, move].map(countInvokers)).toEqual([0, 0, 2]);
});

test('resourcePrefix wildcards grant nothing that an application’s `mode` or `mayDelete` forbids', () => {
  const withheld = [
    ...listChangesTo(1),
    ...listChangesTo(6),
    ...listChangesTo(2).filter((right) => !isDrillChange(right)),
    ...listChangesTo(3).filter(
      ({ action, resource }) => action.startsWith('rds:Delete') && !resource.endsWith('-muster'),
    ),
  ];
  expect(mixed.changes.some(({ resource }) => resource.endsWith('service/prod-*/prod-*'))).toBe(true);
  const byAnyRole = withheld.flatMap((right) =>
    [...new Set(mixed.changes.flatMap(({ role, action }) => (action === right.action ? role : [])))].map((role) => ({
      ...right,
      role,
    })),
  );
  expect(format(byAnyRole.filter((right) => isAllowed(mixed, right)))).toEqual([]);
});

test('with resourcePrefix, Deny statements do not block an application in `move` mode', () => {
  const needed = [
    ...[4, 5, 7].flatMap(listChangesTo),
    ...listChangesTo(3).filter(({ role }) => !role.startsWith('StepDelete')),
  ];
  expect(format(needed.filter((right) => !isAllowed(mixed, right)))).toEqual([]);
});

test('every mode deploys the same resources and records, and valid policies', () => {
  // Shorter rights need fewer managed policies, and the deploy check's id follows the template.
  const listIds = ({ templates }: Deployment) =>
    templates.map(({ resources }) =>
      Object.keys(resources).filter((id) => !/More\d|^DeployCheck[0-9a-f]{16}$/.test(id)),
    );
  const listRouting = ({ templates }: Deployment) =>
    templates.flatMap((template) =>
      ['RecordSet', 'HealthCheck'].flatMap((type) => template.ofType(`AWS::Route53::${type}`)),
    );
  for (const deployment of [observe, drill, mixed]) {
    expect(listIds(deployment)).toEqual(listIds(move));
    expect(listRouting(deployment)).toEqual(listRouting(move));
    for (const [role, statements] of deployment.roles) {
      const sids = statements.map(({ Sid }) => Sid);
      expect(sids, role).not.toEqual([]);
      expect(sids, role).toEqual([...new Set(sids)]);
    }
    // The other tests would not see rights that a role gets in these ways.
    for (const template of deployment.templates) {
      expect(template.ofType('AWS::IAM::Policy')).toEqual([]);
      expect(template.ofType('AWS::IAM::Role').flatMap(({ Properties }) => Properties.ManagedPolicyArns ?? [])).toEqual(
        [],
      );
    }
  }
});
