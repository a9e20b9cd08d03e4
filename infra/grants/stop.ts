import type { StopTraffic } from '../../core/traffic/stop/pair.ts';
import { globalArn } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, unique } from './grant.ts';
import type { TrafficGrants } from './traffic.ts';

type StopConfigs = readonly StopTraffic[];

const allowOnFlags = (stopConfigs: StopConfigs, sid: string, actions: readonly string[]): readonly Grant[] =>
  grantIfAnyResource({
    sid,
    actions,
    resources: stopConfigs.map(({ flag }) => globalArn('s3', `${flag.bucket}/${flag.key}`)),
  });

/** Without it a flag that is not there answers 403 instead of 404 (S3 API reference, HeadObject). */
const allowListFlagBuckets = (stopConfigs: StopConfigs, sid: string): readonly Grant[] =>
  grantIfAnyResource({
    sid,
    actions: ['s3:ListBucket'],
    resources: unique(stopConfigs.map(({ flag }) => globalArn('s3', flag.bucket))),
  });

const allowOnHealthChecks = (stopConfigs: StopConfigs, sid: string, action: string): readonly Grant[] =>
  grantIfAnyResource({
    sid,
    actions: [action],
    resources: stopConfigs.map((traffic) => globalArn('route53', `healthcheck/${traffic.healthCheckId}`)),
  });

export const STOP_GRANTS: TrafficGrants<StopTraffic> = {
  readSwitch: (stopConfigs) => [
    ...allowOnFlags(stopConfigs, 'SeeFlags', ['s3:GetObject']),
    ...allowListFlagBuckets(stopConfigs, 'SeeFlagsAbsent'),
  ],
  readPin: (stopConfigs) => allowOnHealthChecks(stopConfigs, 'SeeHealthChecks', 'route53:GetHealthCheck'),
  readStatus: (stopConfigs) => allowOnHealthChecks(stopConfigs, 'SeeCheckers', 'route53:GetHealthCheckStatus'),
  check: null,
  checkAhead: (stopConfigs) => allowListFlagBuckets(stopConfigs, 'SeeFlagBuckets'),
  routeAway: (stopConfigs) => [
    ...allowOnFlags(stopConfigs, 'Flags', ['s3:GetObject', 's3:PutObject']),
    ...allowListFlagBuckets(stopConfigs, 'FlagsAbsent'),
  ],
  routeHome: (stopConfigs) => allowOnFlags(stopConfigs, 'LiftFlags', ['s3:DeleteObject']),
  pin: (stopConfigs) => allowOnHealthChecks(stopConfigs, 'PinHealthChecks', 'route53:UpdateHealthCheck'),
};

/**
 * The rights to check a flag. S3 allows HeadObject to a caller that may read the object. It shows that an object is
 * missing only to a caller that may list the bucket.
 */
export const allowReadFlag = ({ bucket, key }: { readonly bucket: string; readonly key: string }): readonly Grant[] => [
  { sid: 'Flag', actions: ['s3:GetObject'], resources: [globalArn('s3', `${bucket}/${key}`)] },
  { sid: 'FlagAbsent', actions: ['s3:ListBucket'], resources: [globalArn('s3', bucket)] },
];

/** The rights to wait until a new health check has data. */
export const allowAwaitHealthChecks = (): readonly Grant[] => [
  {
    sid: 'AwaitHealthChecks',
    actions: ['route53:GetHealthCheck', 'route53:GetHealthCheckStatus'],
    resources: [globalArn('route53', 'healthcheck/*')],
    wildcardReason: 'the same deployment creates the health check, and a change of the role would take effect too late',
  },
];
