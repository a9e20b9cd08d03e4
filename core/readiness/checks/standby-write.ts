import {
  type CheckContext,
  type CheckOutcome,
  fail,
  markNotChecked,
  PASS,
  type ReadinessCheck,
} from '../../checks/check.ts';
import { formatUncheckedWrites, hasIdleWriteCheck } from '../../plan/idle-write.ts';

/** Not the id of the warning about `verify.writeUrl`: while that is open, failing writes prove no outage at home. */
const FINDING_ID = 'standby-write';

function checkStandbyWrite({ app, means, standbyWrite }: CheckContext): readonly CheckOutcome[] {
  if (standbyWrite === undefined)
    return means?.askedBy === 'doctor' && hasIdleWriteCheck(app)
      ? [markNotChecked(formatUncheckedWrites(app.standby, 'doctor sends no test write'))]
      : [];
  if (standbyWrite.result === 'accepted') return [PASS];
  if (standbyWrite.result === 'failed') return [fail(FINDING_ID, standbyWrite.what, standbyWrite.fix)];
  const { notChecked, result } = standbyWrite;
  return [{ verdict: 'pass', notChecked, ...(result === 'untested' && { skippedIdPrefix: FINDING_ID }) }];
}

export const standbyWriteCheck: ReadinessCheck = {
  id: 'standby-write',
  title: 'A test write in the standby of an application on global tables',
  why: 'A health endpoint can pass while writes fail. A promote would then move users to a region where they cannot write.',
  run: async (context) => checkStandbyWrite(context),
};
