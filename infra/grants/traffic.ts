import { hasZone, requireZone } from '../../core/base/config/traffic-zone.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import { getTrafficRules } from '../../core/traffic/kinds.ts';
import { buildArn, buildGlobalArn, type DeploymentTarget } from '../deployment-target.ts';
import { allowReadTargetHealth } from './compute-kinds.ts';
import {
  collectFromSides,
  type Grant,
  grantIfAnyResource,
  grantReadOnAllResources,
  listApplications,
  unique,
} from './grant.ts';
import { allowChangeRecordNames } from './record-names.ts';

type TrafficGrantBuilder<Config> = ((configs: readonly Config[]) => readonly Grant[]) | null;

/** The statements of one strategy, each for all applications that have it. Null if it makes no such call. */
export interface TrafficGrants<Config> {
  /** `readBack`, `reversal` and `areUsersHeldInStandby` of its client and reader. */
  readonly readSwitch: TrafficGrantBuilder<Config>;
  readonly readPin: TrafficGrantBuilder<Config>;
  /** What only `/dr status` shows. */
  readonly readStatus: TrafficGrantBuilder<Config>;
  /** The calls of its readiness checks on resources that muster.yaml names. */
  readonly check: TrafficGrantBuilder<Config>;
  /** The calls of its `SwitchCheck`. */
  readonly checkAhead: TrafficGrantBuilder<Config>;
  /** The reads by which a drill sees that the switch would work. */
  readonly checkInDrill?: TrafficGrantBuilder<Config>;
  /** The harmless calls that try the right to switch. */
  readonly tryWrite?: TrafficGrantBuilder<Config>;
  readonly routeAway: TrafficGrantBuilder<Config>;
  readonly routeHome: TrafficGrantBuilder<Config>;
  readonly pin: TrafficGrantBuilder<Config>;
}

/** The alarms that a verification reads. */
export const allowReadAlarms = (deployment: DeploymentTarget): readonly Grant[] =>
  Object.values(deployment.scopedConfig.applications).some((app) => app.verify.alarms.length > 0)
    ? allowReadAllAlarms(deployment)
    : [];

/**
 * CloudWatch shows composite alarms only to a caller that may read all alarms
 * (CloudWatch API reference, DescribeAlarms).
 */
export const allowReadAllAlarms = (deployment: DeploymentTarget): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeAlarms',
    actions: ['cloudwatch:DescribeAlarms'],
    isReadOnly: true,
    resources: ['*'],
    conditions: { StringEquals: { 'aws:RequestedRegion': deployment.region } },
    wildcardReason:
      'Composite alarms are told only to who may ask about all; it reads the state of alarms and nothing else.',
  });

/**
 * The right to read the records of every application, whatever its strategy. A plan checks whether Muster can move the
 * users.
 */
export const allowReadRecords = (deployment: DeploymentTarget): readonly Grant[] =>
  allowReadZones(
    unique(listApplications(deployment).flatMap(({ traffic }) => (hasZone(traffic) ? getZoneArn(traffic) : []))),
  );

/** Only the zones in which a move writes the users' records. */
export const allowReadMovedRecords = (deployment: DeploymentTarget): readonly Grant[] =>
  allowReadZones(
    unique(
      listApplications(deployment).flatMap(({ traffic }) =>
        hasZone(traffic) && getTrafficRules(traffic).rewrittenNames.length > 0 ? getZoneArn(traffic) : [],
      ),
    ),
  );

export const getZoneArn = ({ hostedZoneId }: { readonly hostedZoneId: string }): string =>
  buildGlobalArn('route53', `hostedzone/${hostedZoneId}`);
export const allowReadZones = (zoneArns: readonly string[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeRecords',
    actions: ['route53:ListResourceRecordSets'],
    isReadOnly: true,
    resources: zoneArns,
  });

