import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { toCanonicalJson } from '../../../core/base/canonical.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { formatDuration } from '../../../core/base/units.ts';
import { EVENT_VERSION } from '../../../core/events/events.ts';
import { toStoredApp } from '../../../core/plan/terms.ts';
import type { OperationReport } from '../../../core/report/content.ts';
import type { PastRunMetrics } from '../../../core/report/criteria.ts';
import { renderReportHtml } from '../../../core/report/html.ts';
import { renderReportMarkdown } from '../../../core/report/markdown.ts';
import { buildReport } from '../../../core/report/report.ts';
import { buildReportSections } from '../../../core/report/sections.ts';
import { formatReportSummary } from '../../../core/report/summary-message.ts';
import {
  endedPromote,
  OPERATION_ID,
  type OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
  withoutWriteUrl,
} from '../messages-world.ts';

const digest = (text: string): string => createHash('sha256').update(text).digest('hex');

function reported(
  streams: OperationStreams,
  more: { app?: ApplicationConfig; past?: readonly PastRunMetrics[]; what?: string; v?: number } = {},
): OperationReport {
  const { past = [], what, v = EVENT_VERSION } = more;
  const findings =
    what === undefined
      ? []
      : [
          {
            id: 'f1',
            operation: OPERATION_ID,
            what,
            openedAt: streams.now,
            owner: 'bo',
            due: '2026-12-24',
            closed: null,
          },
        ];
  const history = {
    events: streams.events().map((event) => ({ ...event, v })),
    votes: streams.votes(),
    headMac: 'MAC-OF-THE-HEAD',
  };
  const operation = streams.operation();
  const { terms } = operation.request;
  const app = more.app ?? terms.app;
  return buildReport(
    { ...operation, request: { ...operation.request, terms: { ...terms, ...(app && { app: toStoredApp(app) }) } } },
    history,
    TEAM_CONFIG,
    { findings, pastRuns: past },
    digest,
  );
}

const withTargets = (rto_minutes: number, rpo_s: number): ApplicationConfig => {
  const shop = TEAM_CONFIG.applications['shop'];
  if (shop === undefined) throw new Error('no shop');
  return { ...shop, targets: { rto_minutes, rpo_s } };
};

const run = (day: string, recovery_s: number | null): PastRunMetrics => ({
  id: `promote-shop-${day}`,
  at: `${day}T10:00:00.000Z`,
  nature: 'live drill',
  recovery_s,
  loss_s: 0,
  ...(recovery_s !== null && {
    recovery: {
      says: `about ${formatDuration(recovery_s)}`,
      bound: 'seen',
      conclusion: recovery_s > 300 ? 'missed' : 'met',
    },
  }),
  recoveryTarget_s: 300,
  lossTarget_s: 30,
});

/** Section -> its words. */
const wordsOf = (report: OperationReport): Readonly<Record<string, string>> =>
  Object.fromEntries(buildReportSections(report).map(({ id, content }) => [id, JSON.stringify(content)]));

describe('the report of an operation', () => {
  test('the report contains every section that an auditor needs', () => {
    const streams = endedPromote({}, { rto_s: 372, rpo_s: 8, rpoHow: 'the last lag and its age' });
    const words = wordsOf(reported(streams, { app: withTargets(5, 30), what: 'The alarm came late' }));
    const asks: readonly (readonly [string, string])[] = [
      ['summary', OPERATION_ID],
      ['summary', 'REAL'],
      ['summary', 'home is dark'],
      ['criteria', '"at most 5 min","at least 6 min 12 s","missed"'],
      ['criteria', '"at most 30 s","at most 8 s","met","the last lag and its age"'],
      ['scope', 'us-east-1 to us-west-2'],
      ['plan', streams.operation().planHash],
      ['plan', 'Version of Muster'],
      ['participants', '"Ana Souza","requester, approver"'],
      ['approvals', '"approved","Ana Souza, Bo Larsen","2026-11-20 23:15:28 UTC"'],
      ['votes', '"Bo Larsen","approve","yes"'],
      ['timeline', '"2026-11-20 23:15:33","Promote the database (us-west-2)","3 min 20 s","done"'],
      ['timeline', 'Point of no return'],
      ['checks', '3 health checks in a row'],
      ['drift', '"min 1, desired 1","min 4, desired 6"'],
      ['deviations', 'Fence the old region: unconfirmed'],
      ['failback', 'shop left its home region at 2026-11-20 23:20:33 UTC'],
      ['findings', '"The alarm came late","Bo Larsen","2026-12-24","open"'],
      ['sign-off', 'not signed'],
      ['record', 'MAC-OF-THE-HEAD'],
    ];
    for (const [section, said] of asks) expect(words[section], section).toContain(said);
  });

  test('the report shows "not measured" instead of zero for a missing measurement', () => {
    const failed = runningPromote()
      .pass(600)
      .op('operation-ended', { outcome: 'failed', why: 'no one decided in time' });
    const report = reported(failed, { app: withTargets(5, 30) });
    expect(report.criteria.map(({ measured, verdict }) => [measured, verdict])).toEqual([
      [null, 'not measured'],
      [null, 'not measured'],
      [null, 'not measured'],
    ]);
    expect(wordsOf(report)['drift']).toContain('not measured');
    expect(wordsOf(report)['checks']).toContain('not measured');
    expect(wordsOf(report)['timeline']).toContain('"Promote the database (us-west-2)","not finished","not finished"');
  });

  test('a report can be built while the operation is still running', () => {
    expect(wordsOf(reported(requestedPromote()))['summary']).toContain('it has not ended');
  });

  test('the same ledger always produces the same report and hash', () => {
    const first = reported(endedPromote());
    expect(reported(endedPromote())).toEqual(first);
    expect(first.contentHash).toMatch(/^[a-f0-9]{64}$/);
    expect(reported(endedPromote({}, { rto_s: 373 })).contentHash).not.toBe(first.contentHash);
  });

  test('the report’s timeline is in chronological order', () => {
    const times = reported(endedPromote()).timeline.map(({ at }) => at);
    expect(times.length).toBeGreaterThan(7);
    expect(times).toEqual(times.toSorted());
  });
});

