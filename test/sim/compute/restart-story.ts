import { expect } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { greenOf } from '../../../sandbox/world/seed-services.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

export const WEB = ['us-west-2', 'shop', 'web'] as const;

interface RestartOptions {
  readonly taskCount?: number;
  readonly isPlanned?: boolean;
  /** Tasks that start after the promotion pass their health check so much later. */
  readonly healthDelay_s?: number;
  /** No task starts from this time after the promotion. */
  readonly launchesEnd_s?: number;
  readonly configure?: (config: Config) => Config;
  readonly before?: (story: Story) => Promise<void>;
  readonly after?: (story: Story) => Promise<void>;
}

/** Plants the faults at the promotion, and follows the standby's tasks until the restart ends. */
async function followRestart(
  story: Story,
  { healthDelay_s, launchesEnd_s = Number.POSITIVE_INFINITY }: RestartOptions,
) {
  const { ecs, elb } = story.app.services;
  const readStep = () => story.listOperations().at(-1)?.steps.get('restart-tasks');
  while (story.app.writerRegion() !== WEB[0]) await story.world.clock.sleep(1000);
  const promoted_ms = story.now_ms();

  const blue = story.app.config.services[0]?.standby.targetGroupArn ?? '';
  const groups = ecs.targetGroups(...WEB).includes(blue) ? [blue] : [blue, greenOf(blue)];
  if (healthDelay_s !== undefined)
    for (const arn of groups)
      elb.setProbe(arn, ({ id }) => {
        const started_ms = ecs.taskWithIp(WEB[0], id)?.started_ms ?? 0;
        return started_ms < promoted_ms || story.now_ms() >= started_ms + healthDelay_s * 1000;
      });

  let fewestHealthy = Number.POSITIVE_INFINITY;
  while (readStep()?.endedAt === undefined && story.now_ms() < promoted_ms + 900_000) {
    if (story.now_ms() >= promoted_ms + launchesEnd_s * 1000) ecs.setStartFailure(...WEB, 'CannotPullContainerError');
    fewestHealthy = Math.min(fewestHealthy, groups.flatMap((arn) => elb.healthyTargets(arn)).length);
    await story.world.clock.sleep(1000);
  }

  const { outcome, detail, acts = [] } = readStep() ?? {};
  const oldCount = ecs.runningTasks(...WEB).filter(({ started_ms }) => started_ms < promoted_ms).length;
  const restart_s = (story.now_ms() - promoted_ms) / 1000;
  return { outcome, detail, acts: acts.map(({ act }) => act.kind), oldCount, fewestHealthy, restart_s };
}

type Restart = Awaited<ReturnType<typeof followRestart>>;

/** Promotes a shop with `restartTasks`, and returns what the restart did. No rule of the explorer may break. */
export async function playRestart(changes: SeedChanges, options: RestartOptions = {}): Promise<Restart> {
  const { taskCount = 6, isPlanned, configure, before, after } = options;
  const active = { min: taskCount, desired: taskCount, max: taskCount * 4 };
  const config = changeShop(buildShape(['aurora', 'ecs', 'record']), (shop) => ({
    ...shop,
    restartTasks: true,
    services: shop.services.map((service) => ({ ...service, active })),
  }));

  let restart: Restart | undefined;
  const tell = async (story: Story): Promise<void> => {
    await before?.(story);
    if (!isPlanned) await story.begin('home-lost');
    await story.wait(1.5);
    await story.ask('promote shop');
    [restart] = await Promise.all([
      followRestart(story, options),
      story.attendUntil(({ steps }) => steps.get('promote-database')?.endedAt !== undefined),
    ]);
    await after?.(story);
  };
  expect(await tellStory(configure?.(config) ?? config, tell, { changes })).toEqual([]);

  if (restart === undefined) throw new Error('the story ended before the restart');
  return restart;
}
