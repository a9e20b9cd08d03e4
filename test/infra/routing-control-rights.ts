import { ask, type Input, type Rights, text } from './asked.ts';

const SERVICE = 'route53-recovery-cluster';

/** What calls of the routing controls need. */
export const ROUTING_CONTROL_RIGHTS: Readonly<Record<string, Rights>> = {
  'route53-recovery-control-config:ListSafetyRules': (input) => [
    ask('route53-recovery-control-config:ListSafetyRules', text(input['ControlPanelArn'])),
  ],
  [`${SERVICE}:GetRoutingControlState`]: (input) => [
    ask(`${SERVICE}:GetRoutingControlState`, text(input['RoutingControlArn'])),
  ],
  [`${SERVICE}:UpdateRoutingControlStates`]: (input) =>
    (input['UpdateRoutingControlStateEntries'] as readonly Input[]).map((entry) =>
      ask(`${SERVICE}:UpdateRoutingControlStates`, text(entry['RoutingControlArn'])),
    ),
};
