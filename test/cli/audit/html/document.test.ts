import { expect, test } from 'vitest';
import { renderDiagram } from '../../../../cli/audit/html/diagram.ts';
import { renderAuditPage } from '../../../../cli/audit/html/document.ts';
import { locateProblem } from '../../../../cli/audit/parts.ts';
import { buildApplicationAudit, buildAudit, buildPart } from '../../audit-results.ts';

const ready = buildApplicationAudit('shop', 'ready');
const unknown = buildApplicationAudit('wiki', 'unknown');
const broken = buildApplicationAudit('blog', 'not-ready');
const toText = (markup: string): string => markup.replace(/(\s*<[^>]+>\s*)+/g, ' ').trim();

test.each([
  ['1 of 1 application is ready for the loss of us-east-2', buildAudit('ready', [ready])],
  ['1 of 2 applications is not ready for the loss of us-east-2', buildAudit('not-ready', [ready, broken])],
  ['1 of 2 applications is not known to be ready for the loss of us-east-2', buildAudit('unknown', [ready, unknown])],
  ['The audit is incomplete: it may have missed an application', buildAudit('unknown', [ready])],
  ['No application was found', buildAudit('unknown', [])],
])('the audit’s HTML report has the headline "%s"', (headline, audit) => {
  expect(renderAuditPage(audit)).toContain(`<h1>${headline}</h1>`);
});

test('the audit’s HTML report lists the least ready application first', () => {
  const audit = buildAudit('not-ready', [ready, unknown, broken]);
  expect(renderAuditPage(audit).match(/(?<=<h2><bdi>)\w+/g)).toEqual(['blog', 'wiki', 'shop']);
  expect(renderAuditPage(audit)).not.toContain('Simulated');
  expect(renderAuditPage(audit, true)).toContain('Simulated account');
});

test('the audit diagram marks a broken resource that follows many healthy ones', () => {
  const parts = ['a', 'b', 'c', 'd', 'blog'].map((name) => buildPart('service', name));
  const text = toText(renderDiagram({ ...broken, parts }).markup);
  expect(text).toContain(
    'c-west Service blog-west #1 Fails #2 Unknown #3 Warning Not drawn: 1 part without a finding.',
  );
  expect(text.match(/#\d/g)).toHaveLength(3);
});

test('the audit diagram distinguishes a missing standby from one that could not be read', () => {
  const draw = (state: 'absent' | 'not-seen'): string =>
    renderDiagram({
      ...ready,
      lag_s: null,
      parts: [{ ...buildPart('database', 'db'), standby: { state, name: null } }],
    }).markup;
  expect(toText(draw('absent'))).toMatch(/standby Database none$/);
  expect(toText(draw('not-seen'))).toMatch(/standby Database not seen$/);
  expect(draw('not-seen')).not.toContain('replica');
  expect(renderDiagram(ready).markup).toContain('replica');
});

test('the audit’s HTML report groups the applications that fail the same check', () => {
  const twice = { ...broken, findings: [...broken.findings, ...broken.findings] };
  const apps = ['a', 'b', 'c'].map((name) => ({ ...twice, name }));
  expect(toText(renderAuditPage(buildAudit('not-ready', apps)))).toContain('images Fails in 3 a b c');
});

test.each([
  [
    'images',
    'the image 111122223333.dkr.ecr.us-west-2.amazonaws.com/blog:1 is gone',
    'service',
    'the image blog:1 in us-west-2 is gone',
  ],
  [
    'certificates',
    'arn:aws:acm:us-west-2:111122223333:certificate/c1 is EXPIRED',
    'traffic',
    'c1 in us-west-2 is EXPIRED',
  ],
  ['security-groups', 'blog in us-west-2 is open', 'database', 'blog in us-west-2 is open'],
] as const)(
  'the audit attributes a finding of the `%s` check to the affected standby resource',
  (check, what, kind, summary) => {
    const place = check === 'security-groups' && { partKind: kind };
    const finding = locateProblem(
      { check, ...place, side: 'standby', verdict: 'fail', what, fix: 'aws help' },
      broken.parts,
      broken,
    );
    expect(finding).toMatchObject({ part: `${kind} blog`, side: 'standby' });
    const page = renderAuditPage(buildAudit('not-ready', [{ ...broken, findings: [finding] }]));
    for (const markup of [`>${summary}</td>`, `<p>${what}</p>`, '<code>aws help</code>'])
      expect(page).toContain(markup);
  },
);
