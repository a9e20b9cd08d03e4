import { getSide } from '../../../core/base/side.ts';
import type { IdleWrite } from '../../../core/checks/check.ts';
import { isRescueMove } from '../../../core/operation/entrances.ts';
import type { HomeFinding } from '../../../core/plan/placement/topology.ts';
import { canHoldMove } from '../../../core/steps/diagnosis/gate.ts';
import { capitalize } from '../../../core/wording/text.ts';
import { tryIdleWrite } from '../../plan/idle-write.ts';
import type { StepContext } from '../../runner/step.ts';
import type { MoveBlocker } from '../blockers.ts';

const tryTargetWrite = ({ config, configuredApp: app, operation }: StepContext): Promise<IdleWrite | undefined> =>
  tryIdleWrite(config, operation.application, app, getSide(app, operation.plan.to));

/** Tests a write at home, so that the last question of a failback does not call a home ready that cannot write. */
export async function listHomeWriteFindings(context: StepContext): Promise<readonly HomeFinding[]> {
  const check = 'standby-write';
  const write = await tryTargetWrite(context);
  if (write === undefined || write.result === 'accepted') return [];
  return write.result === 'failed'
    ? [{ check, state: 'found', what: write.what, fix: write.fix }]
    : [{ check, state: 'out-of-reach', what: write.notChecked }];
}

/** Keeps served users from moving to a region that cannot write. It never delays a move in an outage. */
export async function findTargetWriteBlocker(context: StepContext): Promise<MoveBlocker | undefined> {
  if (!canHoldMove(context.operation) || isRescueMove(context.operation)) return undefined;
  const write = await tryTargetWrite(context);
  return write?.result === 'failed' ? { why: `${capitalize(write.what)}. ${capitalize(write.fix)}` } : undefined;
}
