import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';
import type { ledBy } from './led.ts';
import { round } from './measure.ts';

/** The period, in virtual seconds, in which users saw the standby's maintenance page instead of the application. */
export interface PageShown {
  readonly from_s: number;
  readonly to_s: number;
}

interface Shown {
  readonly from_ms: number;
  to_ms: number | undefined;
}

/** Polls every second to record when the standby shows its maintenance page. Those times cannot be determined afterwards. */
export function watchPage(world: World, running: RunningApplication): readonly Shown[] {
  const spans: Shown[] = [];
  const look = (): void => {
    const now_ms = world.clock.now_ms();
    const last = spans.at(-1);
    const isOpen = last !== undefined && last.to_ms === undefined;
    const isShown = running.showsPage(running.config.standby);
    if (isShown && !isOpen) spans.push({ from_ms: now_ms, to_ms: undefined });
    if (!isShown && isOpen) last.to_ms = now_ms;
    world.clock.after(1_000, look);
  };
  look();
  return spans;
}

/** Returns the period in which users were routed to the maintenance page, or null if no user saw it. */
export function pageShown(
  spans: readonly Shown[],
  led: ReturnType<typeof ledBy>,
  standby: string,
  { zero_ms, now_ms }: { readonly zero_ms: number; readonly now_ms: number },
): PageShown | null {
  const there = Object.values(led).flatMap((answers) =>
    answers.flatMap(({ at_s, region }, index) =>
      region === standby ? [{ from_s: at_s, to_s: answers[index + 1]?.at_s ?? Number.POSITIVE_INFINITY }] : [],
    ),
  );
  for (const { from_ms, to_ms = now_ms } of spans) {
    const shown = there
      .map(({ from_s, to_s }) => ({
        from_s: Math.max(from_s, (from_ms - zero_ms) / 1000),
        to_s: Math.min(to_s, (to_ms - zero_ms) / 1000),
      }))
      .filter(({ from_s, to_s }) => from_s < to_s);
    if (shown.length === 0) continue;
    const ends = (key: 'from_s' | 'to_s') => shown.map((one) => one[key]);
    return { from_s: round(Math.min(...ends('from_s'))), to_s: round(Math.max(...ends('to_s'))) };
  }
  return null;
}
