import { EMPTY_MARKUP, html, type Markup } from './markup.ts';
import { formatSpanDuration } from './sections.ts';
import { formatSpanOutcome, type TimelineSpan } from './timeline.ts';

const ROW_HEIGHT = 38;
const AXIS_HEIGHT = 22;
/** Seconds between two marks of the axis. */
const TICK_INTERVALS_S = [10, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 21_600, 43_200, 86_400, 172_800];
const MAX_TICKS = 6;

/**
 * Renders the timeline as an SVG Gantt chart, with each bar below its label. Positions are percentages, so that the
 * text keeps its size on a phone. Labels state the outcome, so that colour is not the only cue.
 */
export function renderGantt(timeline: readonly TimelineSpan[]): Markup {
  const times_ms = timeline.flatMap(({ at, until }) => [Date.parse(at), Date.parse(until ?? at)]);
  const from_ms = Math.min(...times_ms);
  const span_ms = Math.max(1_000, Math.max(...times_ms) - from_ms);
  const toPercent = (time: string | number): number =>
    Math.round((((typeof time === 'string' ? Date.parse(time) : time) - from_ms) / span_ms) * 9_980) / 100;
  const height = AXIS_HEIGHT + timeline.length * ROW_HEIGHT;
  const ticks = listTicks(from_ms, span_ms);
  return html`<svg class="gantt" width="100%" height="${height}" role="img" aria-label="The timeline as bars; the table below it has the same in words.">
${ticks.map(({ at_ms, label }) => renderTick(toPercent(at_ms), label, height))}
${timeline.map((span, index) => renderBar(span, AXIS_HEIGHT + index * ROW_HEIGHT, toPercent))}
</svg>`;
}

const renderTick = (x: number, label: string, height: number): Markup =>
  html`<line class="grid" x1="${x}%" x2="${x}%" y1="${AXIS_HEIGHT - 4}" y2="${height}"/>${x < 4 || x > 96 ? EMPTY_MARKUP : html`<text class="mark" x="${x}%" y="12" text-anchor="middle">${label}</text>`}`;

function renderBar(span: TimelineSpan, y: number, toPercent: (at: string) => number): Markup {
  const { at, until, what, outcome } = span;
  const x = toPercent(at);
  const captions = [formatSpanDuration(span), outcome === 'done' ? '' : formatSpanOutcome(span)].filter(
    (caption) => caption !== '',
  );
  const shape =
    until === at
      ? html`<circle class="instant" cx="${Math.min(99, Math.max(1, x))}%" cy="${y + 25}" r="5"/>`
      : html`<rect class="track" x="0" y="${y + 20}" width="100%" height="10" rx="3"/><rect class="bar ${outcome.replace(' ', '-')}" x="${x}%" y="${y + 20}" width="${until === null ? 100 - x : Math.max(0.6, toPercent(until) - x)}%" height="10" rx="3"/>`;
  return html`<g><text x="0" y="${y + 14}">${what}</text><text class="took" x="100%" y="${y + 14}" text-anchor="end">${captions.join(', ')}</text>${shape}</g>
`;
}

function listTicks(from_ms: number, span_ms: number): readonly { readonly at_ms: number; readonly label: string }[] {
  const interval_ms =
    1_000 *
    (TICK_INTERVALS_S.find((interval_s) => span_ms / 1_000 / interval_s <= MAX_TICKS) ??
      Math.ceil(span_ms / 1_000 / MAX_TICKS));
  const first_ms = Math.ceil(from_ms / interval_ms) * interval_ms;
  const count = Math.max(0, Math.floor((from_ms + span_ms - first_ms) / interval_ms) + 1);
  return Array.from({ length: count }, (_, index) => {
    const at_ms = first_ms + index * interval_ms;
    const iso = new Date(at_ms).toISOString();
    const label =
      interval_ms < 60_000 ? iso.slice(11, 19) : interval_ms < 43_200_000 ? iso.slice(11, 16) : iso.slice(5, 10);
    return { at_ms, label };
  });
}
