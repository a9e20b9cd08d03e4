import * as v from 'valibot';
import { checkEach, fail, ignoreAbsent, PASS, type ReadAws, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { listEcsServices } from './services.ts';
import { readContainers } from './tasks.ts';

const SecretSchema = v.object({ Name: v.string(), LastChangedDate: v.optional(v.date()) });

const readSecretMetadata = (read: ReadAws, region: string, SecretId: string) =>
  ignoreAbsent(read({ action: 'secretsmanager:DescribeSecret', region, input: { SecretId }, schema: SecretSchema }));

/** How much older than home's secret the standby's may be. Replication takes seconds, and a manual update some minutes. */
const MAX_SYNC_DELAY_MS = 3600_000;

export const secretsCheck: ReadinessCheck = {
  id: 'secrets',
  title: 'Secrets of the standby’s tasks',
  why: 'A task whose secret is missing does not start; one with an old password starts and cannot log in.',
  run: async ({ app, read }) => {
    const region = app.standby;
    return checkEach(listEcsServices(app, ['standby']), async (service) => {
      const references = (await readContainers(read, service)).flatMap((container) => container.secrets);
      // Keep only the standby's secrets: `home-references` checks those at home. Strip any JSON key or version from the
      // ARN.
      const standbyArns = references.flatMap(({ valueFrom }) =>
        valueFrom.includes(`:secretsmanager:${region}:`) ? [valueFrom.split(':').slice(0, 7).join(':')] : [],
      );
      return checkEach([...new Set(standbyArns)], async (arn) => {
        const secret = await readSecretMetadata(read, region, arn);
        const replicateCommand = `aws secretsmanager replicate-secret-to-regions --region ${app.home} --secret-id ... --add-replica-regions Region=${region}`;
        if (secret === undefined) return fail(`absent ${arn}`, `the secret ${arn} does not exist`, replicateCommand);
        const homeSecret = await readSecretMetadata(read, app.home, secret.Name);
        const homeChangedAt_ms = homeSecret?.LastChangedDate?.getTime() ?? 0;
        return homeChangedAt_ms - (secret.LastChangedDate?.getTime() ?? homeChangedAt_ms) > MAX_SYNC_DELAY_MS
          ? warn(
              `older ${arn}`,
              `the secret ${secret.Name} is older in ${region} than in ${app.home}`,
              `if it is a replica, read ReplicationStatus of home’s secret. Otherwise update its value, and keep what belongs to ${region}, such as a database’s host`,
            )
          : PASS;
      });
    });
  },
};
