import { isOperationStream, parseStream } from '../../core/base/streams.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import type { LedgerItem } from '../../core/ledger/audit.ts';

export const AGED_NOW = '2027-03-16T10:05:05Z';
const DAY_MS = 86_400_000;

/** The days between two occasions in a noisy team. */
export const INTERVALS_DAYS = {
  placement: 1 / 96,
  hourlyRun: 1 / 24,
  readiness: 0.5,
  selfTest: 1,
  command: 1,
  alert: 1,
  lock: 7,
  reminder: 7,
  drill: 30,
  move: 365,
};
export type Occasion = keyof typeof INTERVALS_DAYS;
const FLEET_OCCASIONS: readonly Occasion[] = ['hourlyRun', 'selfTest', 'command'];

export interface Sample {
  readonly application: string;
  readonly bodies: Partial<Record<Occasion, readonly string[]>>;
}

/** The streams of a long past. Items are built on demand, and their MACs are placeholders that form a chain. */
export type History = ReadonlyMap<string, { readonly count: number; getItem(seq: number): LedgerItem }>;

/** A recorded event, repeated at another time. */
interface Repeat {
  readonly body: string;
  readonly event: LedgerEvent;
  readonly shift_ms: number;
}

/** Repeats the sample for each application, over the days before `AGED_NOW`. */
export function buildHistory(
  sample: Sample,
  applications: readonly string[],
  days: number,
  intervals_days = INTERVALS_DAYS,
): History {
  const plans = new Map<string, { readonly names: readonly string[]; readonly repeats: Repeat[] }>();
  for (const [order, occasion] of (Object.keys(intervals_days) as Occasion[]).entries()) {
    const records = (sample.bodies[occasion] ?? []).map((body) => ({ body, event: JSON.parse(body) as LedgerEvent }));
    const last = records.at(-1);
    if (last === undefined) throw new Error(`the sample has no event for the occasion ${occasion}`);
    const names = FLEET_OCCASIONS.includes(occasion) ? [sample.application] : applications;
    const every_days = intervals_days[occasion];
    for (let ago_days = every_days * (0.2 + order / 29); ago_days < days; ago_days += every_days) {
      const shift_ms = Math.round(Date.parse(AGED_NOW) - ago_days * DAY_MS - Date.parse(last.event.at));
      for (const { body, event } of records) {
        const stream = shiftDates(event.stream, shift_ms);
        const plan = plans.get(stream) ?? { names, repeats: [] };
        plans.set(stream, plan);
        plan.repeats.push({ body, event, shift_ms });
      }
    }
  }
  const getTime_ms = ({ event, shift_ms }: Repeat): number => Date.parse(event.at) + shift_ms;
  return new Map(
    [...plans].flatMap(([template, { names, repeats }]) => {
      if (!isOperationStream(parseStream(template)?.kind ?? 'app'))
        repeats.sort((a, b) => getTime_ms(a) - getTime_ms(b));
      return names.map((name) => {
        const rename = (text: string): string => text.replaceAll(sample.application, name);
        const stream = rename(template);
        const getItem = (seq: number): LedgerItem => buildItem(stream, seq, repeats[seq - 1] as Repeat, rename);
        return [stream, { count: repeats.length, getItem }] as const;
      });
    }),
  );
}

const formatMac = (seq: number): string => (seq === 0 ? '' : String(seq).padStart(43, '0'));
const shiftTime = (at: string, shift_ms: number): string => new Date(Date.parse(at) + shift_ms).toISOString();

/** Shifts every time in the text, and the date in every operation's id. */
const shiftDates = (text: string, shift_ms: number): string =>
  text
    .replace(/2026-11-\d\dT[\d:.]+Z/g, (at) => shiftTime(at, shift_ms))
    .replace(
      /-202611(\d\d)-/g,
      (_, day) => `-${shiftTime(`2026-11-${day}`, shift_ms).slice(0, 10).replaceAll('-', '')}-`,
    );

function buildItem(
  stream: string,
  seq: number,
  { body, event, shift_ms }: Repeat,
  rename: (text: string) => string,
): LedgerItem {
  const text = shiftDates(rename(body), shift_ms)
    .replace(`"prev":"${event.prev}","seq":${event.seq}`, `"prev":"${formatMac(seq - 1)}","seq":${seq}`)
    .replace(
      /"votes":\{"mac":"[^"]*","seq":(\d+)/,
      (_, head) => `"votes":{"mac":"${formatMac(Number(head))}","seq":${head}`,
    );
  return {
    stream,
    seq,
    id: event.id,
    type: event.type,
    at: shiftTime(event.at, shift_ms),
    body: text,
    mac: formatMac(seq),
  };
}
