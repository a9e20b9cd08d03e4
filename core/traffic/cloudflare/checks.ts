import { isAtCloudflare } from '../../base/config/traffic-zone.ts';
import { mayMove } from '../../base/mode.ts';
import { markNotChecked, pass, type ReadinessCheck } from '../../checks/check.ts';
import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import { evaluateTrafficSwitch, TRAFFIC_SWITCH_CHECK } from '../driver-check.ts';
import { readFunctionSwitch } from '../switch-checks.ts';
import { getCloudflareFunctions } from './rules.ts';

const GUIDE = 'see docs/start/traffic.md#the-traffic-strategy-cloudflare';
const TRIAL = 'Cloudflare did not deny the token an empty batch of changes. Muster has not tried to change a record';

export const cloudflareCheck: ReadinessCheck = {
  ...TRAFFIC_SWITCH_CHECK,
  run: async (context) => {
    const { app } = context;
    if (!isAtCloudflare(app.traffic)) return [];
    if (context.isBeforeDeploy) return [markNotChecked('Cloudflare, which only a deployed Muster asks')];

    const functions = getCloudflareFunctions(app.traffic.record, [app.home, app.standby]);
    const own = { fix: GUIDE, fixIfMissing: 'run `muster setup`' };
    const observation = await readFunctionSwitch(context, functions, TRAFFIC_SWITCH_NAME, 'traffic', own);
    const formatFix = (side: 'home' | 'standby'): string => `point its names at ${app[side]} in Cloudflare`;
    const outcomes = evaluateTrafficSwitch(context, observation, formatFix, '', GUIDE);
    return mayMove(app) && !observation.problems?.length ? [...outcomes, pass(TRIAL)] : outcomes;
  },
};
