/**
 * Days and times of a time zone. Muster converts only instants to local times, never the reverse. So it needs no rule
 * for local times that a daylight-saving change skips or repeats, and Intl is enough
 * (docs/internals/dependencies.md).
 */

/** A calendar day, `2027-03-28`. Days can be compared as text. */
export type Day = string;

export interface LocalTime {
  readonly day: Day;
  /** `09:00`, on a 24-hour clock. */
  readonly time: string;
}

const DAY_MS = 86_400_000;
const formatCache = new Map<string, Intl.DateTimeFormat>();

/** Returns the date and time on a clock in that zone. Throws for an unknown zone (`isTimeZone`). */
export function toLocalTime(at_ms: number, timeZone: string): LocalTime {
  const format = formatCache.get(timeZone) ?? createDateFormat(timeZone);
  formatCache.set(timeZone, format);
  const parts = Object.fromEntries(format.formatToParts(at_ms).map(({ type, value }) => [type, value]));
  const { year, month, day, hour, minute } = parts;
  return { day: `${year}-${month}-${day}`, time: `${hour}:${minute}` };
}

const createDateFormat = (timeZone: string): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat('en', {
    timeZone,
    calendar: 'iso8601',
    numberingSystem: 'latn',
    hourCycle: 'h23',
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
  });

/**
 * Returns whether `name` is an IANA time zone, such as `Europe/Lisbon`. Fixed offsets are rejected, because they ignore
 * daylight saving time.
 */
export function isTimeZone(name: string): boolean {
  try {
    return /^[A-Za-z]/.test(name) && createDateFormat(name).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

const toUtcNoon_ms = (day: Day): number => Date.parse(`${day}T12:00:00Z`);

export const addDays = (day: Day, dayCount: number): Day =>
  new Date(toUtcNoon_ms(day) + dayCount * DAY_MS).toISOString().slice(0, 10);

/** Returns the number of days from `from` to `to`, which is negative if `to` is earlier. */
export const countDaysBetween = (from: Day, to: Day): number =>
  Math.round((toUtcNoon_ms(to) - toUtcNoon_ms(from)) / DAY_MS);

/** Returns whether the day exists. `2027-02-30` does not. */
export const isDay = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(toUtcNoon_ms(text)) && addDays(text, 0) === text;

export interface QuietHours {
  /** Start of the quiet hours, such as `18:00`. `from` is inclusive, and `to` is exclusive. */
  readonly from: string;
  readonly to: string;
}

/**
 * Returns whether a local time is within the quiet hours. Comparing clock times also works in the hour that repeats
 * when daylight saving time ends.
 */
export const isInQuietHours = ({ from, to }: QuietHours, time: string): boolean =>
  from <= to ? from <= time && time < to : from <= time || time < to;

export const isWeekend = (day: Day): boolean => [0, 6].includes(new Date(toUtcNoon_ms(day)).getUTCDay());

const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const MONTHS = 'January February March April May June July August September October November December'.split(' ');

/** Returns, for example, `Monday 4 January`, with the year if it is not that of `today`. */
export function formatDay(day: Day, today: Day): string {
  const date = new Date(toUtcNoon_ms(day));
  const year = day.slice(0, 4) === today.slice(0, 4) ? '' : ` ${day.slice(0, 4)}`;
  return `${WEEKDAYS[date.getUTCDay()]} ${date.getUTCDate()} ${MONTHS[date.getUTCMonth()]}${year}`;
}
