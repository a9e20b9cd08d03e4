import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { SwitchFunctions } from '../../core/base/config/switches.ts';
import { hasDatabase } from '../../core/data/kinds.ts';
import { toListenerArn } from '../../core/drivers/accelerator.ts';
import { listSwitchesOfKind } from '../../core/drivers/switches.ts';
import type { AcceleratorTraffic } from '../../core/traffic/accelerator/rules.ts';
import type { FunctionTraffic } from '../../core/traffic/function/rules.ts';
import type { DeploymentTarget } from '../deployment-target.ts';
import { buildArn } from '../deployment-target.ts';
import {
  type Grant,
  grantIfAnyResource,
  grantReadOnAllResources,
  listApplications,
  markReadOnly,
  unique,
} from './grant.ts';
import { allowChangeRecordNames } from './record-names.ts';
import type { TrafficGrants } from './traffic.ts';
import { getZoneArn } from './traffic.ts';

type HasFunctions = { readonly function: SwitchFunctions };

/** The right to invoke the team's switch driver functions in the standby region, where Muster runs. */
const allowInvoke =
  (sid: string, verbs: readonly ('observe' | 'set')[]) =>
  (switches: readonly HasFunctions[]): readonly Grant[] =>
    grantIfAnyResource({
      sid,
      actions: ['lambda:InvokeFunction'],
      isReadOnly: !verbs.includes('set'),
      resources: unique(
        switches.flatMap(({ function: names }) =>
          verbs.map((verb) => buildArn('lambda', names.regions[1], `function:${names[verb]}`)),
        ),
      ),
    });

const allowFindFunctions = (sid: string, switches: readonly HasFunctions[]): readonly Grant[] =>
  grantIfAnyResource({
    sid,
    actions: ['lambda:GetFunctionConcurrency'],
    isReadOnly: true,
    resources: unique(
      switches.flatMap(
        ({
          function: {
            observe,
            set,
            regions: [home, standby],
          },
        }) => [
          buildArn('lambda', standby, `function:${set}`),
          buildArn('lambda', home, `function:${set}`),
          buildArn('lambda', home, `function:${observe}`),
        ],
      ),
    ),
  });

const allowObserveTraffic = allowInvoke('SeeTrafficSwitch', ['observe']);
const allowSetTraffic = allowInvoke('SetTrafficSwitch', ['observe', 'set']);

/**
 * The grants that driver-based traffic strategies do not need. They never move users before the database, so no
 * rollback needs `routeHome`.
 */
export const NO_OTHER_ACCESS = {
  readPin: null,
  readStatus: null,
  checkAhead: null,
  routeHome: null,
  pin: null,
} as const;

export const FUNCTION_TRAFFIC_GRANTS: TrafficGrants<FunctionTraffic> = {
  ...NO_OTHER_ACCESS,
  readSwitch: allowObserveTraffic,
  check: (configs) => [...allowObserveTraffic(configs), ...allowFindFunctions('FindTrafficSwitch', configs)],
  routeAway: allowSetTraffic,
};

const allowOnEndpointGroups =
  (sid: string, actions: readonly string[]) =>
  (configs: readonly AcceleratorTraffic[]): readonly Grant[] =>
    grantIfAnyResource({
      sid,
      actions,
      resources: configs.flatMap(({ endpointGroups }) => Object.values(endpointGroups)),
    });

const READ_DIAL_ACTION = 'globalaccelerator:DescribeEndpointGroup';
const allowReadDials = (configs: readonly AcceleratorTraffic[]): readonly Grant[] =>
  markReadOnly(allowOnEndpointGroups('SeeDials', [READ_DIAL_ACTION])(configs));

const allowListGroups = (configs: readonly AcceleratorTraffic[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'ListEndpointGroups',
    actions: ['globalaccelerator:ListEndpointGroups'],
    isReadOnly: true,
    resources: unique(configs.map(({ endpointGroups }) => toListenerArn(endpointGroups.standby))),
  });

export const allowTurnDials = allowOnEndpointGroups('TurnDials', [
  READ_DIAL_ACTION,
  'globalaccelerator:UpdateEndpointGroup',
]);
/** The reads with which Muster finds the target group that makes an accelerator's endpoint unhealthy. */
const allowReadEndpointTargets = (configs: readonly AcceleratorTraffic[]): readonly Grant[] =>
  grantReadOnAllResources(
    'SeeEndpointTargets',
    ['elasticloadbalancing:DescribeTargetGroups', 'elasticloadbalancing:DescribeTargetHealth'],
    configs.length > 0,
    'the Describe actions of Elastic Load Balancing have no resource-level permissions',
  );

export const ACCELERATOR_GRANTS: TrafficGrants<AcceleratorTraffic> = {
  ...NO_OTHER_ACCESS,
  readSwitch: allowReadDials,
  check: (configs) => [...allowReadDials(configs), ...allowListGroups(configs)],
  checkAhead: allowReadEndpointTargets,
  routeAway: (configs) => [...allowTurnDials(configs), ...allowReadEndpointTargets(configs)],
};

const listFunctionSwitches = (apps: readonly ApplicationConfig[]) =>
  apps.flatMap((app) => listSwitchesOfKind(app, 'function'));
const listNameSwitches = (apps: readonly ApplicationConfig[]) =>
  apps.flatMap((app) => listSwitchesOfKind(app, 'route53-name'));

const allowReadNames = (apps: readonly ApplicationConfig[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeNames',
    actions: ['route53:ListResourceRecordSets'],
    isReadOnly: true,
    resources: unique(listNameSwitches(apps).map(getZoneArn)),
  });

const allowChangeNames = (apps: readonly ApplicationConfig[]): readonly Grant[] => [
  ...allowReadNames(apps),
  ...allowChangeRecordNames(
    'ChangeNames',
    'UPSERT',
    ['CNAME'],
    listNameSwitches(apps).map((name) => ({ zoneArn: getZoneArn(name), names: [name.record.toLowerCase()] })),
  ),
];

const allowObserveFunctions = allowInvoke('SeeSwitches', ['observe']);

export function allowReadSwitches(deployment: DeploymentTarget): readonly Grant[] {
  const apps = listApplications(deployment);
  return [...allowReadNames(apps), ...allowObserveFunctions(listFunctionSwitches(apps))];
}

/**
 * Lets readiness check the `switches` entries that use Lambda functions. DNS entries need no grant here, because
 * readiness can read every hosted zone.
 */
export function allowCheckSwitches(deployment: DeploymentTarget): readonly Grant[] {
  const switches = listFunctionSwitches(listApplications(deployment));
  return [...allowObserveFunctions(switches), ...allowFindFunctions('FindSwitches', switches)];
}

export function allowSetSwitches(deployment: DeploymentTarget): readonly Grant[] {
  const apps = listApplications(deployment);
  return [...allowChangeNames(apps), ...allowInvoke('SetSwitches', ['observe', 'set'])(listFunctionSwitches(apps))];
}

/**
 * The rights to roll back `switches` entries, only for applications without a database. With a database, the entries
 * must keep pointing to the writer's region.
 */
export function allowUndoSwitches(deployment: DeploymentTarget): readonly Grant[] {
  const apps = listApplications(deployment).filter((app) => !hasDatabase(app));
  return [...allowChangeNames(apps), ...allowInvoke('UndoSwitches', ['set'])(listFunctionSwitches(apps))];
}
