import type { Clock, Timer } from '../../../clock.ts';
import type { WatchableEnvironment } from '../../../environment.ts';

export interface Work {
  cancel(): void;
}

/** Background work that can report its remaining time. */
export interface Progress extends Work {
  /** Returns the work's remaining duration, even while it is paused, or 0 once it has finished. */
  left_ms(): number;
}

/** The time from the request of a job to its completion, including pauses during region outages. */
export interface WorkSpan {
  readonly from_ms: number;
  readonly to_ms: number;
}

interface Job extends Progress {
  readonly regions: readonly string[];
  readonly fn: () => void;
  readonly from_ms: number;
  remaining_ms: number;
  startedAt_ms: number;
  timer: Timer | undefined;
}

/**
 * Runs background jobs that progress only while all the regions that they need are up. Each job has one timer, and none
 * while paused. A scenario simulates a stuck operation by giving its job an infinite duration.
 */
export class RegionalWork {
  readonly #clock: Clock;
  readonly #environment: WatchableEnvironment;
  readonly #jobs = new Set<Job>();
  readonly #onDone: (span: WorkSpan) => void;

  /** Calls `onDone` for every job that completes without being cancelled. */
  constructor(clock: Clock, environment: WatchableEnvironment, onDone: (span: WorkSpan) => void = () => undefined) {
    this.#clock = clock;
    this.#onDone = onDone;
    this.#environment = environment;
    environment.onRegionChange((region) => this.#changed(region));
  }

  after(regions: readonly string[], duration_ms: number, fn: () => void): Progress {
    const job: Job = {
      regions,
      fn,
      from_ms: this.#clock.now_ms(),
      remaining_ms: Math.max(0, duration_ms),
      startedAt_ms: this.#clock.now_ms(),
      timer: undefined,
      cancel: () => {
        job.timer?.cancel();
        job.timer = undefined;
        this.#jobs.delete(job);
      },
      left_ms: () =>
        job.timer === undefined ? job.remaining_ms : job.remaining_ms - (this.#clock.now_ms() - job.startedAt_ms),
    };
    // Otherwise the clock would treat an infinite delay as no delay.
    if (!Number.isFinite(duration_ms)) return job;
    this.#jobs.add(job);
    if (this.#mayRun(job)) this.#resume(job);
    return job;
  }

  #mayRun(job: Job): boolean {
    return job.regions.every((region) => this.#environment.regionServes(region));
  }

  #resume(job: Job): void {
    job.startedAt_ms = this.#clock.now_ms();
    job.timer = this.#clock.after(job.remaining_ms, () => {
      this.#jobs.delete(job);
      job.timer = undefined;
      job.remaining_ms = 0;
      this.#onDone({ from_ms: job.from_ms, to_ms: this.#clock.now_ms() });
      job.fn();
    });
  }

  #changed(region: string): void {
    for (const job of [...this.#jobs]) {
      if (!job.regions.includes(region)) continue;
      const runs = this.#mayRun(job);
      if (runs && job.timer === undefined) this.#resume(job);
      if (!runs && job.timer !== undefined) {
        job.timer.cancel();
        job.timer = undefined;
        job.remaining_ms -= this.#clock.now_ms() - job.startedAt_ms;
      }
    }
  }
}