describe('upper and lower bounds in reports', () => {
  const phases = {
    since: '2026-11-20T23:14:00.000Z',
    until: '2026-11-20T23:20:12.000Z',
    deciding_s: 30,
    approval_s: 30,
    muster_s: 300,
  };
  const ended = (lag_s: number) =>
    endedPromote(
      {},
      {
        rpo_s: 53.2,
        lag: { lag_s, at: phases.since },
        outage: { ...phases, noticing_s: 45, bound: 'seen', least_s: 350, most_s: 460 },
      },
    );

  test.each([
    [8, 60, 0.1, 'met'],
    [7, 5, 0.1, 'not proven'],
    [5, 5, 20, 'missed'],
  ])(
    'an RTO of %i min and an RPO of %i s, with %f s of lag, are reported as %s',
    (rto_minutes, rpo_s, lag_s, conclusion) => {
      const report = reported(ended(lag_s), { app: withTargets(rto_minutes, rpo_s) });
      for (const figure of ['5 to 8 min', 'at most 54 s']) {
        expect(renderReportHtml(report)).toContain(`<strong>${figure}</strong><span>${conclusion} `);
        expect(renderReportMarkdown(report)).toContain(`| ${figure} | ${conclusion} |`);
      }
      expect(formatReportSummary(report, ended(lag_s).operation(), undefined)).toContain(
        `(RTO): ${conclusion}. Data loss (RPO): ${conclusion}.`,
      );
      expect(report.criteria.map(({ verdict }) => verdict)).not.toContain('not proven');
    },
  );

  test('a version 4 report is rendered with bounds without changing its content or hash', () => {
    const report = reported(endedPromote({}, { rpo_s: 53.2 }), {
      v: 4,
      app: withTargets(10, 5),
      past: [{ ...run('2026-11-20', 372), id: OPERATION_ID, loss_s: 53.2 }],
    });
    const { contentHash, ...content } = report;
    expect(contentHash).toBe(digest(toCanonicalJson(content)));
    expect(JSON.stringify(content)).not.toContain('conclusion');
    expect(content.criteria[1]).toMatchObject({ measured: '53 s', verdict: 'missed' });
    expect(renderReportMarkdown(report)).toContain('| at least 6 min 12 s | not proven |');
    expect(renderReportHtml(report)).toContain('<strong>at most 54 s</strong><span>not proven');
  });

  test.each([
    ['at-most', 0, 460, /at most 7 min 40 s\.\nThat is an upper bound.*\n\*Writes lost/],
    ['seen', 0, 40, /at most 40 s\.\nThat is an upper bound.*\n\*Writes lost/],
    ['at-least', 350, null, /at least 5 min 50 s\.\n\*Observed downtime by cause/],
    ['seen', 350, 460, /5 to 8 min\.\n\*Downtime by cause/],
  ] as const)('the summary splits only observed downtime (%s, %s to %s s)', (bound, least_s, most_s, expected) => {
    const streams = endedPromote({}, { outage: { ...phases, bound, least_s, most_s } });
    expect(formatReportSummary(reported(streams), streams.operation(), undefined)).toMatch(expected);
    expect(renderReportMarkdown(reported(streams)).includes('People ')).toBe(least_s > 0);
  });

  test('detection time is not counted as people’s response time', () => {
    expect(formatReportSummary(reported(ended(0)), ended(0).operation(), undefined)).toContain(
      'Noticing 45 s, People 1 min,',
    );
  });
});