/** The names of rehearsals, and no name that users resolve. CREATE replaces nothing, and DELETE takes only what is given exactly. */
const createTestRecordGrantBuilder =
  (sid: string, action: 'CREATE' | 'DELETE') =>
  (deployment: DeploymentTarget): readonly Grant[] => {
    const records = listApplications(deployment).flatMap(({ drill, traffic }) =>
      drill?.record === undefined
        ? []
        : { zoneArn: getZoneArn(requireZone(traffic)), names: [drill.record.toLowerCase()] },
    );
    return allowChangeRecordNames(sid, action, ['A'], records);
  };
export const allowCreateTestRecords = createTestRecordGrantBuilder('MakeTestRecords', 'CREATE');
export const allowRemoveTestRecords = createTestRecordGrantBuilder('RemoveTestRecords', 'DELETE');

/** Default actions of the configured listeners. */
export const allowSwitchListeners = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowReadListeners(deployment),
  ...allowReadTargetHealth({ ...deployment, scopedConfig: keepListenerServices(deployment.scopedConfig) }, ['standby']),
  ...grantIfAnyResource({
    sid: 'SetListeners',
    actions: ['elasticloadbalancing:ModifyListener'],
    resources: listListenerArns(deployment),
  }),
  // A listener keeps its sign-in, and the load balancer reads its client with the caller's rights (dependent-actions.ts).
  // The answer has the client's secret, so a mode withholds this read together with the change.
  ...grantIfAnyResource({
    sid: 'SignInClients',
    actions: ['cognito-idp:DescribeUserPoolClient'],
    resources: collectFromSides(deployment, SIDES, (app, side) =>
      app.listener === undefined ? [] : [buildArn('cognito-idp', app[side], 'userpool/*')],
    ),
    wildcardReason: 'muster.yaml does not name the user pool of a listener’s sign-in',
  }),
];

/** Blue/green deployments move the tasks: which target group has them is asked when the listener is switched. */
const keepListenerServices = (config: DeploymentTarget['scopedConfig']): DeploymentTarget['scopedConfig'] => ({
  ...config,
  applications: Object.fromEntries(
    Object.entries(config.applications).flatMap(([name, app]) => {
      const { listener, services } = app;
      if (listener === undefined) return [];
      const listenerServices = services.filter(
        ({ standby }) => standby.targetGroupArn === listener.activeTargetGroupArn,
      );
      return [[name, { ...app, services: listenerServices }]];
    }),
  ),
});

const listListenerArns = (deployment: DeploymentTarget): readonly string[] =>
  listApplications(deployment).flatMap(({ listener }) => (listener === undefined ? [] : [listener.arn]));

export const allowReadListeners = (deployment: DeploymentTarget): readonly Grant[] =>
  grantReadOnAllResources(
    'SeeListeners',
    ['elasticloadbalancing:DescribeListeners'],
    listListenerArns(deployment).length > 0,
    'the Describe actions of Elastic Load Balancing have no resource-level permissions',
  );

/** Home's listeners that answer 503 when home is left (`fence` in muster.yaml). */
const listFenceListenerArns = (deployment: DeploymentTarget, sides: readonly Side[]): readonly string[] =>
  collectFromSides(deployment, sides, (app, side) => (side === 'home' ? (app.fence?.listeners ?? []) : []));

export const allowReadBlockRules = (deployment: DeploymentTarget, sides: readonly Side[]): readonly Grant[] =>
  grantReadOnAllResources(
    'SeeRules',
    ['elasticloadbalancing:DescribeRules'],
    listFenceListenerArns(deployment, sides).length > 0,
    'the Describe actions of Elastic Load Balancing have no resource-level permissions',
  );

export const allowCreateBlockRules = (deployment: DeploymentTarget, sides: readonly Side[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'CloseListeners',
    actions: ['elasticloadbalancing:CreateRule'],
    resources: listFenceListenerArns(deployment, sides),
  });

export const allowDeleteBlockRules = (deployment: DeploymentTarget, sides: readonly Side[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'OpenListeners',
    actions: ['elasticloadbalancing:DeleteRule'],
    resources: listFenceListenerArns(deployment, sides).map(
      (listenerArn) => `${listenerArn.replace(':listener/', ':listener-rule/')}/*`,
    ),
    wildcardReason: 'a rule’s ARN holds an id that AWS makes up behind its listener’s',
  });
