import { describe, expect, test } from 'vitest';
import {
  createFailedCheck,
  createPassedCheck,
  createUnmeasuredCheck,
  createWarningCheck,
  formatDrillStepChecks,
} from '../../../core/base/check-results.ts';
import { known } from '../../../core/base/observed.ts';
import { formatRefusal } from '../../../core/base/refusals.ts';
import { evaluateDrill, listAllDrillLeftovers } from '../../../core/flows/drill-checks.ts';
import { orientAppForMove } from '../../../core/plan/direction.ts';
import { planDrill } from '../../../core/plan/drill.ts';
import { parseCommand } from '../../../core/slack/commands.ts';
import { buildApplicationStatus } from '../../../core/status/application.ts';
import { formatStatusDetails } from '../../../core/status/status-message.ts';
import { scaleTest } from '../../../core/steps/scale-test/definition.ts';
import { formatResource } from '../../../core/wording/resources.ts';
import { notAdjusted } from '../acts.ts';
import { buildTestConfig, buildTopology, eventAt, foldEvents, getShop, listRequestEvents, timeAt } from '../fixture.ts';

const good = createPassedCheck('lag', '20 ms');

describe('the verdict of a drill', () => {
  test('a drill passes only when every check was measured and none failed', () => {
    expect(evaluateDrill([good, createWarningCheck('cluster', 'upgrading')])).toBe('passed');
    expect(evaluateDrill([good, createUnmeasuredCheck('tables', 'no answer')])).toBe('incomplete');
    expect(
      evaluateDrill([good, createUnmeasuredCheck('tables', 'no answer'), createFailedCheck('smoke', 'HTTP 500')]),
    ).toBe('failed');
    expect(evaluateDrill([])).toBe('incomplete');
  });

  test('a drill’s summary lists the worst result first', () => {
    expect(
      formatDrillStepChecks([
        good,
        createFailedCheck('smoke', 'HTTP 500'),
        createUnmeasuredCheck('tables', 'no answer'),
      ]),
    ).toBe('1 FAILED: smoke (HTTP 500). 1 NOT MEASURED: tables (no answer). 1 passed: lag (20 ms)');
  });
});

describe('/dr drill', () => {
  const read = (typed: string, applications = ['shop', 'blog']) => {
    const parsed = parseCommand(typed, applications);
    return parsed.ok ? parsed.value.command : parsed.failure.code;
  };
  test.each([
    ['drill shop', { application: 'shop', drill: 'rehearsal', reason: '' }],
    ['drill shop rehearsal live', { application: 'shop', drill: 'rehearsal', reason: 'rehearsal live' }],
    ['drill shop live game day', { application: 'shop', drill: 'live', reason: 'game day' }],
    ['drill shop weekly look', { application: 'shop', drill: 'rehearsal', reason: 'weekly look' }],
  ])('parses the command `%s`', (typed, words) => {
    expect(read(typed)).toEqual({ name: 'drill', ...words });
  });
  test('`/dr drill` needs an application name only if there are several', () => {
    expect(read('drill live', ['shop'])).toEqual({ name: 'drill', application: 'shop', drill: 'live', reason: '' });
    expect(read('drill', ['shop'])).toMatchObject({ application: 'shop', drill: 'rehearsal' });
    expect(read('drill live')).toBe('unknown-application');
  });
});

