import { openSync } from 'node:fs';
import { type RuntimeSettings, readTime_ms, writeTime } from '../protocol.ts';
import { readCpu_ms } from './usage.ts';

interface Timer {
  refresh(): Timer;
  ref(): Timer;
  unref(): Timer;
}

/** Reading the clock takes system calls, which would add to the CPU time that it measures. */
const MIN_READ_INTERVAL_MS = 1;

/** A function's time: its simulated waiting, plus its CPU time stretched to its share of a vCPU. */
export class ProcessClock {
  readonly #file: number;
  readonly #slowdown: number;
  readonly #timers = new Map<Timer, { readonly due_ms: number; readonly callback: () => void }>();
  readonly #loop_ms = { active: 0, idle: 0 };
  #now_ms: number;
  #nextTimer_ms = Number.POSITIVE_INFINITY;
  #lastRead_ms = 0;
  /** Undefined between invocations, when CPU time does not count. */
  #chargedCpu_ms: number | undefined;

  constructor({ clockPath, coreShare, speed }: RuntimeSettings) {
    this.#file = openSync(clockPath, 'r+');
    this.#slowdown = 1 / (coreShare * speed);
    this.#now_ms = readTime_ms(this.#file, 'world');
    this.#publishNextTimer(Number.POSITIVE_INFINITY);
    this.#advance();
  }

  /** Replaces Node's clock and timers. */
  install(): void {
    const now = (): number => Math.floor(this.now_ms());
    Object.assign(globalThis, {
      Date: new Proxy(Object.assign(Date, { now }), {
        construct: (target, args) => Reflect.construct(target, args.length > 0 ? args : [now()]),
      }),
      setTimeout: (callback: (...args: unknown[]) => void, delay_ms = 1, ...args: unknown[]) =>
        this.#startTimer(() => callback(...args), delay_ms),
      clearTimeout: (timer: Timer) => void this.#timers.delete(timer),
    });
    performance.eventLoopUtilization = () => {
      this.now_ms();
      const { active, idle } = this.#loop_ms;
      return { active, idle, utilization: active / (active + idle) };
    };
    AbortSignal.timeout = (delay_ms) => {
      const controller = new AbortController();
      this.#startTimer(() => controller.abort(new DOMException('The operation timed out', 'TimeoutError')), delay_ms);
      return controller.signal;
    };
  }

  now_ms(): number {
    if (performance.now() - this.#lastRead_ms >= MIN_READ_INTERVAL_MS) this.#advance();
    return this.#now_ms;
  }

  thaw(): void {
    this.#chargedCpu_ms = readCpu_ms();
    this.fireTimers();
  }

  freeze(): void {
    this.#advance();
    this.#chargedCpu_ms = undefined;
  }

  fireTimers(): void {
    this.#advance();
    const dueTimers = [...this.#timers].filter(([, { due_ms }]) => due_ms <= this.#now_ms);
    for (const [timer, { callback }] of dueTimers.sort(([, a], [, b]) => a.due_ms - b.due_ms))
      if (this.#timers.delete(timer)) callback();
    this.#publishNextTimer(Math.min(...Array.from(this.#timers.values(), ({ due_ms }) => due_ms)));
  }

  #advance(): void {
    this.#lastRead_ms = performance.now();
    const cpu_ms = readCpu_ms();
    const active_ms = (cpu_ms - (this.#chargedCpu_ms ?? cpu_ms)) * this.#slowdown;
    const idle_ms = Math.max(0, readTime_ms(this.#file, 'world') - this.#now_ms);
    this.#chargedCpu_ms &&= cpu_ms;
    this.#loop_ms.active += active_ms;
    this.#loop_ms.idle += idle_ms;
    this.#now_ms += active_ms + idle_ms;
    writeTime(this.#file, 'process', this.#now_ms);
  }

  #startTimer(callback: () => void, delay_ms: number): Timer {
    const timer: Timer = {
      ref: () => timer,
      unref: () => timer,
      refresh: () => {
        const due_ms = this.now_ms() + Math.max(1, delay_ms);
        this.#timers.set(timer, { due_ms, callback });
        if (due_ms < this.#nextTimer_ms) this.#publishNextTimer(due_ms);
        return timer;
      },
    };
    return timer.refresh();
  }

  #publishNextTimer(due_ms: number): void {
    this.#nextTimer_ms = due_ms;
    writeTime(this.#file, 'nextTimer', due_ms);
  }
}
