import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { type ApiFault, failCalls } from '../../world/api-faults.ts';
import { findMovedApplication, findWriterMove } from '../../world/kinds/databases.ts';
import type { Stage, Trouble } from '../stage.ts';
import { hasDatabase } from './faults.ts';

const isMoveCall = ({ app }: Stage, call: FaultPoint): boolean =>
  call.caller.name.startsWith('muster-') &&
  findWriterMove(call) !== undefined &&
  findMovedApplication([app], call) !== undefined;

/** Fails Muster's calls that move the writer, or only those with this action. Reads keep working. */
export const failMoveCalls = (how: ApiFault['how'], action?: string): Trouble => ({
  fits: hasDatabase,
  hinders: ['database'],
  begin: (stage) => failCalls(stage.world, { how, action, isHit: (call) => isMoveCall(stage, call) }, 'move-calls'),
});

/** The first call gets no answer, and takes effect after `delay_s`. All others fail. */
export const delayMoveCall = (delay_s: number, action?: string): Trouble => ({
  fits: hasDatabase,
  hinders: ['database'],
  begin: (stage) => {
    const { rules } = stage.world;
    const isHit = (call: FaultPoint): boolean => isMoveCall(stage, call) && (action ?? call.action) === call.action;

    let isFirst = true;
    const delayFirst: FaultOf = (call) => {
      if (!isFirst || !isHit(call)) return undefined;
      isFirst = false;
      // A call takes effect halfway through its latency.
      return { kind: 'effect-then-hang', latency_ms: 2_000 * delay_s };
    };
    rules.push(delayFirst);
    const endErrors = failCalls(stage.world, { how: '500', isHit }, 'move-calls');

    return () => {
      rules.splice(rules.indexOf(delayFirst), 1);
      endErrors();
    };
  },
});

/** AWS neither accepts nor refuses the call that moves the writer. */
export const FAILING_DATABASE_CALLS: Readonly<Record<string, Trouble>> = {
  'move-call-fails': failMoveCalls('500'),
  'move-call-throttled': failMoveCalls('throttle'),
  'move-call-silent': failMoveCalls('hang'),
  /** The effect comes just after Muster has asked people. Nothing can prevent one that follows a completed abort. */
  'move-call-late': delayMoveCall(200),
};
