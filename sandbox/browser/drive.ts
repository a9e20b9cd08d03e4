import type { VirtualClock } from '../../simulator/clock.ts';

/** The selectable speeds, in simulated seconds per real second. 0 pauses the simulation. */
export const SPEEDS = [0, 1, 10, 60] as const;
export type Speed = (typeof SPEEDS)[number];

/** The speeds until one is chosen. At the usual speed, a minute of reading would cost ten minutes of downtime. */
const USUAL_SPEED: Speed = 10;
const READING_SPEED: Speed = 1;

/** How long people wait at most, in real time, until the world notices what they did. */
const REACTION_MS = 50;
/** After a stall of this machine the world catches up no more than this much real time. */
const MOST_BEHIND_MS = 500;

/** Runs a virtual clock at a speed that can change. */
export class Drive {
  readonly #clock: VirtualClock;
  /** Queued user actions. They run from a simulated timer, because a timer added while the clock advances would be lost. */
  readonly #inbox: (() => Promise<void>)[] = [];
  #speed: Speed = USUAL_SPEED;
  #isSpeedChosen = false;
  #isEnded = false;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  get speed(): Speed {
    return this.#speed;
  }

  /** The number of actions that are queued while the simulation is paused. */
  get waiting(): number {
    return this.#speed === 0 ? this.#inbox.length : 0;
  }

  /** Queues an action to run at the next tick of the simulated clock. Resolves when the action has finished. */
  act(what: () => void | Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#inbox.push(() => (async () => what())().then(resolve, reject));
    });
  }

  setSpeed(speed: Speed): void {
    const set = (): void => {
      this.#speed = speed;
      this.#isSpeedChosen = true;
    };
    // In between, the next tick could be seconds away at the new speed.
    if (this.#speed === 0) set();
    else this.act(set);
  }

  end(): void {
    this.#isEnded = true;
  }

  /**
   * Runs the clock until `end` is called, and pauses it while `isSeen` returns false. If a timer throws, the error goes
   * to `onError` and the clock continues. Until a speed is chosen, the clock runs in real time while `isReading`.
   */
  async run(
    isSeen: () => boolean,
    onError: (error: unknown) => void,
    isReading: () => boolean = () => false,
  ): Promise<void> {
    this.#tick(isReading);
    let last_ms = performance.now();
    let due_ms = 0;
    const onAdvance = async (from_ms: number, to_ms: number): Promise<void> => {
      for (;;) {
        const now_ms = performance.now();
        // Read again each time: the speed changes while this waits.
        const speed = isSeen() ? this.#speed : 0;
        // A step that was planned at a higher speed may be longer than this one catches up.
        const most_ms = Math.max(MOST_BEHIND_MS * speed, speed === 0 ? 0 : to_ms - from_ms);
        due_ms = Math.min(due_ms + (now_ms - last_ms) * speed, most_ms);
        last_ms = now_ms;
        const left_ms = to_ms - from_ms - due_ms;
        if (left_ms <= 0 || this.#isEnded) break;
        await new Promise((resolve) => setTimeout(resolve, Math.min(REACTION_MS, left_ms / speed)));
      }
      due_ms -= to_ms - from_ms;
    };
    while (!this.#isEnded) {
      const options = { until: () => this.#isEnded, limit_ms: Number.POSITIVE_INFINITY, onAdvance };
      await this.#clock.run(options).catch(onError);
    }
  }

  #tick(isReading: () => boolean): void {
    for (const what of this.#inbox.splice(0)) what();
    if (!this.#isSpeedChosen) this.#speed = isReading() ? READING_SPEED : USUAL_SPEED;
    // After the actions, because one may change the speed.
    this.#clock.after(Math.max(10, this.#speed * REACTION_MS), () => this.#tick(isReading));
  }
}
