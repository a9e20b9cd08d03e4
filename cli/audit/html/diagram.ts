import { SIDES, type Side } from '../../../core/base/side.ts';
import { formatCount } from '../../../core/base/units.ts';
import { EMPTY_MARKUP, html, type Markup } from '../../../core/report/markup.ts';
import type { ApplicationAudit, Finding, Part } from '../result.ts';

export const FINDING_WORDS: Readonly<Record<Finding['verdict'], string>> = {
  fail: 'Fails',
  unknown: 'Unknown',
  warn: 'Warning',
};

const PART_TITLES: Readonly<Record<Part['kind'], string>> = {
  traffic: 'Load balancer',
  service: 'Service',
  worker: 'Worker',
  database: 'Database',
  store: 'Data store',
  cache: 'Cache',
};

/** Further parts of a kind are drawn only if they have a finding. Every entrance is drawn. */
const MAX_PARTS_OF_KIND = 3;

/** Draws the users and both regions. It uses HTML boxes, because SVG does not wrap long names. */
export function renderDiagram(app: ApplicationAudit): Markup {
  if (app.parts.length === 0) return EMPTY_MARKUP;
  const parts = app.parts.filter(
    (part) =>
      part.kind === 'traffic' ||
      app.parts.filter(({ kind }) => kind === part.kind).indexOf(part) < MAX_PARTS_OF_KIND ||
      app.findings.some((finding) => finding.part === part.id),
  );
  const hiddenCount = app.parts.length - parts.length;
  const entrances = parts.filter(({ kind }) => kind === 'traffic');
  const names = app.names.join(', ') || (entrances[0]?.name ?? '');
  const users = renderBox(
    app,
    'Users',
    names,
    ({ part, side }) => side === null && entrances.some(({ id }) => id === part),
  );
  return html`<figure class="diagram" aria-label="The two regions of ${app.name}"><div class="users">${users}</div>
<div class="regions">${SIDES.map((side) => renderRegion(app, parts, side))}</div>
${hiddenCount === 0 ? '' : html`<p class="legend">Not drawn: ${formatCount(hiddenCount, 'part')} without a finding.</p>`}</figure>`;
}

function renderRegion(app: ApplicationAudit, parts: readonly Part[], side: Side): Markup {
  const marks = renderMarks(app, (finding) => finding.part === null && finding.side === side);
  return html`<div class="region ${side}" style="grid-row: span ${parts.length + 1}"><p><b>${app[side]}</b> ${side} ${marks}</p>${parts.map((part) => renderPart(app, part, side))}</div>`;
}

function renderPart(app: ApplicationAudit, part: Part, side: Side): Markup {
  const { state, name } = part[side];
  const label = { named: shortenName(name ?? part.name), absent: 'none', 'not-seen': 'not seen' }[state];
  // A finding without a region is marked in both regions. For the traffic part, it is marked on the Users box.
  const concerns = (finding: Finding): boolean =>
    finding.part === part.id && (finding.side === side || (finding.side === null && part.kind !== 'traffic'));
  const isReplica = part.kind === 'database' && side === 'standby' && app.lag_s !== null;
  const title =
    part.kind === 'traffic' && name !== null && !name.includes('.elb.') ? 'Endpoint' : PART_TITLES[part.kind];
  return renderBox(app, title, label, concerns, isReplica ? 'replica' : state);
}

/** Returns the first label of a load balancer's host name, and any other name whole. */
const shortenName = (name: string): string =>
  /^(?:dualstack\.)?([^.]+)\.(?:[\w-]+\.)?elb\.(?:[\w-]+\.)?amazonaws\.com\.?$/.exec(name)?.[1] ?? name;

type FindingFilter = (finding: Finding) => boolean;

const renderBox = (
  app: ApplicationAudit,
  title: string,
  name: string,
  concerns: FindingFilter,
  cssClass = '',
): Markup =>
  html`<div class="box ${cssClass} ${app.findings.find(concerns)?.verdict ?? ''}"><small>${title}</small><span>${name}</span>${renderMarks(app, concerns)}</div>`;

/** Returns a label for each verdict, with the numbers that its findings have in the list. */
const renderMarks = ({ findings }: ApplicationAudit, concerns: FindingFilter): readonly Markup[] =>
  Object.entries(FINDING_WORDS).flatMap(([verdict, word]) => {
    const numbers = findings.flatMap((finding, index) =>
      finding.verdict === verdict && concerns(finding) ? `#${index + 1}` : [],
    );
    return numbers.length === 0 ? [] : html`<b class="tag ${verdict}">${numbers.join(' ')} ${word}</b>`;
  });
