import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { type SwitchObserved, TRAFFIC_SWITCH_NAME } from '../../../core/drivers/switch-state.ts';
import { READ_INTERVAL_VARIABLE } from '../../../core/traffic/cloudflare/pace.ts';
import { getCloudflareFunctions } from '../../../core/traffic/cloudflare/rules.ts';
import type { ClientOptions } from '../../base/clients.ts';
import { toCallFailure } from '../../base/errors.ts';
import { observeSwitchDriver } from '../../drivers/invoke.ts';
import { createFunctionSwitch, type SwitchDriver } from '../../drivers/switch-driver.ts';

interface Read {
  readonly result: Promise<SwitchObserved>;
  readonly timeout_ms: number;
  until_ms: number;
}

/** A read that fails has been tried up to three times, so it stands for as many intervals. */
const TRIES_OF_FAILED_READ = 3;
const lastReads = new Map<string, Read>();

/** Repeats the last result, also a failure, until the next read is due (core/traffic/cloudflare/pace.ts). */
async function readAtPace(
  key: string,
  timeout_ms: number,
  read: () => Promise<SwitchObserved>,
): Promise<SwitchObserved> {
  const last = lastReads.get(key);
  if (last !== undefined && Date.now() < last.until_ms) {
    try {
      return await last.result;
    } catch (error) {
      // A caller with more time may get the answer of a slow API.
      if (timeout_ms <= last.timeout_ms || toCallFailure(error).kind !== 'silent') throw error;
    }
  }

  const interval_ms = Number(process.env[READ_INTERVAL_VARIABLE] ?? 0);
  const next = { result: read(), timeout_ms, until_ms: Date.now() + interval_ms };
  lastReads.set(key, next);
  return next.result.catch((error: unknown) => {
    if (toCallFailure(error).kind !== 'refused') next.until_ms += (TRIES_OF_FAILED_READ - 1) * interval_ms;
    throw error;
  });
}

/** Calls the driver in Muster's own stack, within Cloudflare's rate limit. */
export function createCloudflareSwitch(record: string, { home, standby }: ApplicationConfig): SwitchDriver {
  // A failback exchanges the sides, and the driver stays in Muster's region.
  const regions = process.env['AWS_REGION'] === home ? ([standby, home] as const) : ([home, standby] as const);
  const functions = getCloudflareFunctions(record, regions);
  const driver = createFunctionSwitch(functions, TRAFFIC_SWITCH_NAME);
  const check = (clientOptions: ClientOptions): Promise<SwitchObserved> =>
    observeSwitchDriver(
      { functions, region: regions[1], clientOptions },
      { application: record, name: TRAFFIC_SWITCH_NAME, regions, isCheck: true },
    );

  return {
    observe: (options) => readAtPace(record, options.timeout_ms, () => driver.observe(options)),
    check: (options) => readAtPace(`check ${record}`, options.timeout_ms, () => check(options)),
    set: (move, options) => driver.set(move, options).finally(() => lastReads.delete(record)),
  };
}
