import { TRAFFIC_SWITCH_NAME } from '../../drivers/switch-state.ts';
import { createDriverRules } from '../driver-rules.ts';
import type { TrafficKind, TrafficOf } from '../rules.ts';

export type FunctionTraffic = TrafficOf<'function'>;

/** The strategy `function` moves users through the team's own switch driver. */
export const FUNCTION_STRATEGY: TrafficKind<FunctionTraffic> = {
  apiRegion: null,
  createRotation: null,
  describeMove: ({ to }, namesText) => ({
    region: to,
    calls: ['lambda:InvokeFunction'],
    needs: [{ api: 'switch-driver', name: TRAFFIC_SWITCH_NAME, title: 'the traffic driver' }],
    changeText: `${namesText}: your function sends users to ${to}`,
    needsPin: false,
    adviceBeforeRetry: ['Read the log of the functions in traffic.function first.'],
  }),
  createRules: createDriverRules,
};
