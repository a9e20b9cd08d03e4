import { groupBy } from '../../../core/base/group-by.ts';
import { formatCount } from '../../../core/base/units.ts';
import { renderDocument, renderTable } from '../../../core/report/document.ts';
import { EMPTY_MARKUP, html, type Markup } from '../../../core/report/markup.ts';
import type { ApplicationAudit, Audit, Finding } from '../result.ts';
import { formatDowntime, formatHeadline, formatLag, VERDICT_WORDS, WORST_FIRST } from '../text.ts';
import { FINDING_WORDS, renderDiagram } from './diagram.ts';
import { AUDIT_CSS } from './style.ts';

const VERDICT_MEANINGS: Readonly<Record<Audit['verdict'], string>> = {
  'not-ready': 'A check fails. Its fix is below.',
  unknown: 'No check fails, but a part was not seen.',
  ready: 'No check fails. Only a move proves it.',
};
/** The summary truncates findings to this length. The application's section shows the full text. */
const MAX_SUMMARY_LENGTH = 150;
/** Matches an ARN or an image's address. The summary keeps only its region and its name. */
const RESOURCE_PATTERN =
  /(?:arn:[\w-]+:[\w-]+:|\d{12}\.dkr\.ecr\.)([\w-]+)(?::\d{12}:[\w-]+[/:]|\.amazonaws\.com\/)(\S*\w)(?: in \1)?/g;

/** Returns a self-contained HTML document: the verdicts, and then each application with its diagram and findings. */
export function renderAuditPage(audit: Audit, isDemo = false): string {
  const apps = WORST_FIRST.flatMap((verdict) => audit.applications.filter((app) => app.verdict === verdict));
  const account = `${isDemo ? 'Simulated account' : 'Account'} ${audit.account}`;
  const readCount = Object.values(audit.calls).reduce((sum, count) => sum + count, 0);
  const body = html`<body>
<header><p class="mark">DISASTER RECOVERY AUDIT${isDemo ? ' · DEMO' : ''}</p><h1>${formatHeadline(audit)}</h1>
<p>${account} · ${audit.at.slice(0, 16).replace('T', ' ')} UTC · ${formatCount(readCount, 'read')}. Nothing was changed.</p></header>
<main>
${apps.length === 0 ? '' : renderVerdicts(apps, audit.notChecked.length)}${apps.map(renderApplication)}
${audit.notChecked.length === 0 ? '' : html`<section id="not-checked"><h2>Not checked in this account</h2>${renderList(audit.notChecked)}</section>`}
</main>
</body>`;
  return renderDocument(`Disaster recovery audit: ${account}`, AUDIT_CSS, body);
}

const renderVerdict = (verdict: Audit['verdict']): Markup =>
  html`<b class="tag ${verdict}">${VERDICT_WORDS[verdict]}</b>`;

/** Links to an application's section. The anchor is a number, so that no untrusted name ends up in a URL. */
const renderLink = ({ name }: ApplicationAudit, index: number): Markup =>
  html`<a href="#application-${index + 1}">${name}</a>`;

function renderVerdicts(apps: readonly ApplicationAudit[], notCheckedCount: number): Markup {
  const cards = WORST_FIRST.map((verdict) => {
    const count = apps.filter((app) => app.verdict === verdict).length;
    return html`<li class="${count === 0 ? '' : verdict}"><strong>${count} ${VERDICT_WORDS[verdict].toLowerCase()}</strong><span>${VERDICT_MEANINGS[verdict]}</span></li>`;
  });
  const rows = apps.map((app, index) => [
    renderLink(app, index),
    renderVerdict(app.verdict),
    formatLag(app),
    formatDowntime(app),
    summarizeFindings(app),
  ]);
  return html`<ul class="cards">${cards}</ul>${renderSharedFindings(apps)}
<section id="verdicts"><h2>Verdicts</h2>${renderTable(['Application', 'Verdict', 'Lag (RPO)', 'Downtime (RTO)', 'Worst finding'], rows)}
<p class="legend">Lag is how far the standby’s database was behind: a failover would have lost these writes. Downtime leaves out the time that people need to notice and decide.
${notCheckedCount === 0 ? '' : html`<a href="#not-checked">${formatCount(notCheckedCount, 'note')} on what was not checked in this account.</a>`}</p></section>`;
}

