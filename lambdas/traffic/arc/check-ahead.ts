import {
  paginateListSafetyRules,
  Route53RecoveryControlConfigClient,
  type Rule,
} from '@aws-sdk/client-route53-recovery-control-config';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { ArcTraffic } from '../../../core/traffic/arc/rules.ts';
import {
  findRefusingSafetyRule,
  getControlPanelArn,
  listSafetyRulesOfMove,
  type SafetyRule,
} from '../../../core/traffic/arc/safety-rules.ts';
import { getBestEffortOptions } from '../../base/client-options.ts';
import { createClientConfig } from '../../base/clients.ts';
import { tryCall } from '../../base/errors.ts';
import type { SwitchCheck } from '../client.ts';
import { readControlState } from './controls.ts';

/** ARC's configuration API is in this region only. */
const CONFIG_REGION = 'us-west-2';
const CALL_TIMEOUT_MS = 3_000;

/** Finds a control that cannot be read, and a safety rule that would refuse the move. */
export const createArcCheck =
  (traffic: ArcTraffic, app: ApplicationConfig): SwitchCheck =>
  async () => {
    const appControls = [traffic.controls.home, traffic.controls.standby];
    const readStates = (controls: readonly string[]) =>
      Promise.all(
        controls.map(async (control) => ({ control, state: await tryCall(readControlState(app, traffic, control)) })),
      );
    const [appStates, rulesResult] = await Promise.all([
      readStates(appControls),
      tryCall(readSafetyRules(app, appControls)),
    ]);
    for (const { control, state } of appStates) {
      if (state.ok) continue;
      const { failure } = state;
      if (failure.kind !== 'refused') return { why: 'No endpoint of the routing controls answers', isTransient: true };
      if (failure.code === 'ResourceNotFoundException')
        return { why: `A routing control does not exist. Correct traffic.controls in muster.yaml: ${control}` };
    }
    const rules = listSafetyRulesOfMove(rulesResult.ok ? rulesResult.value : [], traffic.controls);
    const otherControls = new Set(
      rules.flatMap(({ evaluatedControls }) => evaluatedControls.filter((control) => !appControls.includes(control))),
    );
    const knownStates = [...appStates, ...(await readStates([...otherControls]))].flatMap(({ control, state }) =>
      state.ok ? [[control, state.value === 'On'] as const] : [],
    );
    const refusingRule = findRefusingSafetyRule(rules, traffic.controls, new Map(knownStates));
    return (
      refusingRule && {
        why: `The safety rule ${refusingRule.name} would refuse it. Change the rule or its controls in ARC`,
      }
    );
  };

async function readSafetyRules(app: ApplicationConfig, controls: readonly string[]): Promise<readonly SafetyRule[]> {
  const client = new Route53RecoveryControlConfigClient(
    createClientConfig(CONFIG_REGION, getBestEffortOptions(app, CALL_TIMEOUT_MS)),
  );
  const rules: Rule[] = [];
  for (const ControlPanelArn of new Set(controls.map(getControlPanelArn))) {
    for await (const { SafetyRules = [] } of paginateListSafetyRules({ client }, { ControlPanelArn }))
      rules.push(...SafetyRules);
  }
  return rules.flatMap(toSafetyRule);
}

function toSafetyRule({ ASSERTION, GATING }: Rule): readonly SafetyRule[] {
  const { Name: name = '', RuleConfig, Status } = ASSERTION ?? GATING ?? {};
  if (RuleConfig === undefined || Status === 'PENDING_DELETION') return [];
  const { Type = 'ATLEAST', Threshold = 1, Inverted: isInverted = false } = RuleConfig;
  const evaluatedControls = ASSERTION?.AssertedControls ?? GATING?.GatingControls ?? [];
  const minControlsOn = { ATLEAST: Threshold, AND: evaluatedControls.length, OR: 1 }[Type];
  return [
    {
      name,
      evaluatedControls,
      minControlsOn,
      isInverted,
      ...(GATING && { targetControls: GATING.TargetControls ?? [] }),
    },
  ];
}
