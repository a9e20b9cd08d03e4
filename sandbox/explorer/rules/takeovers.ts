import { isWorker } from '../../world/kinds/compute.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import { isWritingAstray, readDesiredCount, type Truth } from '../truth/truth.ts';
import { type Rule, requestedAt_ms, type Scene, type Span } from './rule.ts';

/** A change or a fault reaches users within this time. */
const SETTLED_MS = 5 * MINUTE_MS;

/**
 * Returns the times in which harm may come from a change by hand. It comes from Muster once that has removed people's
 * capacity. So does an outage that begins out of calm, until the next trouble. Pure.
 */
export function listTakeoverSpans(
  { diary, capacityRemovedAt_ms }: Pick<Stage, 'diary' | 'capacityRemovedAt_ms'>,
  history: readonly Truth[],
  { from_ms, to_ms }: Span,
): Span[] {
  const end_ms = Math.min(to_ms, ...capacityRemovedAt_ms.filter((at_ms) => at_ms >= from_ms));
  const troubles = diary.filter(({ at_ms, kind }) => kind !== undefined && from_ms <= at_ms && at_ms <= end_ms);
  return troubles.map(({ at_ms }, nth) => {
    const next_ms = troubles[nth + 1]?.at_ms ?? end_ms;
    return { from_ms: at_ms, to_ms: Math.min(next_ms, findEndOfCalm_ms(history, at_ms)) };
  });
}

/** Returns when writes first fail after all have reached the writer for `SETTLED_MS`. */
function findEndOfCalm_ms(history: readonly Truth[], since_ms: number): number {
  let calmSince_ms = since_ms;
  for (const sample of history.filter(({ at_ms }) => at_ms >= since_ms)) {
    if (!sample.isWell && sample.at_ms - calmSince_ms > SETTLED_MS) return sample.at_ms;
    if (!sample.isWell || isWritingAstray(sample)) calmSince_ms = sample.at_ms;
  }
  return Number.POSITIVE_INFINITY;
}

/** Returns whether people have taken over from a promote that has moved nothing, and need the standby's tasks. */
function isStandbyNeeded({ app, history, stage }: Scene): boolean {
  const promote = stage.listOperations(app).at(-1);
  if (app !== stage.app || promote?.plan.kind !== 'promote' || stage.findLastMove(app) !== undefined) return false;

  const since_ms = requestedAt_ms(promote);
  if (stage.diary.some(({ at_ms, text }) => text === 'hand:standby-raised' && at_ms >= since_ms)) return true;
  const isGivenUp = promote.abort !== undefined || promote.ended?.outcome === 'failed';
  const isDown = history.every((sample) => sample.isDown || sample.at_ms < stage.now_ms() - MINUTE_MS);
  return isGivenUp && isDown && !stage.serves(app.config.home) && stage.isChangedByHand(since_ms);
}

export const TAKEOVERS: Readonly<Record<string, Rule>> = {
  /** The twin cannot show this harm while home is lost, because its users are down too. */
  'spares-takeover': (scene) => {
    const { app, fail, stage, world } = scene;
    const countTasks = (): number =>
      app.config.services
        .filter((service) => !isWorker(service))
        .reduce((sum, service) => sum + readDesiredCount(world, app, service, 'standby'), 0);
    return {
      onChange: ({ action }) => {
        if (!stage.isChangedByHand() || !isStandbyNeeded(scene)) return undefined;
        const before = countTasks();
        return () => {
          if (countTasks() >= before) return;
          stage.capacityRemovedAt_ms.push(stage.now_ms());
          fail(`people have taken over, and ${action} lowers the standby from ${before} to ${countTasks()}`);
        };
      },
    };
  },
};