function summarizeFindings({ findings: [worst, ...others] }: ApplicationAudit): string {
  if (worst === undefined) return 'no finding';
  const what = worst.what.replace(RESOURCE_PATTERN, '$2 in $1');
  const text = what.length > MAX_SUMMARY_LENGTH ? `${what.slice(0, MAX_SUMMARY_LENGTH).replace(/\s\S*$/, '')} …` : what;
  return `${worst.verdict === 'warn' ? 'Warning: ' : ''}${text}${others.length === 0 ? '' : ` (and ${others.length} more)`}`;
}

/** Lists the checks that fail or are unknown in three or more applications, which often points to a single cause. */
function renderSharedFindings(apps: readonly ApplicationAudit[]): Markup {
  const found = apps.flatMap((app, index) => {
    const link = html`${renderLink(app, index)} `;
    return app.findings.map((finding) => ({ ...finding, link }));
  });
  const rows = (['fail', 'unknown'] as const).flatMap((verdict) =>
    [
      ...groupBy(
        found.filter((finding) => finding.verdict === verdict),
        ({ check }) => check,
      ),
    ]
      .map(([check, findings]) => ({ check, links: [...new Set(findings.map(({ link }) => link))] }))
      .filter(({ links }) => links.length > 2)
      .toSorted((a, b) => b.links.length - a.links.length)
      .map(({ check, links }) => [
        check,
        html`<b class="tag ${verdict}">${FINDING_WORDS[verdict]} in ${links.length}</b>`,
        html`<span>${links}</span>`,
      ]),
  );
  return rows.length === 0
    ? EMPTY_MARKUP
    : html`<section id="shared"><h2>Checks that affect several applications</h2>${renderTable(['Check', 'Result', 'Applications'], rows)}</section>`;
}

const renderApplication = (app: ApplicationAudit, index: number): Markup =>
  html`<section class="application" id="application-${index + 1}">
<div class="title"><h2><bdi>${app.name}</bdi> ${renderVerdict(app.verdict)}</h2><a href="#verdicts">All verdicts</a></div>
<div class="columns">${renderDiagram(app)}<div class="findings">
${app.findings.length === 0 ? html`<p class="finding">No finding.</p>` : app.findings.map(renderFinding)}
</div><div class="more">${renderPromote(app)}${renderDetails('Assumed', app.assumed)}${renderDetails('Not checked', app.notChecked)}${renderDetails('Checks that pass', app.passed, html`<p>${app.passed.join(', ')}</p>`)}
</div></div></section>
`;

const renderFinding = ({ verdict, check, what, fix }: Finding, index: number): Markup =>
  html`<div class="finding ${verdict}"><h3><b class="tag ${verdict}">#${index + 1} ${FINDING_WORDS[verdict]}</b> ${check}</h3><p>${renderText(what)}</p>${fix === '' ? '' : html`<p class="fix"><b>Fix:</b> ${renderText(fix)}</p>`}</div>`;

/** Wraps commands in `<code>`: text between backticks, and an `aws` command that ends a line. */
const renderText = (text: string): readonly Markup[] =>
  text
    .split(/(`[^`]+`|(?<=^|: )aws [a-z].*)/m)
    .map((piece, index) => (index % 2 === 0 ? html`${piece}` : html`<code>${piece.replace(/^`(.*)`$/s, '$1')}</code>`));

function renderPromote({ promote, standby }: ApplicationAudit): Markup {
  if (promote === null) return EMPTY_MARKUP;
  const steps = promote.steps.map(
    ({ title, region, calls }) =>
      html`<li>${title} <small>${region}</small>${calls.map((call) => html`<code class="call">${call}</code>`)}</li>`,
  );
  return renderDetails(
    promote.isByHand
      ? `Steps of a move by hand to ${standby}, before you change DNS`
      : `Steps of a promote to ${standby}`,
    promote.steps.map(({ title }) => title),
    html`<p>${promote.methodTitle}</p><ol>${steps}</ol>`,
  );
}

const renderList = (items: readonly string[]): Markup =>
  html`<ul>${items.map((item) => html`<li>${renderText(item)}</li>`)}</ul>`;

const renderDetails = (title: string, items: readonly string[], content: Markup = renderList(items)): Markup =>
  items.length === 0 ? EMPTY_MARKUP : html`<details><summary>${title} (${items.length})</summary>${content}</details>`;
