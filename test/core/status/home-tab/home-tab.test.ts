import { expect, test } from 'vitest';
import { listIdentities } from '../../../../core/base/people.ts';
import { EMPTY_READINESS, type Readiness } from '../../../../core/events/readiness.ts';
import { createNextPlacementRecord } from '../../../../core/evidence/placement-history.ts';
import { listFailbackEntries } from '../../../../core/groups/failback-list.ts';
import { MUSTER_IDENTITY } from '../../../../core/operation/armed.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { NO_FINDINGS } from '../../../../core/plan/assessment/watch-findings.ts';
import type { Placement } from '../../../../core/plan/placement/placement.ts';
import { toStoredApp } from '../../../../core/plan/terms.ts';
import { REFRESH_HOME_ACTION, renderHomeView } from '../../../../core/status/home-tab/home-view.ts';
import { buildOverview } from '../../../../core/status/home-tab/overview.ts';
import type { Button } from '../../../../core/wording/block-kit.ts';
import { replaceSlackDatesWithUtc } from '../../../../core/wording/text.ts';
import { complaintsOfView } from '../../../../simulator/slack/blocks.ts';
import { getShop, timeAt } from '../../fixture.ts';
import { endedPromote, requestedPromote, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../../placements.ts';

const AWAY: PlacementScene = { writer: STANDBY, dns: [STANDBY] };

function overviewOf(
  name: string,
  scene: PlacementScene,
  operations: readonly Operation[] = [],
  now = timeAt(30),
  bothRegions?: Partial<Placement>,
  readiness: Readiness = { ...EMPTY_READINESS, passed: ['ttl'] },
  findings = NO_FINDINGS,
  at?: string,
) {
  const app = TEAM_CONFIG.applications['shop'];
  if (app === undefined) throw new Error('no shop');
  const records = {
    drillEvents: [],
    operations,
    readiness,
    readinessCheckedAt: undefined,
    findings,
  };
  const placement = createNextPlacementRecord(undefined, {
    ...buildPlacement(scene),
    ...bothRegions,
    ...(at && { at }),
  });
  return buildOverview(
    name,
    bothRegions === undefined ? app : { ...app, serves: 'both' },
    TEAM_CONFIG,
    { operations, messageUrl: undefined, lockEvents: [], records: { ...records, watched: placement } },
    now,
  );
}

/** Returns the text and the button of each row. */
const listRows = (...overviews: Parameters<typeof renderHomeView>[0]) =>
  render(overviews, 'ana').blocks.flatMap((block) =>
    block.type === 'section' ? { text: block.text.text, button: block.accessory as Button } : [],
  );
const render = (overviews: Parameters<typeof renderHomeView>[0], person: string, now = timeAt(30)) => {
  const reader = listIdentities(TEAM_CONFIG).find(({ id }) => id === person);
  if (reader === undefined) throw new Error(`no ${person}`);
  return renderHomeView(overviews, reader, TEAM_CONFIG, now);
};

test('the Home tab sorts applications by urgency and gives each one action button', () => {
  const rows = listRows(
    overviewOf('quiet', {}),
    overviewOf('back', AWAY, [endedPromote().operation()]),
    overviewOf('away', { ...AWAY, home: 'lost' }, [endedPromote().operation()]),
    { application: 'shop', why: 'DynamoDB gave no answer' },
  );
  expect(rows.map(({ button }) => [JSON.parse(button.value).application, button.text.text])).toEqual([
    ['away', 'Details'],
    ['back', 'Open failback of back ...'],
    ['shop', 'Details'],
    ['quiet', 'Open drill of quiet ...'],
  ]);
  expect(rows[2]?.text).toContain('could not read its records:* DynamoDB gave no answer');
});

test('the Home tab names the time of its oldest record', () => {
  const recent = overviewOf('blog', {});
  const old = {
    ...recent,
    application: 'shop',
    users: recent.users && { ...recent.users, at: '2026-11-20T22:58:00Z' },
  };
  expect(replaceSlackDatesWithUtc(JSON.stringify(render([recent, old], 'bo')))).toContain('the oldest of 22:58 UTC');
});

test('the Home tab offers no failback while it is unclear which database has the newest data', () => {
  const finding = {
    checks: ['global-cluster'],
    verdict: 'fail',
    id: 'disputed',
    what: '',
    fix: '',
    since: timeAt(0),
  } as const;
  const readiness = { ...EMPTY_READINESS, findings: [finding] };
  const overview = overviewOf('shop', AWAY, [endedPromote().operation()], timeAt(30), undefined, readiness);
  const [row] = listRows(overview);
  expect([row?.button.text.text, row?.text]).toEqual(['Details', expect.stringContaining('Delete nothing')]);
  expect(row?.text).not.toContain('plan the failback');
  expect(listFailbackEntries([{ application: 'shop', wave: 1 }], [overview])[0]?.says).toContain('Delete nothing');
});

test.each<[string, PlacementScene, readonly Operation[]]>([
  ['the writer in the standby is down', { ...AWAY, standby: 'database-down' }, [endedPromote().operation()]],
  ['the standby of a lost home is down', { home: 'lost', standby: 'database-down' }, []],
  ['people have separated the databases', { ...AWAY, standby: 'failing', hasNoFollower: true }, []],
])('the Home tab offers no move if %s', (_, scene, operations) => {
  const [row] = listRows(overviewOf('shop', scene, operations));
  expect(row?.button.text.text).toBe('Details');
  expect(row?.text).not.toContain('plan the failback');
});

const OUT = { isStandbyOut: true } as const;

test.each<[string, PlacementScene, Partial<Placement>, string]>([
  ['Take us-west-2 out of cart ...', { standby: 'failing' }, {}, `${STANDBY} fails`],
  ['Open promote of cart ...', { home: 'failing' }, {}, 'roll back first'],
  ['Details', { home: 'failing', standby: 'failing' }, {}, 'A move may not help'],
  ['Open put-back of cart ...', { dns: [HOME] }, OUT, 'is OUT'],
  ['Details', { dns: [HOME], standby: 'failing' }, OUT, 'is OUT'],
  ['Open promote of cart ...', { dns: [HOME], home: 'failing' }, OUT, 'Down: cart'],
])('the Home tab shows the button "%s" for an active-active application: %j %j', (label, scene, pin, says) => {
  const both = { dns: [HOME, STANDBY], takesRemoteWrites: true, ...scene };
  const [row] = listRows(overviewOf('cart', both, [], timeAt(30), { resolvedTo: [HOME], ...pin }));
  expect(row?.button.text.text).toBe(label);
  expect(row?.text).toContain(says);
});

test('the Home tab offers a reprotect button for a stale standby', () => {
  const followUps = [
    {
      kind: 'standby',
      operation: 'failback-shop',
      region: STANDBY,
      isStandbyStale: true,
      reprotectCommand: '/dr reprotect shop',
    },
  ] as const;
  expect(listRows({ ...overviewOf('shop', {}), followUps })[0]?.button.action_id).toBe('modal:open-reprotect');
});

test('the Home tab does not claim that users are served when monitoring data is stale', () => {
  const [row] = listRows(overviewOf('shop', {}, [], timeAt(3_600)));
  expect(row?.text).toContain('No recent record of its users');
  expect(row?.text).not.toMatch(/serve/i);
});

test('the Home tab shows decision buttons only to users who can make the decision', () => {
  const request = requestedPromote();
  const pause = runningPromote().op('step-paused', {
    step: 'scale-out',
    why: 'no capacity',
    nonce: 'n',
    deadline: timeAt(7_200),
  });
  const listActions = (streams: typeof request, person: string): readonly string[] =>
    render([overviewOf('shop', {}, [streams.operation()])], person, streams.now).blocks.flatMap((block) =>
      block.type === 'actions' ? block.elements.map(({ action_id }) => action_id) : [],
    );
  expect(listActions(request, 'bo')).toEqual(['approve', 'modal:decline', REFRESH_HOME_ACTION]);
  expect(listActions(request, 'ana')).toEqual([REFRESH_HOME_ACTION]);
  expect(listActions(pause, 'bo')).toEqual(['retry', 'skip', REFRESH_HOME_ACTION]);
  expect(listActions(pause, 'ana'), 'the requester').toEqual([REFRESH_HOME_ACTION]);
});

test.each<[string, PlacementScene, string]>([
  ['all users fail', { ...AWAY, standby: 'failing' }, 'Down: shop'],
  ['users are in the old region', {}, `Served from ${HOME}`],
])('the Home tab drops a record in which %s, only if the move has verified its users since', (_, scene, says) => {
  const move = endedPromote().operation();
  const verified_ms = Date.parse(move.steps.get('verify')?.endedAt ?? '');
  const readRow = (offset_ms: number) => {
    const at = new Date(verified_ms + offset_ms).toISOString();
    const overview = overviewOf(
      'shop',
      scene,
      [move],
      new Date(verified_ms + 20_000).toISOString(),
      undefined,
      undefined,
      undefined,
      at,
    );
    return listRows(overview)[0]?.text;
  };
  expect(readRow(-10_000)).toContain('Not confirmed');
  expect(readRow(10_000)).toContain(says);
});

test('the Home tab shows an automatic failover’s start time instead of an approval count', () => {
  const streams = requestedPromote();
  const { request, ...rest } = streams.operation();
  const terms = { ...request.terms, app: toStoredApp({ ...getShop(), armed: { veto_s: 120, maxLoss_s: 60 } }) };
  const operation = { ...rest, request: { ...request, requester: MUSTER_IDENTITY, terms } };
  const shown = JSON.stringify(render([overviewOf('shop', {}, [operation])], 'bo', streams.now));
  expect(shown).toMatch(/Muster moves shop to us-west-2 at .*modal:decline.*by itself at \d\d:\d\d:\d\d UTC/);
  expect(shown).not.toMatch(/\d approval/);
});

test('the Home tab for 120 applications fits Slack’s limits and puts the lost one first', () => {
  const view = render(
    Array.from({ length: 120 }, (_, nth) => overviewOf(`app-${nth}`, nth === 119 ? { home: 'lost' } : {})),
    'bo',
  );
  expect(complaintsOfView(view, 'home')).toEqual([]);
  expect(JSON.stringify(view.blocks[2])).toContain('app-119');
  expect(JSON.stringify(view.blocks[0])).toContain('1 of 120 applications is down');
});

test('in a group’s failback, a later wave waits only for members that are not home', () => {
  const members = ['identity', 'orders', 'shop'].map((application, nth) => ({ application, wave: nth + 1 }));
  const away = overviewOf('', AWAY, [endedPromote().operation()]);
  expect(listFailbackEntries(members, [overviewOf('', {}), away, away]).map(({ says }) => says)).toEqual([
    'is at home in us-east-1.',
    'is in us-west-2.',
    'is in us-west-2. Wait until orders is home.',
  ]);
});

test('in `observe` mode, the Home tab points to the runbook instead of offering a move', () => {
  const overview = overviewOf('shop', { home: 'lost' });
  const [row] = listRows({ ...overview, app: { ...overview.app, mode: 'observe' } });
  expect(row?.button.text.text).toBe('Details');
  expect(row?.text).toMatch(/Down: shop \(mode: observe\).*npx --no-install muster runbook shop`$/s);
});

test.each([
  [30, /Look for lost rows by <!date.*\{time\}.*: `\/dr status shop`/],
  [2 * 86_400, /Look for lost rows now: `\/dr status shop`/],
])('the Home tab names the backup’s deadline after %i s', (elapsed_s, expected) => {
  expect(listRows(overviewOf('shop', AWAY, [endedPromote().operation()], timeAt(elapsed_s)))[0]?.text).toMatch(
    expected,
  );
});

test.each<[PlacementScene, string]>([
  [{}, 'the clients that still use the old database in us-east-1'],
  [{ home: 'database-down' }, 'The old database in us-east-1 is stopped'],
])('the Home tab says what the watch saw of the old database (%j)', (home, expected) => {
  const promote = endedPromote({}, { noStandbySince: timeAt(0) }).operation();
  const findings = { ...NO_FINDINGS, moveWithOldClients: promote.id };
  const scene: PlacementScene = { ...AWAY, hasNoFollower: true, ...home };
  const overview = overviewOf('shop', scene, [promote], timeAt(30), undefined, EMPTY_READINESS, findings);
  expect(listRows(overview)[0]?.text).toContain(expected);
});

test('the Home tab offers no failback to a dead address', () => {
  const finding = {
    checks: ['record-sets'],
    verdict: 'fail',
    id: 'dead-address',
    what: '',
    fix: '',
    since: timeAt(0),
  } as const;
  const readiness = { ...EMPTY_READINESS, findings: [finding] };
  const [row] = listRows(overviewOf('shop', AWAY, [endedPromote().operation()], timeAt(30), undefined, readiness));
  expect(row?.button.text.text).toBe('Details');
});

test.each([
  [STANDBY, 'shop (armed, but blocked)'],
  [HOME, 'shop (armed)'],
])('after an unanswered readiness check in %s, the Home tab says "%s"', (region, text) => {
  const app = { ...getShop(), armed: { veto_s: 60, maxLoss_s: 300 } };
  const id = `silent kms@${region}`;
  const finding = { checks: ['kms-keys'], verdict: 'unknown', id, what: '', fix: '', since: timeAt(0) } as const;
  const readiness = { ...EMPTY_READINESS, findings: [finding] };
  const records = { drillEvents: [], operations: [], readiness, readinessCheckedAt: timeAt(0), findings: NO_FINDINGS };
  const ledger = { operations: [], messageUrl: undefined, lockEvents: [], records };
  expect(listRows(buildOverview('shop', app, TEAM_CONFIG, ledger, timeAt(30)))[0]?.text).toContain(text);
});

test.each<[string, PlacementScene, string, boolean]>([
  ['all is quiet', {}, '2027-02-18', true],
  ['the drill is due, and has its row', {}, '2026-11-19', false],
  ['home is lost', { home: 'lost' }, '2027-02-18', false],
])('the subtitle of the Home tab names the next drill only where it helps: %s', (_, scene, due, isShown) => {
  const overview = overviewOf('shop', scene);
  const verdict = { answer: 'ready', reasons: [], notChecked: [] } as const;
  const drills = { ...overview.drills, passed: { operation: 'drill-shop-1', on: '2026-08-21' }, due };
  const subtitle = JSON.stringify(render([{ ...overview, drills, verdict }], 'ana').blocks[1]);
  expect(subtitle.includes(' drill: shop, Thursday')).toBe(isShown);
});

test.each([
  ['2027-02-18', 'itself. Last passed drill: shop, Friday 20 November. Next drill: shop, Thursday 18 February 2027."'],
  [null, 'itself. Last passed drill: shop, Friday 20 November."'],
])('the Home tab says once that a drill has passed, with the next due on %s', (due, text) => {
  const overview = overviewOf('shop', {});
  const drills = { ...overview.drills, passed: { operation: 'drill-shop-1', on: '2026-11-20' }, due };
  expect(JSON.stringify(render([{ ...overview, drills }], 'ana').blocks[1])).toContain(text);
});
