import * as v from 'valibot';
import { toCallFailure } from '../../base/errors.ts';
import { readCachedSecret, readSecret } from '../../base/secrets.ts';
import { CloudflareError } from './api.ts';

const TokenSchema = v.pipe(v.string(), v.trim(), v.regex(/^[\w-]+$/));
/** The console of Secrets Manager saves a key and a value unless people choose plain text. */
const OnePairSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.record(v.string(), TokenSchema),
  v.transform((pairs) => Object.values(pairs)),
  v.strictTuple([v.string()]),
  v.transform(([token]) => token),
);

/** Returns the token. A check reads the secret anew, because the cache would hide its loss until a cold start. */
export async function readToken(region: string, name: string, isCheck: boolean): Promise<string> {
  const subject = `the secret ${name} in ${region}`;
  const text = await (isCheck ? readSecret(region, name) : readCachedSecret(region, name, () => true)).catch(
    (error) => {
      const failure = toCallFailure(error);
      const advice =
        failure.kind === 'refused' ? ` (${failure.code}): it must exist, with the key aws/secretsmanager` : '';
      throw new CloudflareError(failure.kind, `${subject} cannot be read${advice}`);
    },
  );

  const token = v.safeParse(v.union([TokenSchema, OnePairSchema]), text);
  if (token.success) return token.output;
  const fix = 'save it as plain text without quotes or "Bearer", or as the value of the only key';
  throw new CloudflareError('refused', `${subject} must contain only the token: ${fix}`);
}
