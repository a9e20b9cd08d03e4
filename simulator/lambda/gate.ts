import type { Clock, Timer } from '../clock.ts';
import { OpenList } from '../open-list.ts';

/**
 * The only way into an execution environment: timers and answers reach its code through here.
 * Lambda freezes an environment between invocations; what comes due meanwhile is delivered when the next one thaws it
 * (docs.aws.amazon.com/lambda/latest/dg/lambda-runtime-environment.html). A dead environment gets nothing, ever.
 */
export class Gate {
  readonly #clock: Clock;
  readonly #enter: (fn: () => void) => void;
  readonly #onDeath = new OpenList<() => void>();
  #state: 'running' | 'frozen' | 'dead' = 'running';
  #waiting: (() => void)[] = [];
  #freezes = 0;
  /** The CPU works until then, and `#behind` waits for it. */
  #busyUntil_ms = 0;
  #worked_ms = 0;
  #behind: (() => void)[] = [];

  /** `enter` runs code of the environment and catches what it throws. */
  constructor(clock: Clock, enter: (fn: () => void) => void) {
    this.#clock = clock;
    this.#enter = enter;
  }

  get dead(): boolean {
    return this.#state === 'dead';
  }

  /** How often the environment was frozen so far. */
  get freezes(): number {
    return this.#freezes;
  }

  /** The CPU time so far. */
  get busy_ms(): number {
    return this.#worked_ms - this.#workLeft_ms();
  }

  #workLeft_ms(): number {
    return Math.max(0, this.#busyUntil_ms - this.#clock.now_ms());
  }

  /** Occupies the CPU for `cpu_ms`, after any work that is already queued. */
  work(cpu_ms: number): void {
    if (cpu_ms <= 0) return;
    this.#busyUntil_ms = this.#clock.now_ms() + this.#workLeft_ms() + cpu_ms;
    this.#worked_ms += cpu_ms;
  }

  /** Runs `fn` in the environment as soon as it is thawed and its CPU is free. A dead environment never runs it. */
  deliver(fn: () => void): void {
    if (this.#state === 'frozen') this.#waiting.push(fn);
    else if (this.#state === 'dead') return;
    else if (this.#workLeft_ms() === 0) this.#enter(fn);
    else if (this.#behind.push(fn) === 1) this.#resumeAfterWork();
  }

  #resumeAfterWork(): void {
    this.#clock.after(this.#workLeft_ms(), () => {
      if (this.#workLeft_ms() > 0) return this.#resumeAfterWork();
      for (const fn of this.#behind.splice(0)) this.#clock.after(0, () => this.deliver(fn));
    });
  }

  after(delay_ms: number, fn: () => void): Timer {
    const timer = this.#clock.after(delay_ms, () => {
      forget();
      this.deliver(fn);
    });
    const forget = this.onDeath(() => timer.cancel());
    if (this.dead) timer.cancel();
    const cancel = (): void => {
      forget();
      timer.cancel();
    };
    return { due_ms: timer.due_ms, cancel };
  }

  /** Calls `fn` when the environment dies. Returns a function that unsubscribes. */
  onDeath(fn: () => void): () => void {
    if (this.dead) return () => undefined;
    this.#onDeath.add(fn);
    return () => this.#onDeath.delete(fn);
  }

  freeze(): void {
    if (this.#state !== 'running') return;
    this.#state = 'frozen';
    this.#freezes += 1;
  }

  /** Runs the callbacks that came due meanwhile, each in a turn of its own, in the order in which they came due. */
  thaw(): void {
    if (this.#state !== 'frozen') return;
    this.#state = 'running';
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const fn of waiting) this.#clock.after(0, () => this.deliver(fn));
  }

  kill(): void {
    this.#state = 'dead';
    this.#waiting = [];
    for (const fn of this.#onDeath.list()) {
      this.#onDeath.delete(fn);
      fn();
    }
  }
}
