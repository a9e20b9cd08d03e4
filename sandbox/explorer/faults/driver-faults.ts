import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { isAtCloudflare } from '../../../core/base/config/traffic-zone.ts';
import type { Side } from '../../../core/base/side.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { type ApiFault, failCalls } from '../../world/api-faults.ts';
import { addIdleTargetGroup } from '../../world/idle-target-group.ts';
import { parseInvocation } from '../../world/kinds/count-drivers.ts';
import type { World } from '../../world/world.ts';
import type { Trouble } from '../stage.ts';
import { failApi } from './faults.ts';

type Failure = Pick<ApiFault, 'how' | 'share'>;
type Driver = 'count' | 'switch';

const usesKubernetes = ({ services }: ApplicationConfig): boolean => services.some(({ kind }) => kind === 'eks');

const HAS_DRIVER: Readonly<Record<Driver, (app: ApplicationConfig) => boolean>> = {
  count: ({ services }) => services.some(({ kind }) => kind === 'eks' || kind === 'function'),
  switch: ({ traffic, switches = [] }) =>
    [traffic, ...switches].some((part) => 'function' in part || 'tokenSecret' in part),
};

/** Returns the sort of driver that a call invokes, if any. Only the event of a count names a region. */
function findDriver(call: FaultPoint): Driver | undefined {
  const event = parseInvocation(call);
  if (event?.['do'] !== 'observe' && event?.['do'] !== 'set') return undefined;
  return 'region' in event ? 'count' : 'switch';
}

const failDriver = (driver: Driver, failure: Failure): Trouble => ({
  fits: HAS_DRIVER[driver],
  hinders: [driver === 'count' ? 'capacity' : 'routing'],
  begin: ({ world }) =>
    failCalls(world, { ...failure, isHit: (call) => findDriver(call) === driver }, `${driver}/${failure.how}`),
});

/** The pods run on. */
const silenceKubernetes = (side: Side): Trouble => ({
  fits: usesKubernetes,
  hinders: ['capacity'],
  begin: ({ world: { network }, app }) => {
    const hosts = `*.${app.config[side]}.eks.amazonaws.com`;
    network.faults.setHost(hosts, 'hang');
    return () => network.faults.setHost(hosts, undefined);
  },
});

/** The accelerator still routes users. */
const failAccelerator = (failure: Failure): Trouble => ({
  ...failApi({ ...failure, service: 'global-accelerator' }, ['routing']),
  fits: ({ traffic }) => traffic.strategy === 'accelerator',
});

/** Cloudflare still answers DNS, and proxies users. */
const failCloudflare = (begin: (world: World, zoneId: string) => () => void): Trouble => ({
  fits: ({ traffic }) => isAtCloudflare(traffic),
  hinders: ['routing'],
  begin: ({ world, app: { config } }) => begin(world, isAtCloudflare(config.traffic) ? config.traffic.zoneId : ''),
});

const breakCloudflareApi = (fault: 'hang' | 'lose-answer'): Trouble =>
  failCloudflare(({ network, cloudflare }) => {
    network.faults.setHost(cloudflare.host, fault);
    return () => network.faults.setHost(cloudflare.host, undefined);
  });

const revokeAtCloudflare = (right: 'write' | 'read'): Trouble =>
  failCloudflare(({ cloudflare }, zoneId) => {
    cloudflare.revoked.set(zoneId, right);
    return () => void cloudflare.revoked.delete(zoneId);
  });

/** Faults of drivers, and of the APIs behind them. */
export const DRIVER_FAULTS: Readonly<Record<string, Trouble>> = {
  'count-driver-silent': failDriver('count', { how: 'hang' }),
  'count-driver-flickers': failDriver('count', { how: 'effect-then-500', share: 0.3 }),
  'switch-driver-silent': failDriver('switch', { how: 'hang' }),
  'switch-driver-flickers': failDriver('switch', { how: 'effect-then-500', share: 0.3 }),
  'home-kubernetes-silent': silenceKubernetes('home'),
  'standby-kubernetes-silent': silenceKubernetes('standby'),
  'standby-endpoint-unhealthy': {
    fits: ({ traffic }) => traffic.strategy === 'accelerator',
    hinders: ['routing'],
    begin: ({ world, app }) => addIdleTargetGroup(world, app, app.config.standby),
  },
  'cloudflare-silent': breakCloudflareApi('hang'),
  'cloudflare-loses-answers': breakCloudflareApi('lose-answer'),
  'cloudflare-refuses-changes': revokeAtCloudflare('write'),
  'cloudflare-refuses-token': revokeAtCloudflare('read'),
  'cloudflare-limit-used-up': failCloudflare(({ cloudflare }) => cloudflare.exhaust()),
  'accelerator-fails': failAccelerator({ how: '503' }),
  'accelerator-loses-answers': failAccelerator({ how: 'effect-then-hang', share: 0.5 }),
};
