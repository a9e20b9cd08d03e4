import type { StepState } from '../../core/operation/folds/steps.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { formatDuration, getStepTitle } from '../../core/wording/text.ts';
import { type Html, html } from './html.ts';
import { say } from './mrkdwn.ts';
import { type Sample, USERS } from './users.ts';

export interface Writes {
  readonly application: string;
  readonly samples: readonly Sample[];
  readonly operation: Operation | undefined;
  /** When regions were lost and restored. */
  readonly marks: readonly { readonly at_ms: number; readonly says: string }[];
  readonly zone: string;
}

const MINUTE_MS = 60_000;
const LEAST_SHOWN_MS = 10 * MINUTE_MS;
const MOST_SHOWN_MS = 60 * MINUTE_MS;
const AREA = 88;
/** A step's label stands above its bar, so that it fits at every width. */
const ROW = 24;

/** Served and failed writes over time, with the operation's steps below, on one axis. */
export function writesHtml({ application, samples, operation, marks, zone }: Writes): Html {
  const to_ms = samples.at(-1)?.at_ms ?? 0;
  const isShown = (at_ms: number): boolean => at_ms > to_ms - MOST_SHOWN_MS;
  const steps = [...(operation?.steps.values() ?? [])].filter(
    ({ outcome, startedAt }) => outcome !== 'not-needed' && isShown(Date.parse(startedAt)),
  );
  const told = marks.filter(({ at_ms }) => isShown(at_ms));
  const began_ms = Math.min(to_ms, ...told.map(({ at_ms }) => at_ms), ...steps.map((one) => Date.parse(one.startedAt)));
  const from_ms = Math.max(to_ms - MOST_SHOWN_MS, Math.min(to_ms - LEAST_SHOWN_MS, began_ms - MINUTE_MS));
  const percent = (at_ms: number): number => Math.max(0, (100 * (at_ms - from_ms)) / (to_ms - from_ms));
  const shown = samples.filter(({ at_ms }) => at_ms >= from_ms);
  const line = shown.flatMap(({ at_ms, served }, nth) =>
    served === shown[nth - 1]?.served ? [] : [`H${percent(at_ms).toFixed(2)}V${USERS - served}`],
  );
  const area = (edge: number): string => `M0,${edge}${line.join('')}H100V${edge}Z`;
  const summary = summaryOf(samples, zone);
  const height = AREA + 24 + steps.length * ROW;
  return html`<h2>Users of ${application}</h2><p>${summary}</p>
    <svg width="100%" height="${height}" role="img" aria-label="Users' writes: ${summary}">
      <svg width="100%" height="${AREA}" viewBox="0 0 100 ${USERS}" preserveAspectRatio="none"><path fill="var(--served)" d="${area(USERS)}"/><path fill="var(--failed)" d="${area(0)}"/></svg>
      ${ticks(from_ms, to_ms).map((at_ms) => html`<text x="${percent(at_ms)}%" y="${AREA + 14}" text-anchor="middle">${say(at_ms, zone, { timeStyle: 'short' })}</text>`)}
      ${told.map(({ at_ms, says }, nth) => {
        const x = percent(at_ms);
        const [dx, anchor] = x < 50 ? [5, 'start'] : [-5, 'end'];
        return html`<line stroke="var(--text)" stroke-dasharray="2 3" x1="${x}%" x2="${x}%" y1="0" y2="${AREA}"/><text x="${x}%" dx="${dx}" y="${14 + 16 * (nth % 5)}" text-anchor="${anchor}">${says}</text>`;
      })}
      ${steps.map((step, row) => {
        const start = percent(Date.parse(step.startedAt));
        const endedAt = step.endedAt ?? findStop(step, operation);
        const end = percent(endedAt === undefined ? to_ms : Date.parse(endedAt));
        const label = `${getStepTitle(step.step, operation)}${formatTook(step, endedAt)}`;
        const y = AREA + 24 + row * ROW;
        const color = ['failed', 'paused'].includes(step.outcome ?? step.status) ? 'var(--bad)' : 'var(--blue)';
        return html`<text y="${y + 11}">${label}</text><rect fill="var(--line)" y="${y + 17}" width="100%" height="1"/><rect fill="${color}" x="${Math.min(99.5, start)}%" y="${y + 15}" width="${Math.max(0.5, end - start)}%" height="5" rx="2"/>`;
      })}
    </svg>`;
}

/** Returns when the operation left a step unfinished. Undefined while the step may still go on. */
function findStop({ startedAt }: StepState, operation: Operation | undefined): string | undefined {
  const abortedAt = operation?.abort?.at;
  return abortedAt !== undefined && abortedAt >= startedAt ? abortedAt : operation?.ended?.at;
}

function formatTook(step: StepState, endedAt: string | undefined): string {
  if (endedAt === undefined) return ' ...';
  const took = formatDuration((Date.parse(endedAt) - Date.parse(step.startedAt)) / 1_000);
  return step.endedAt === undefined ? `, stopped after ${took}` : `, ${took}`;
}

function summaryOf(samples: readonly Sample[], zone: string): string {
  const served = samples.at(-1)?.served ?? 0;
  const before = samples.findLastIndex((one) => one.served === USERS);
  const [failing, last] = [samples[before + 1], samples.at(-1)];
  if (failing === undefined || last === undefined) return `${served} of ${USERS} users are served`;
  const since = say(failing.at_ms, zone, { timeStyle: 'medium' });
  return `${served} of ${USERS} users are served. Writes fail since ${since} (${formatDuration((last.at_ms - failing.at_ms) / 1_000)})`;
}

/** Whole minutes, at most six of them, away from the edges. */
function ticks(from_ms: number, to_ms: number): readonly number[] {
  const every_ms = ([1, 2, 5, 10].find((minutes) => (to_ms - from_ms) / minutes / MINUTE_MS <= 6) ?? 15) * MINUTE_MS;
  const edge_ms = (to_ms - from_ms) / 12;
  const first_ms = Math.ceil((from_ms + edge_ms) / every_ms) * every_ms;
  const all = Array.from({ length: 7 }, (_, nth) => first_ms + nth * every_ms);
  return all.filter((at_ms) => at_ms < to_ms - edge_ms);
}
