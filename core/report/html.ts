import type { OperationReport } from './content.ts';
import { renderDocument, renderTable } from './document.ts';
import { renderGantt } from './gantt.ts';
import { EMPTY_MARKUP, html, type Markup } from './markup.ts';
import { qualifyReleasedFigures } from './released/qualify.ts';
import { buildReportSections, MODE_LABELS, type ReportSection, wasNeeded } from './sections.ts';
import { REPORT_CSS } from './style.ts';
import { renderTrendCharts } from './trend.ts';

export function renderReportHtml(report: OperationReport): string {
  const { id, nature, title } = report;
  const body = html`<body class="${nature.replace(' ', '-')}">
<header><p class="mark">${MODE_LABELS[nature]}</p><h1>${title}</h1></header>
<main>
${renderReportContent(report)}
</main>
</body>`;
  return renderDocument(`${MODE_LABELS[nature]}: ${id}`, REPORT_CSS, body);
}

/** Renders the cards and the sections. `idPrefix` keeps the sections' ids unique on a page with several reports. */
export function renderReportContent(content: OperationReport, idPrefix = ''): Markup {
  const report = qualifyReleasedFigures(content);
  const sections = buildReportSections(content).map((section) =>
    renderSection(section, renderChart(section, report), idPrefix),
  );
  return html`${renderCriteriaCards(report)}
${sections}`;
}

/** Renders the summary cards at the top of the report: each objective with its target and its result. */
const renderCriteriaCards = ({ criteria }: OperationReport): Markup =>
  criteria.length === 0
    ? EMPTY_MARKUP
    : html`<ul class="cards">${criteria.map(
        ({ name, measured, target, verdict, conclusion = verdict }) =>
          html`<li class="${conclusion.replace(' ', '-')}"><span>${name}</span><strong>${measured ?? 'not measured'}</strong><span>${conclusion}${target === null || target === 'yes' ? '' : ` (target: ${target})`}</span></li>`,
      )}</ul>`;

function renderChart({ id }: ReportSection, { timeline, past }: OperationReport): Markup {
  if (id === 'timeline') return renderGantt(timeline.filter(wasNeeded));
  return id === 'past' ? renderTrendCharts(past) : EMPTY_MARKUP;
}

const renderSection = ({ id, title, content }: ReportSection, chart: Markup, idPrefix: string): Markup =>
  html`<section id="${idPrefix}${id}"><h2>${title}</h2>
${chart}${renderContent(content)}</section>
`;

function renderContent(content: ReportSection['content']): Markup {
  switch (content.kind) {
    case 'facts':
      return html`<dl>${content.rows.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
    case 'list':
      return html`<ul>${content.items.map((item) => html`<li>${item}</li>`)}</ul>`;
    case 'instructions':
      return html`<ol>${content.steps.map(({ text, commands }) => html`<li>${text}<pre>${commands.join('\n')}</pre></li>`)}</ol>`;
    case 'table':
      return renderTable(content.columns, content.rows, getCellClass);
  }
}

const getCellClass = (cell: string): string =>
  CSS_CLASS_BY_CELL_TEXT.get(cell) ?? (/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/.test(cell) ? 'time' : '');

/** A map, because a cell may have a person's text, such as `constructor`. */
const CSS_CLASS_BY_CELL_TEXT: ReadonlyMap<string, string> = new Map(
  Object.entries({
    met: 'good',
    pass: 'good',
    done: 'good',
    approved: 'good',
    missed: 'bad',
    fail: 'bad',
    failed: 'bad',
    declined: 'bad',
    differs: 'warn',
    open: 'warn',
    warn: 'warn',
    unconfirmed: 'warn',
    skipped: 'warn',
    'not measured': 'warn',
    'not proven': 'warn',
  }),
);
