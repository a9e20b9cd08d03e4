import type { Inside } from './inside.ts';

/** Returns the context's `Date`, `Math` and `Intl`, changed to use the simulated clock and seeded randomness. */
export function timeOf({ context, clock, random }: Inside) {
  const now = (): number => Math.floor(clock.now_ms());
  return {
    Date: dateOf(context.Date, now),
    Math: derived(context.Math, { random: () => random.next() }),
    Intl: derived(context.Intl, { DateTimeFormat: formatOf(context.Intl.DateTimeFormat, now) }),
  };
}

/** An object with members of its own before those of `base`. */
function derived<T extends object>(base: T, members: object): T {
  return Object.defineProperties(Object.create(base) as T, Object.getOwnPropertyDescriptors(members));
}

function dateOf(real: DateConstructor, now: () => number): DateConstructor {
  function VirtualDate(this: unknown, ...args: unknown[]): string | object {
    if (new.target === undefined) return new real(now()).toString();
    return Reflect.construct(real, args.length === 0 ? [now()] : args, new.target);
  }
  VirtualDate.prototype = derived(real.prototype, {});
  Object.defineProperty(VirtualDate.prototype, 'constructor', { value: VirtualDate, writable: true });
  Object.defineProperty(VirtualDate, 'length', { value: 7 });
  Object.defineProperty(VirtualDate, 'name', { value: 'Date' });
  // `x instanceof Date` holds for the context's and the host's dates alike.
  Object.defineProperty(VirtualDate, Symbol.hasInstance, { value: (value: unknown) => value instanceof real });
  return Object.assign(VirtualDate, { now, parse: real.parse, UTC: real.UTC }) as unknown as DateConstructor;
}

/** A format that is called without a date uses the world's time. */
function formatOf(real: typeof Intl.DateTimeFormat, now: () => number): typeof Intl.DateTimeFormat {
  function DateTimeFormat(...args: unknown[]): object {
    return Reflect.construct(real, args, new.target ?? DateTimeFormat);
  }
  const { formatToParts } = real.prototype;
  const format = Object.getOwnPropertyDescriptor(real.prototype, 'format')?.get;
  DateTimeFormat.prototype = derived(real.prototype, {
    constructor: DateTimeFormat,
    formatToParts(this: Intl.DateTimeFormat, date?: Date | number) {
      return formatToParts.call(this, date ?? now());
    },
    get format() {
      const own = format?.call(this) as Intl.DateTimeFormat['format'];
      return (date?: Date | number) => own(date ?? now());
    },
  });
  return Object.assign(DateTimeFormat, { supportedLocalesOf: real.supportedLocalesOf }) as typeof Intl.DateTimeFormat;
}

/** `performance` of `node:perf_hooks`: the part that tells time. Marks and observers are not simulated. */
export function performanceOf(inside: Inside) {
  const now = (): number => inside.clock.now_ms() - inside.start_ms;
  const eventLoopUtilization = () => {
    const active = inside.gate.busy_ms;
    return { active, idle: now() - active, utilization: active === 0 ? 0 : active / now() };
  };
  return { now, eventLoopUtilization, timeOrigin: inside.start_ms, toJSON: () => ({ timeOrigin: inside.start_ms }) };
}
