import type { PendingChange } from '../../core/aws/changes.ts';
import { type Dials, formatDials } from '../../core/aws/dials.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { hasDials } from '../../core/base/config/traffic-zone.ts';
import { TRAFFIC_SWITCH_NAME } from '../../core/drivers/switch-state.ts';
import { turnDials } from '../drivers/accelerator.ts';
import { getSwitchStepOptions } from '../drivers/switch-change.ts';

/** Returns the change that sets both traffic dials of an accelerator. Pass `app` without home and standby swapped. */
export function createDialChange(
  app: ApplicationConfig,
  dialsBefore: Dials,
  dials: Dials,
  gainingRegion: string,
): PendingChange {
  const { traffic } = app;
  if (!hasDials(traffic)) throw new Error(`the strategy ${traffic.strategy} has no traffic dials`);
  const setting = formatDials(app, dials);
  return {
    act: { kind: 'set-dials', setting },
    change: {
      resource: { kind: 'switch', name: TRAFFIC_SWITCH_NAME },
      region: 'global',
      before: formatDials(app, dialsBefore),
      after: setting,
      dialsBefore,
    },
    apply: () => turnDials(traffic.endpointGroups, app, dials, gainingRegion, getSwitchStepOptions(app)),
  };
}
