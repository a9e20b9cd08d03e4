import { swapTrafficSides } from '../../base/config/entrances.ts';
import type { SwitchFunctions } from '../../base/config/switches.ts';
import type { CloudflareTraffic } from '../../base/config/traffic-zone.ts';
import { getDeployedFunctionName } from '../../base/names.ts';
import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import { createDriverRules } from '../driver-rules.ts';
import type { TrafficKind } from '../rules.ts';

/** Addresses Muster's own driver. It finds the application by its record, which no other application may name. */
export const getCloudflareFunctions = (application: string, regions: SwitchFunctions['regions']): SwitchFunctions => ({
  observe: getDeployedFunctionName('cloudflare-observe'),
  set: getDeployedFunctionName('cloudflare-set'),
  application,
  regions,
});

/** The strategy `cloudflare` moves CNAME records through a driver in Muster's stack (lambdas/functions/cloudflare.ts). */
export const CLOUDFLARE_STRATEGY: TrafficKind<CloudflareTraffic> = {
  apiRegion: null,
  createRotation: null,
  describeMove: ({ to }, namesText) => ({
    region: to,
    calls: ['lambda:InvokeFunction'],
    needs: [{ api: 'switch-driver', name: TRAFFIC_SWITCH_NAME, title: 'Cloudflare' }],
    changeText: `${namesText}: Cloudflare sends users to ${to}`,
    needsPin: false,
    adviceBeforeRetry: ['You can also change the records in Cloudflare’s dashboard.'],
  }),
  createRules: (traffic) => ({
    ...createDriverRules(traffic),
    canFailOverWithoutMuster: false,
    canFailOverWhenHomeStops: () => false,
    reverseSides: () => swapTrafficSides(traffic),
  }),
};