describe('the plan of a drill', () => {
  const app = getShop();

  test('a drill’s plan moves neither the database nor traffic', () => {
    const result = planDrill('shop', app, buildTopology('healthy'));
    if (!result.ok) throw new Error(result.failure.sentence);
    const { from, to, database, traffic, capacity } = result.value.plan;
    expect([from, to, database.method, traffic.strategy, capacity]).toEqual([
      app.standby,
      app.standby,
      'none',
      'none',
      [],
    ]);
    expect(orientAppForMove(app, result.value.plan)).toBe(app);
  });

  test('a drill is refused if the application runs in the standby', () => {
    const atStandby = buildTopology('healthy', { traffic: known({ answer: 'standby', addresses: [] }) });
    expect(planDrill('shop', app, atStandby)).toMatchObject({ ok: false, failure: { code: 'no-standby-to-rehearse' } });
  });

  test.each([
    ['standby', app.standby, /runs in us-west-2.*\/dr failback shop/],
    ['standby', undefined, /DNS sends the users of shop to us-west-2.*\/dr promote shop/],
    ['mixed', app.home, /DNS sends some users of shop to us-west-2.*\/dr promote shop/],
  ] as const)(
    'a refused drill advises a failback only after a promote: DNS answers %s, the intended region is %s',
    (answer, intendedRegion, text) => {
      const result = planDrill(
        'shop',
        app,
        buildTopology('healthy', { traffic: known({ answer, addresses: [] }), intendedRegion }),
      );
      expect(result.ok ? '' : formatRefusal(result.failure)).toMatch(text);
    },
  );
});

describe('a drill with latency records that point to the standby', () => {
  const drill = { smokeTests: [], tables: [], buckets: [], scaleOut_percent: 50 };
  const app = { ...getShop(), drill };
  const set = { name: app.traffic.record, type: 'A', target: 'x', setIdentifier: 'west', routing: 'latency us-west-2' };
  const shared = { traffic: known({ answer: 'mixed', addresses: [] } as const), recordSets: known([set]) };

  test('a drill does not scale up a standby that latency records send users to', () => {
    const result = planDrill('shop', app, buildTopology('healthy', shared));
    if (!result.ok) throw new Error(result.failure.sentence);
    expect(JSON.stringify(scaleTest.describe(result.value.plan, app))).toContain('could not remove it again');
  });

  test('a drill with latency records is refused if home is down or the application has moved', () => {
    expect(planDrill('shop', app, buildTopology('lost', shared)).ok).toBe(false);
    expect(planDrill('shop', app, buildTopology('healthy', { ...shared, intendedRegion: app.standby })).ok).toBe(false);
  });
});

describe('resources that a drill left behind', () => {
  const planned = planDrill('shop', getShop(), buildTopology('healthy'));
  if (!planned.ok) throw new Error(planned.failure.sentence);
  const made = eventAt(
    {
      type: 'step-acting',
      by: 'step:test-record',
      data: { step: 'test-record', act: { kind: 'create-test-record', name: 'x', target: 'the-standby' } },
    },
    20,
  );
  const over = eventAt({ type: 'operation-ended', by: 'ana', data: { outcome: 'aborted', why: 'a promote' } }, 30);
  const undone = (...left: readonly ReturnType<typeof notAdjusted>[]) =>
    eventAt({ type: 'operation-undone', by: 'muster:reconciler', data: { done: [], left } }, 40);
  const left = (...events: readonly ReturnType<typeof eventAt>[]) =>
    listAllDrillLeftovers([foldEvents([...listRequestEvents(planned.value.plan, planned.value.facts), ...events])]);

  test('lists a finished drill’s leftover resources until they are removed', () => {
    expect(left(made)).toEqual([]);
    expect(left(made, over)).toEqual([expect.stringContaining('the-standby')]);
    expect(left(made, over, undone(notAdjusted('test-record x')))).toEqual([
      expect.stringContaining(formatResource({ kind: 'test-record', name: 'x' })),
    ]);
    expect(left(made, over, undone(notAdjusted('test-record x')), undone())).toEqual([]);
    expect(left(over)).toEqual([]);
  });

  test('the application’s status lists a drill’s leftover resources', () => {
    const recent = [
      foldEvents([
        ...listRequestEvents(planned.value.plan, planned.value.facts),
        made,
        over,
        undone(notAdjusted('test-record x')),
      ]),
    ];
    const seen = { topology: buildTopology('healthy'), recentOperations: recent, now: timeAt(60) };
    expect(
      formatStatusDetails(buildApplicationStatus(getShop(), buildTestConfig(), { ...seen, verdictRecords: undefined })),
    ).toContain('*Left by a drill:* test record x');
  });
});
