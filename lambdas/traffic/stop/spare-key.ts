import { SPARE_FLAG_KEY } from '../../../core/aws/flag-path.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { mayMove } from '../../../core/base/mode.ts';
import type { TrialResult } from '../../../core/traffic/switch-trial.ts';
import { tryCall } from '../../base/errors.ts';
import { deleteFlag, setFlag } from './flag.ts';

/** Tests write access to the flag's bucket by writing and deleting a spare key. Throws if S3 does not answer. */
export async function writeSpareKey({ applications }: Config, bucket: string): Promise<TrialResult> {
  const users = Object.values(applications).flatMap((app) =>
    app.traffic.strategy === 'stop' && app.traffic.flag.bucket === bucket ? { app, key: app.traffic.flag.key } : [],
  );
  const app = users.find((user) => mayMove(user.app))?.app;
  if (app === undefined) throw new Error(`muster.yaml names no flag in the bucket ${bucket} that Muster may write`);
  if (users.some(({ key }) => key === SPARE_FLAG_KEY))
    throw new Error(
      `${SPARE_FLAG_KEY} is a real flag in ${bucket}, so writing it would move users. Change traffic.flag.key`,
    );
  for (const [action, call] of [
    ['s3:PutObject', setFlag],
    ['s3:DeleteObject', deleteFlag],
  ] as const) {
    const result = await tryCall(call(app, app.standby, { bucket, key: SPARE_FLAG_KEY }, 'write check'));
    if (result.ok) continue;
    if (result.failure.kind !== 'refused') throw new Error(result.failure.text);
    return { refusal: { action, text: result.failure.code } };
  }
  return {};
}
