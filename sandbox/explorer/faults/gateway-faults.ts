import type { FlagEndpoint } from '../../world/flag-endpoint.ts';
import { requireNotMoved } from '../changes/deletions.ts';
import type { Trouble } from '../stage.ts';

const refuseFlag = (fault: Parameters<FlagEndpoint['refuse']>[0]): Trouble => ({
  hinders: ['routing'],
  begin: (stage) => {
    // Between the flag and the pin, any fault of the endpoint sends users home. That is a stated limit of `stop`.
    requireNotMoved(stage);
    return stage.world.flag.refuse(fault);
  },
});

/**
 * Faults in which API Gateway returns an error instead of the flag. They are drawn only with `deployment.entrance:
 * api-gateway`.
 */
export const GATEWAY_FAULTS: Readonly<Record<string, Trouble>> = {
  'flag-route-missing': refuseFlag('route-missing'),
  'flag-throttled': refuseFlag('throttled'),
};
