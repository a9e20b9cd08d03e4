import { type CloudflareTraffic, isAtCloudflare } from '../../core/base/config/traffic-zone.ts';
import { buildArn, type DeploymentTarget, getFunctionArn } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, listApplications, unique } from './grant.ts';
import { NO_OTHER_ACCESS } from './switches.ts';
import type { TrafficGrants } from './traffic.ts';

const allowInvoke =
  (sid: string, ...verbs: readonly string[]) =>
  (configs: readonly CloudflareTraffic[], deployment: DeploymentTarget): readonly Grant[] =>
    grantIfAnyResource({
      sid,
      actions: ['lambda:InvokeFunction'],
      isReadOnly: !verbs.includes('set'),
      resources: configs.length === 0 ? [] : verbs.map((verb) => getFunctionArn(deployment, `cloudflare-${verb}`)),
    });
const allowObserve = allowInvoke('SeeCloudflare', 'observe');

export const CLOUDFLARE_GRANTS: TrafficGrants<CloudflareTraffic> = {
  ...NO_OTHER_ACCESS,
  readSwitch: allowObserve,
  check: allowObserve,
  routeAway: allowInvoke('SetCloudflare', 'observe', 'set'),
};

/** Only the driver has this right, because Cloudflare cannot limit a token to less than a whole zone. */
export function allowReadCloudflareTokens(deployment: DeploymentTarget): readonly Grant[] {
  const names = listApplications(deployment).flatMap(({ traffic }) =>
    isAtCloudflare(traffic) ? traffic.tokenSecret : [],
  );
  return grantIfAnyResource({
    sid: 'CloudflareTokens',
    actions: ['secretsmanager:GetSecretValue'],
    resources: unique(names).map((name) => buildArn('secretsmanager', deployment.region, `secret:${name}-??????`)),
  });
}
