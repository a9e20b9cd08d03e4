import type { Random } from './random.ts';

/** The environment of a service: which regions serve, and how long operations take. Only scenarios change it. */
export interface Environment {
  /** Returns false while the region is down or unreachable. Its services then neither respond nor make progress. */
  regionServes(region: string): boolean;
  /** Returns a random duration. Each name, such as `rds.failover` or `ecs.task-start`, has its own random sequence. */
  duration_ms(name: string, low_ms: number, high_ms: number): number;
}

/**
 * An environment that notifies services when a region goes down or comes back, so that they can pause and resume their
 * work without polling.
 */
export interface WatchableEnvironment extends Environment {
  /** Calls `listener` after `regionServes(region)` changed. */
  onRegionChange(listener: (region: string) => void): void;
}

/** An environment that a scenario controls: it can take regions down and override the seeded random durations. */
export interface WorldEnvironment extends WatchableEnvironment {
  /** Takes the region down or brings it back, with immediate effect. */
  setServes(region: string, serves: boolean): void;
  /** Fixes all future durations of this name at one value. With Infinity, the operation never ends. */
  fix(name: string, duration_ms: number): void;
  unfix(name: string): void;
  /** Returns the duration that `fix` set, or undefined if it is drawn. */
  fixed(name: string): number | undefined;
  /** Returns the durations that this world has drawn for a name, in the order drawn. */
  drawn(name: string): readonly number[];
}

export function createEnvironment(random: Random): WorldEnvironment {
  const lost = new Set<string>();
  const fixed = new Map<string, number>();
  const draws = new Map<string, { readonly random: Random; readonly values: number[] }>();
  const listeners: ((region: string) => void)[] = [];
  const drawsOf = (name: string): { readonly random: Random; readonly values: number[] } => {
    const known = draws.get(name);
    if (known !== undefined) return known;
    const fresh = { random: random.split(name), values: [] };
    draws.set(name, fresh);
    return fresh;
  };
  return {
    regionServes: (region) => !lost.has(region),
    onRegionChange: (listener) => {
      listeners.push(listener);
    },
    duration_ms: (name, low_ms, high_ms) => {
      const own = drawsOf(name);
      const drawn_ms = fixed.get(name) ?? own.random.between(low_ms, high_ms);
      own.values.push(drawn_ms);
      return drawn_ms;
    },
    setServes: (region, serves) => {
      if (serves === !lost.has(region)) return;
      if (serves) lost.delete(region);
      else lost.add(region);
      for (const listener of listeners) listener(region);
    },
    fix: (name, duration_ms) => {
      fixed.set(name, duration_ms);
    },
    unfix: (name) => {
      fixed.delete(name);
    },
    fixed: (name) => fixed.get(name),
    drawn: (name) => draws.get(name)?.values ?? [],
  };
}
