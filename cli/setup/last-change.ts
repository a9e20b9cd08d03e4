import { listDeployedFunctions } from '../doctor/deployment-target.ts';
import { areSecretsDenied, readSecret, SLACK_SECRET_KINDS } from '../doctor/secret.ts';
import type { SetupContext } from './context.ts';

/** Returns when one of Muster's functions or readable Slack secrets last changed. */
export async function readLastChangedAt_ms({ target }: SetupContext): Promise<number> {
  const functions = await listDeployedFunctions(target.region);
  const kinds = (await areSecretsDenied(target)) ? [] : SLACK_SECRET_KINDS;
  const secrets = await Promise.all(kinds.map((secret) => readSecret(target, secret)));
  return Math.max(
    ...functions.map(({ LastModified = '' }) => Date.parse(LastModified)),
    ...secrets.map(({ CreatedDate }) => Number(CreatedDate)),
  );
}