test('the Markdown report leaves times and ARNs unescaped and omits unneeded steps', () => {
  const streams = runningPromote().done('promote-caches', 'there is no cache', 'not-needed');
  const markdown = renderReportMarkdown(reported(streams, { what: '03:04:50 arn:aws:iam::1:role/x :fire:' }));
  expect(markdown).toContain('03:04:50 arn:aws:iam::1:role/x \\:fire:');
  expect(markdown).not.toContain('not needed');
});

describe('user input in reports', () => {
  const hostile = [
    '<script>alert(1)</script>',
    '"><img src=x onerror=alert(1)>',
    "' onload='x",
    '</td></table><h1>',
    '&lt;b&gt;',
    '| a | b |',
    '# big\n\n- list',
    '[x](https://evil.example)',
    '<!channel> <@U0ANA>',
  ];

  /** The same operation, with these words wherever people or AWS write any. */
  const saying = (words: string): OperationReport => {
    const streams = requestedPromote().vote('bo', 'approve', { reason: words });
    streams.op('approval-decided', { round: 1, decision: 'approved', by: ['ana', 'bo'], votes: { seq: 0, mac: '' } });
    streams.start('verify').pass(5).done('verify', words, 'unconfirmed');
    streams.op('operation-ended', { outcome: 'failed', why: words });
    return { ...reported(streams, { what: words }), scenario: { reason: words, home: 'lost' } };
  };
  const tags = (html: string): readonly string[] => html.match(/<\/?[a-z!][^\s>]*/gi) ?? [];

  test.each(hostile)('the HTML report escapes the user input %j', (words) => {
    const page = renderReportHtml(saying(words));
    expect(tags(page)).toEqual(tags(renderReportHtml(saying('harmless'))));
    expect(page).not.toMatch(/<[^>]*\son(error|load)=/);
  });

  test.each(hostile)('the Markdown report escapes the user input %j', (words) => {
    const shape = (markdown: string): readonly string[] =>
      markdown.split('\n').map((line) => `${/^[- |]*#/.test(line)} ${line.replace(/\\./g, '').replace(/[^|]/g, '')}`);
    expect(shape(renderReportMarkdown(saying(words)))).toEqual(shape(renderReportMarkdown(saying('harmless'))));
    expect(renderReportMarkdown(saying(words))).not.toMatch(/(?<!\\)\]\(/);
  });

  test('reports strip control characters from user input', () => {
    const report = saying('red\u001b[31m \u009b2J \u0007');
    for (const text of [renderReportMarkdown(report), renderReportHtml(report)])
      expect(text).not.toMatch(/[^\P{Cc}\n]/u);
  });

  test.each(hostile)('the user input %j cannot mention anyone in a report’s Slack summary', (words) => {
    expect(formatReportSummary(saying(words), requestedPromote().operation(), undefined)).not.toMatch(
      /<(?!!date\^)[!@#a-z]/i,
    );
  });
});

describe('the HTML report', () => {
  const past = [run('2026-05-01', 460), run('2026-08-01', null), run('2026-11-20', 284)];
  const page = renderReportHtml(reported(endedPromote(), { past }));

  test('the HTML report loads no external resources', () => {
    expect(page).toContain('default-src &#39;none&#39;');
    expect(page).not.toMatch(/<script|<link|<img|url\(|@import|https?:\/\//);
  });

  test('the HTML report has a text description of each chart', () => {
    expect(page).toContain(
      '2026-05-01 LIVE DRILL about 7 min 40 s of 5 min; 2026-08-01 LIVE DRILL not measured of 5 min',
    );
    expect(page).toContain('▲ ~7:40');
    expect(page).toContain('n/m');
    expect(page).toMatch(/<text x="0"[^>]*>Promote the database<\/text><text class="took"[^>]*>3 min 20 s<\/text>/);
  });

  test('chart bars stay within bounds for very short and very long operations', () => {
    for (const wait_s of [1, 90, 86_400]) {
      const drawn = renderReportHtml(reported(requestedPromote().pass(wait_s).approve()));
      const places = [...drawn.matchAll(/<rect class="bar[^>]* x="([\d.]+)%"[^>]* width="([\d.]+)%"/g)];
      expect(places.length).toBeGreaterThan(0);
      for (const [, x, width] of places) expect(Number(x) + Number(width)).toBeLessThanOrEqual(101);
      expect(drawn).not.toMatch(/NaN|Infinity|undefined/);
    }
  });
});

test('without a test write, the report claims only the health check, and keeps its hash', () => {
  const streams = endedPromote();
  const history = { events: streams.events(), votes: [], headMac: 'mac' };
  const [tried, untried] = [streams.operation(), withoutWriteUrl(streams.operation())].map((operation) =>
    buildReport(operation, history, TEAM_CONFIG, { findings: [], pastRuns: [] }, digest),
  );

  expect(tried?.criteria.at(-1)).toMatchObject({ name: 'Served and verified from outside', verdict: 'met' });
  expect(untried?.criteria.at(-1)).toMatchObject({ name: 'Passes its health check from outside', verdict: 'met' });
  expect(untried?.contentHash).toBe(tried?.contentHash);
});
