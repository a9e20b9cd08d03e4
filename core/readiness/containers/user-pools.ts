import * as v from 'valibot';
import { fail, ignoreAbsent, markNotChecked, PASS, type ReadinessCheck } from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { checkEachEnvReference } from '../../compute/env-references.ts';

const ReplicaSchema = v.object({ RegionName: v.string(), Status: v.string() });
const PoolSchema = v.object({ UserPool: v.object({ EstimatedNumberOfUsers: v.number() }) });

/** A pool and its replicas share one id (Cognito Developer Guide, "Multi-Region replication for user pools"). */
const buildPoolIdPattern = (region: string): RegExp =>
  new RegExp(`(?<![\\w-])${region}_[0-9A-Za-z]{9}(?![0-9A-Za-z])`, 'g');

export const userPoolsCheck: ReadinessCheck = {
  id: 'user-pools',
  place: { side: 'standby' },
  title: 'Cognito user pools and their replicas',
  why: 'While home is lost, users cannot sign in. Passwords cannot be exported: in another pool, all users must set new ones.',
  run: (context) => {
    const { app, read } = context;
    return checkEachEnvReference(context, buildPoolIdPattern(app.home), async ({ match: [UserPoolId] }) => {
      const request = { region: app.home, input: { UserPoolId } } as const;
      const pool = await ignoreAbsent(read({ ...request, action: 'cognito-idp:DescribeUserPool', schema: PoolSchema }));
      // A missing pool is not a failure. Its id contains no account, and a company may keep its users in a central
      // account.
      if (pool === undefined) return markNotChecked(`the user pool ${UserPoolId}, which is not in this account`);
      const schema = listSchema('UserPoolReplicas', ReplicaSchema);
      // Cognito rejects this call for a pool that cannot be replicated. Treat that as having no replicas.
      const replicas =
        (await ignoreAbsent(read({ ...request, action: 'cognito-idp:ListUserPoolReplicas', schema }))) ?? [];
      const replica = replicas.find(({ RegionName }) => RegionName === app.standby);
      if (replica?.Status === 'ACTIVE') return PASS;
      const replicaArgs = `--region ${app.home} --user-pool-id ${UserPoolId} --region-name ${app.standby}`;
      if (replica !== undefined) {
        const activateCommand = `aws cognito-idp update-user-pool-replica ${replicaArgs} --status ACTIVE`;
        return fail(
          `${replica.Status} ${UserPoolId}`,
          `the replica of the user pool ${UserPoolId} in ${app.standby} is ${replica.Status}`,
          activateCommand,
        );
      }
      const userCount = floorToFirstDigit(pool.UserPool.EstimatedNumberOfUsers);
      const what = `the user pool ${UserPoolId} has no replica in ${app.standby}: ${formatUserCount(userCount)} would have to set a new password`;
      return fail(
        `absent ${UserPoolId} ${userCount}`,
        what,
        `aws cognito-idp create-user-pool-replica ${replicaArgs} # then activate it with update-user-pool-replica`,
      );
    });
  },
};

/** Rounds down to one significant digit, so that a small change in the user count does not create a new finding. */
function floorToFirstDigit(userCount: number): number {
  const magnitude = 10 ** Math.max(0, String(userCount).length - 1);
  return userCount < 10 ? 0 : Math.floor(userCount / magnitude) * magnitude;
}

const formatUserCount = (userCount: number): string =>
  userCount === 0 ? 'a few people' : `more than ${userCount.toLocaleString('en')} people`;
