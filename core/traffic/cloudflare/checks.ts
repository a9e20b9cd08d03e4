import { isAtCloudflare } from '../../base/config/traffic-zone.ts';
import { markNotChecked, type ReadinessCheck } from '../../checks/check.ts';
import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import { evaluateTrafficSwitch, TRAFFIC_SWITCH_CHECK } from '../driver-check.ts';
import { readFunctionSwitch } from '../switch-checks.ts';
import { getCloudflareFunctions } from './rules.ts';

export const cloudflareCheck: ReadinessCheck = {
  ...TRAFFIC_SWITCH_CHECK,
  run: async (context) => {
    const { traffic, home, standby } = context.app;
    if (!isAtCloudflare(traffic)) return [];
    if (context.isBeforeDeploy) return [markNotChecked('Cloudflare, which only a deployed Muster asks')];
    const functions = getCloudflareFunctions(traffic.record, [home, standby]);
    const observation = await readFunctionSwitch(context, functions, TRAFFIC_SWITCH_NAME, 'traffic');
    return evaluateTrafficSwitch(
      context,
      observation,
      (side) => `point its names at ${context.app[side]} in Cloudflare`,
    );
  },
};
