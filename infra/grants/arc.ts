import type { ArcTraffic } from '../../core/traffic/arc/rules.ts';
import { getControlPanelArn } from '../../core/traffic/arc/safety-rules.ts';
import { type Grant, grantIfAnyResource, markReadOnly, unique } from './grant.ts';
import type { TrafficGrants } from './traffic.ts';

const READ_CONTROL_ACTION = 'route53-recovery-cluster:GetRoutingControlState';

const allowOnControls =
  (sid: string, actions: readonly string[]) =>
  (configs: readonly ArcTraffic[]): readonly Grant[] =>
    grantIfAnyResource({
      sid,
      actions,
      resources: unique(configs.flatMap(({ controls }) => [controls.home, controls.standby])),
    });

/** The rights to read and set routing controls. Muster never asks to override a safety rule. */
const allowSetControls = allowOnControls('RoutingControls', [
  READ_CONTROL_ACTION,
  'route53-recovery-cluster:UpdateRoutingControlStates',
]);

function allowReadSafetyRules(configs: readonly ArcTraffic[]): readonly Grant[] {
  const panelArns = unique(
    configs.flatMap(({ controls }) => [controls.home, controls.standby].map(getControlPanelArn)),
  );
  return [
    ...grantIfAnyResource({
      sid: 'SeeSafetyRules',
      actions: ['route53-recovery-control-config:ListSafetyRules'],
      isReadOnly: true,
      resources: panelArns,
    }),
    ...grantIfAnyResource({
      sid: 'SeePanelControls',
      actions: [READ_CONTROL_ACTION],
      isReadOnly: true,
      resources: panelArns.map((panel) => `${panel}/routingcontrol/*`),
      wildcardReason: 'a safety rule may depend on any control of its panel',
    }),
  ];
}

export const ARC_GRANTS: TrafficGrants<ArcTraffic> = {
  readSwitch: null,
  readPin: null,
  readStatus: null,
  check: (configs) => markReadOnly(allowOnControls('SeeRoutingControls', [READ_CONTROL_ACTION])(configs)),
  checkAhead: allowReadSafetyRules,
  routeAway: allowSetControls,
  routeHome: allowSetControls,
  pin: null,
};
