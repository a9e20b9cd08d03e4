import { SIDES, type Side } from '../../core/base/side.ts';
import { getDatabaseRules } from '../../core/data/kinds.ts';
import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { collectFromSides, type Grant, grantIfAnyResource } from './grant.ts';

const wildcardReason = 'muster.yaml names no proxy, and its ARNs contain only generated ids';

/** Returns the ARNs of the databases. With `isForFollower`, only of those that a proxy takes before their promotion. */
const listDatabaseArns = (deployment: DeploymentTarget, sides: readonly Side[], isForFollower: boolean) =>
  collectFromSides(deployment, sides, (app, side) => {
    const { canProxyStandby, parts } = getDatabaseRules(app);
    return parts
      .filter((part) => part.side === side && (canProxyStandby || !isForFollower))
      .map(({ kind, name }) => buildArn('rds', app[side], `${kind === 'database cluster' ? 'cluster' : 'db'}:${name}`));
  });

const toEveryArn = (type: string, databaseArns: readonly string[]): readonly string[] => [
  ...new Set(databaseArns.map((arn) => arn.replace(/(cluster|db):[^:]+$/, `${type}:*`))),
];

const allowDescribe = (actions: readonly string[], databases: readonly string[]): readonly Grant[] =>
  grantIfAnyResource({
    sid: 'SeeProxies',
    actions,
    isReadOnly: true,
    resources: [...toEveryArn('db-proxy', databases), ...toEveryArn('target-group', databases)],
    wildcardReason,
  });

/** The rights to find the proxies that lead to a database. */
export const allowReadProxies = (deployment: DeploymentTarget, sides: readonly Side[] = SIDES): readonly Grant[] =>
  allowDescribe(['rds:DescribeDBProxies', 'rds:DescribeDBProxyTargets'], listDatabaseArns(deployment, sides, false));

/** The Service Authorization Reference requires the proxy's target group. It also lists an instance, but no cluster. */
export function allowRegisterProxies(
  deployment: DeploymentTarget,
  sides: readonly Side[] = SIDES,
  isForFollower = false,
): readonly Grant[] {
  const databases = listDatabaseArns(deployment, sides, isForFollower);
  return [
    ...allowDescribe(['rds:DescribeDBProxyTargets'], databases),
    ...grantIfAnyResource({
      sid: 'RegisterProxies',
      actions: ['rds:RegisterDBProxyTargets'],
      resources: [...toEveryArn('target-group', databases), ...databases.filter((arn) => arn.includes(':db:'))],
      wildcardReason,
    }),
  ];
}
