import { readFileSync } from 'node:fs';
import type { Config } from '../../../core/base/config/schema.ts';
import { OPERATION_KINDS } from '../../../core/base/kinds.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import type { RunningApplication } from '../../../sandbox/world/applications.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { createWorld, type World } from '../../../sandbox/world/world.ts';
import { clientOptions } from '../../../simulator/aws/test/wire/sdk-client.ts';
import { VirtualClock } from '../../../simulator/clock.ts';
import { NetworkFailure, type WireRequest } from '../../../simulator/wire.ts';

export const HOME = 'us-east-1';
export const STANDBY = 'us-west-2';
const START_MS = Date.parse('2026-11-20T02:54:00Z');

/** Functions and state machines that do nothing: these tests are about the world around them. */
const ARTIFACTS = {
  bundles: Object.fromEntries(MAIN_FUNCTIONS.map(({ bundle }) => [bundle, 'exports.handler = async () => undefined;'])),
  machines: Object.fromEntries(
    OPERATION_KINDS.map((kind) => [kind, JSON.stringify({ StartAt: 'End', States: { End: { Type: 'Succeed' } } })]),
  ),
};

function exampleConfig(): Config {
  const parsed = parseConfig(readFileSync(new URL('../../../muster.yaml', import.meta.url), 'utf8'));
  if (!parsed.ok) throw new Error(`muster.yaml is not valid: ${JSON.stringify(parsed.failure)}`);
  return parsed.value.config;
}

/** Creates the example's simulated world, in which Muster's functions and state machines do nothing. */
export function createBareWorld(changes: SeedChanges = {}, change: (config: Config) => Config = (config) => config) {
  const clock = new VirtualClock(START_MS);
  const config = change(exampleConfig());
  const world = createWorld({ config, seed: 'bare', clock, artifacts: ARTIFACTS, changes });
  const pass = async (seconds: number): Promise<void> => {
    let over = false;
    clock.after(seconds * 1000, () => {
      over = true;
    });
    await clock.run({ until: () => over, limit_ms: clock.now_ms() + seconds * 1000 });
  };
  /** Runs the virtual clock until the promise settles, for at most ten simulated minutes. */
  const play = async <T>(made: Promise<T>): Promise<T> => {
    let ended = false;
    const result = made.finally(() => {
      ended = true;
    });
    // The caller awaits the result below. Until then its rejection must not count as unhandled.
    result.catch(() => undefined);
    await clock.run({ until: () => ended, limit_ms: clock.now_ms() + 600_000 });
    return result;
  };
  const options = (region: string) => {
    const played = (request: WireRequest, caller: Parameters<typeof world.network.send>[1]) =>
      play(world.network.send(request, caller));
    return clientOptions(played, region);
  };
  /**
   * Sends a request as a user. Returns the status, the serving region and the body. If the connection fails, the status
   * is the error's code.
   */
  const get = async (url: string, { method = 'GET', headers = {} }: Partial<WireRequest> = {}) => {
    const request = { method, url: new URL(url), headers, body: new Uint8Array() };
    try {
      const answer = await play(world.network.send(request, { name: 'person:ana', region: undefined }));
      const text = new TextDecoder().decode(answer.body);
      return { status: answer.status, region: answer.headers['x-served-region'], text };
    } catch (error) {
      if (error instanceof NetworkFailure) return { status: error.code, region: undefined, text: '' };
      throw error;
    }
  };
  const running = (name: string) => {
    const found = world.applications.find((one) => one.name === name);
    if (found === undefined) throw new Error(`there is no application ${name}`);
    return found;
  };
  return { world, clock, pass, play, options, get, shop: running('shop'), blog: running('blog') };
}

/** Scales each of the application's ECS services in the standby to its `idle.max`. */
export function startStandby(world: World, { config }: RunningApplication): void {
  for (const service of config.services) {
    if (service.kind !== 'ecs') continue;
    const { cluster, service: name } = service.standby;
    world.services.ecs.setDesired(config.standby, `service/${cluster}/${name}`, service.idle.max);
  }
}
