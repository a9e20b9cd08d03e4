import { escapeRecordName, listRecordNames } from '../../../core/aws/alias.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { mayMove } from '../../../core/base/mode.ts';
import { listForeignEntrances } from '../../../core/traffic/record/rules.ts';
import type { SwitchTrial, TrialResult } from '../../../core/traffic/switch-trial.ts';
import { ENTRANCE_RETRY, readRecordSets, writeRecordSets } from '../../aws/records.ts';
import { isAccessDenied, toCallFailure } from '../../base/errors.ts';
import { isZoneRoleError } from '../../base/zone-role-error.ts';

/**
 * Makes a move's two calls in the zone of another account. The change has a value that is no address, so Route 53
 * rejects the whole batch. Writing the current values again could undo a move that runs at the same time.
 */
export async function tryZoneChange(
  { applications }: Config,
  { application, record }: NonNullable<SwitchTrial['zone']>,
): Promise<TrialResult> {
  const app = applications[application];
  const traffic = app && mayMove(app) && listForeignEntrances(app.traffic).find((one) => one.record === record);
  if (!traffic) return { noResult: `Muster moves no ${record} in another account` };

  try {
    await readRecordSets({ ...app, traffic }, ENTRANCE_RETRY);
  } catch (error) {
    return evaluateError(error, 'read of the zone');
  }

  const changes = listRecordNames(traffic).map((name) => ({
    after: { Name: escapeRecordName(name), Type: 'A', TTL: 60, ResourceRecords: [{ Value: 'muster-check' }] },
  }));
  return writeRecordSets({ ...app, traffic }, changes, ENTRANCE_RETRY).then(
    () => ({}),
    (error: unknown) => evaluateError(error, 'change of an A record'),
  );
}

/** That Route 53 checks the right before the values is an assumption (docs/internals/aws-checks.md). */
function evaluateError(error: unknown, action: string): TrialResult {
  const failure = toCallFailure(error);
  if (failure.kind === 'refused' && failure.code === 'InvalidChangeBatch') return {};
  if (isZoneRoleError(error) && error.why === 'denied') return { refusal: { action, text: error.says } };
  return isAccessDenied(error) ? { refusal: { action, text: failure.text } } : { noResult: failure.text };
}
