import { loadArtifacts } from '../cli/artifacts.ts';
import type { Script } from '../sandbox/rehearsal/scenario.ts';
import { ACCOUNT, createWorld, type World } from '../sandbox/world/world.ts';
import { VirtualClock } from '../simulator/clock.ts';
import { buildFleet, FLEET_STANDBY } from './fleet.ts';

export const FIRST_APP = 'billing-001';

/** Plays a story in a watched fleet that can page. */
export async function playFleet<T>(
  count: number,
  start: string,
  tell: (world: World, script: Script) => Promise<T>,
): Promise<T> {
  const fleet = buildFleet(count);
  const config = { ...fleet, paging: { topicArn: `arn:aws:sns:${FLEET_STANDBY}:${ACCOUNT}:muster-pages` } };
  const clock = new VirtualClock(Date.parse(start));
  const artifacts = await loadArtifacts(config, 'direct');
  const world = createWorld({ config, seed: '1', clock, artifacts, isWatched: true, isStill: true });
  const tick = (): void => {
    world.touch();
    clock.after(5000, tick);
  };
  tick();
  const script: Script = {
    pause: (low_s) => clock.sleep(low_s * 1000),
    commandGiven: () => undefined,
    leave: () => undefined,
  };
  let isOver = false;
  const story = tell(world, script).finally(() => {
    isOver = true;
  });
  await Promise.all([story, clock.run({ until: () => isOver, limit_ms: Number.POSITIVE_INFINITY })]);
  return story;
}

/** Runs one of Muster's functions, and throws if it fails. */
export async function invoke({ lambda }: World, name: string, event: object = {}): Promise<void> {
  const { functionError, payload } = await lambda.invoke(FLEET_STANDBY, `muster-${name}`, event);
  if (functionError) throw new Error(`${name} has failed: ${payload}`);
}
