import * as schemas from '@aws-sdk/client-route53-recovery-cluster';
import * as configSchemas from '@aws-sdk/client-route53-recovery-control-config';
import type { Clock } from '../../clock.ts';
import { AwsError, type Operation, type Service } from '../service.ts';
import type { RoutingControls } from './route-53/links.ts';

/** The routing controls of Application Recovery Controller. Every endpoint of the cluster answers from the same state. */
export interface RecoveryCluster extends RoutingControls {
  readonly service: Service;
  /** ARC's configuration API, which shows the safety rules. */
  readonly configuration: Service;
  seedControl(arn: string, isOn: boolean): void;
  /** Closes the gate of each panel's gating rule, which then refuses every change with this message. With undefined, changes are accepted again. */
  setSafetyRule(message: string | undefined): void;
  /** Refuses the next change, and all changes for this long after it, as if another caller's were in progress. */
  conflictFor(duration_ms: number): void;
}

interface Change {
  readonly at_ms: number;
  readonly isOn: boolean;
}

type Entry = Partial<schemas.UpdateRoutingControlStateEntry>;

/** Every panel has this control, and a gating rule that allows changes while it is On. */
const GATE = '/routingcontrol/0000000000006a7e';

export function createRecoveryCluster(clock: Clock): RecoveryCluster {
  const controls = new Map<string, Change[]>();
  let safetyRule: string | undefined;
  let conflict: { readonly duration_ms: number; until_ms?: number } | undefined;
  const hasConflict = (): boolean => {
    if (conflict === undefined) return false;
    conflict.until_ms ??= clock.now_ms() + conflict.duration_ms;
    return clock.now_ms() <= conflict.until_ms;
  };
  const historyOf = (arn = ''): Change[] => {
    const history = controls.get(arn);
    if (history !== undefined) return history;
    throw new AwsError('ResourceNotFoundException', `The routing control ${arn} does not exist.`);
  };
  const isOn = (arn: string, at_ms: number): boolean =>
    controls.get(arn)?.findLast((change) => change.at_ms <= at_ms)?.isOn === true;
  /** All or none (API reference, UpdateRoutingControlStates). */
  const update = (entries: readonly Entry[]): object => {
    const found = entries.map(({ RoutingControlArn, RoutingControlState }) => ({
      history: historyOf(RoutingControlArn),
      isOn: RoutingControlState === 'On',
    }));
    // The API model describes ConflictException as an error that passes.
    if (hasConflict()) throw new AwsError('ConflictException', 'There was a conflict with this request. Try again.');
    if (safetyRule !== undefined) throw new AwsError('ConflictException', safetyRule);
    for (const { history, isOn } of found) {
      if (history.at(-1)?.isOn !== isOn) history.push({ at_ms: clock.now_ms(), isOn });
    }
    return {};
  };
  const isOnNow = (arn = ''): boolean =>
    arn.endsWith(GATE) ? safetyRule === undefined : historyOf(arn).at(-1)?.isOn === true;
  const ListSafetyRules = ({ ControlPanelArn }: configSchemas.ListSafetyRulesRequest) => ({
    SafetyRules: [
      {
        GATING: {
          Name: 'changes-allowed',
          ControlPanelArn,
          SafetyRuleArn: `${ControlPanelArn}/safetyrule/0000000000000001`,
          GatingControls: [`${ControlPanelArn}${GATE}`],
          TargetControls: [...controls.keys()].filter((arn) => arn.startsWith(`${ControlPanelArn}/`)),
          RuleConfig: { Type: 'OR', Threshold: 1, Inverted: false },
          Status: 'DEPLOYED',
          WaitPeriodMs: 5_000,
        },
      },
    ],
  });
  const operations: Record<string, Operation> = {
    GetRoutingControlState: ({ RoutingControlArn }: schemas.GetRoutingControlStateRequest) => ({
      RoutingControlArn,
      RoutingControlState: isOnNow(RoutingControlArn) ? 'On' : 'Off',
    }),
    UpdateRoutingControlState: (input: schemas.UpdateRoutingControlStateRequest) => update([input]),
    UpdateRoutingControlStates: (input: schemas.UpdateRoutingControlStatesRequest) =>
      update(input.UpdateRoutingControlStateEntries ?? []),
  };
  return {
    service: { id: 'route53-recovery-cluster', schemas, operations },
    configuration: { id: 'route53-recovery-control-config', schemas: configSchemas, operations: { ListSafetyRules } },
    seedControl: (arn, isOn) => void controls.set(arn, [{ at_ms: clock.now_ms(), isOn }]),
    setSafetyRule: (message) => {
      safetyRule = message;
    },
    conflictFor: (duration_ms) => {
      conflict = { duration_ms };
    },
    isOn,
    instants: () => [...controls.values()].flat().map(({ at_ms }) => at_ms),
  };
}
