import { expect, test } from 'vitest';
import { known } from '../../../core/base/observed.ts';
import { summarizeUsers } from '../../../core/plan/placement/users.ts';
import { type Availability, buildAvailabilityChange, collectWatchEvidence } from '../../../core/watch/availability.ts';
import type { AvailabilityChange } from '../../../core/watch/notifications.ts';
import { formatGroupPagerLine, formatOutagePagerText, renderWatchMessage } from '../../../core/watch/watch-message.ts';
import { readMessageClaims } from '../../../core/wording/claims.ts';
import { buildTestConfig, getShop, timeAt } from '../fixture.ts';
import { renderAsText } from '../messages-text.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY } from '../placements.ts';

const toChange = (service: Availability, scene: PlacementScene): AvailabilityChange => ({
  service,
  was: service === 'served' ? 'not-served' : 'served',
  since: timeAt(0),
  looked: '',
  ...collectWatchEvidence(buildPlacement(scene), getShop(), HOME),
});

const listEvidenceLines = (change: AvailabilityChange, worstChange?: AvailabilityChange): readonly string[] =>
  renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), change, worstChange))
    .split('\n')
    .filter((line) => /^\*(Failed|Works|Before):/.test(line));

const BOTH = { dns: [HOME, STANDBY], writer: 'none' } as const;
const partlyDown = toChange('not-served', { ...BOTH, home: 'lost', users: 'ok' });

test('an alert about two regions names the region of each component', () => {
  expect(listEvidenceLines(partlyDown)).toMatchInlineSnapshot(`
    [
      "*Failed:* application, ECS (web) in us-east-1: silent",
      "*Works:* in us-west-2: application, ECS (web)",
    ]
  `);
});

test('a recovery message about two regions names the region of each component', () => {
  expect(listEvidenceLines(toChange('served', BOTH), partlyDown)).toMatchInlineSnapshot(`
    [
      "*Works:* users; in us-east-1: application, ECS (web); in us-west-2: application, ECS (web)",
      "*Before:* shop was down from 23:14 UTC. Failed: application, ECS (web) in us-east-1: silent.",
    ]
  `);
});

test('an alert about some users does not list users as working', () => {
  expect(listEvidenceLines({ ...toChange('at-risk', {}), isPartial: true })).toEqual([
    '*Works:* application, RDS, database shop-use1, ECS (web)',
  ]);
});

test('a message about one region names it only in its headline', () => {
  expect(listEvidenceLines(toChange('served', {}), toChange('not-served', { home: 'lost' }))).toMatchInlineSnapshot(`
    [
      "*Works:* users, application, RDS, database shop-use1, ECS (web)",
      "*Before:* shop was down from 23:14 UTC. Failed: users, application, RDS, ECS (web): silent.",
    ]
  `);
});

test.each(['not-served', 'at-risk'] as const)(
  'the recovery message describes a partial outage (%s) as affecting some users',
  (service) => {
    const lines = listEvidenceLines(toChange('served', BOTH), { ...partlyDown, service, isPartial: true });
    expect(lines.at(-1)).toMatch(/^\*Before:\* shop failed for some users from 23:14 UTC/);
  },
);

test.each<[PlacementScene, string]>([
  [{ dns: [STANDBY], writer: STANDBY, standby: 'lost' }, 'failback'],
  [{ dns: [HOME], writer: STANDBY, standby: 'failing' }, 'failback'],
  [{ dns: [HOME], writer: STANDBY }, 'promote'],
  [{ dns: [HOME], writer: HOME, home: 'lost' }, 'promote'],
  [{ dns: [HOME], writer: 'none', home: 'lost' }, 'promote'],
  [{ dns: [HOME], writer: STANDBY, home: 'lost' }, 'promote'],
])('after a promote, an alert about %j advises a %s', (scene, move) => {
  const placement = buildPlacement(scene);
  const evidence = collectWatchEvidence(placement, getShop(), STANDBY);
  const change = { ...toChange('not-served', scene), ...evidence, users: summarizeUsers(placement) };
  const text = renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), change));
  expect([text.includes('Open promote'), text.includes('/dr failback')]).toEqual([
    move === 'promote',
    move === 'failback',
  ]);
  expect(formatOutagePagerText('shop', change, getShop())).toContain(`/dr ${move} shop`);
});

test.each<[string, PlacementScene, string]>([
  [STANDBY, { dns: [HOME, STANDBY], writer: STANDBY, home: 'lost' }, HOME],
  [STANDBY, { dns: [STANDBY], writer: STANDBY, standby: 'failing', home: 'lost' }, HOME],
  [STANDBY, { dns: [STANDBY], writer: STANDBY, standby: 'failing', home: 'api-silent' }, HOME],
  [HOME, { home: 'failing', standby: 'lost' }, STANDBY],
])(
  'for an application in %s with the state %j, alerts advise against moving to unreachable %s',
  (intendedRegion, scene, silentRegion) => {
    const placement = buildPlacement(scene);
    const evidence = collectWatchEvidence(placement, getShop(), intendedRegion);
    const change = { ...toChange('not-served', scene), ...evidence, users: summarizeUsers(placement) };
    const alert = renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), change));
    const page = formatOutagePagerText('shop', change, getShop()) + formatGroupPagerLine('all', change, getShop());
    for (const text of [alert, page]) {
      expect(text).toContain(`Do not move shop to ${silentRegion} now: it does not answer.`);
      expect(text).not.toMatch(/promote|failback/);
    }
  },
);

test.each(['silent', 'api-silent'] as const)(
  'the alert keeps the promote button if part of the standby answers (%s)',
  (standby) => {
    const change = toChange('not-served', { home: 'lost', standby });
    expect(renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), change))).toContain('Open promote');
  },
);

test.each<['ok' | 'failing', boolean]>([
  ['ok', false],
  ['failing', true],
])('if DNS leads to neither region and the standby is %s, the alert advises a failback: %s', (standby, isAdvised) => {
  const scene: PlacementScene = { dns: [], users: 'silent', writer: STANDBY, standby };
  const placement = buildPlacement(scene);
  const evidence = collectWatchEvidence(placement, getShop(), STANDBY);
  const change = { ...toChange('not-served', scene), ...evidence, users: summarizeUsers(placement) };
  const alert = renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), change));
  for (const text of [alert, formatOutagePagerText('shop', change, getShop())]) {
    expect([text.includes('/dr failback'), text.includes('Check the routing')]).toEqual([isAdvised, !isAdvised]);
  }
});

test('an older event advises a failback when the standby’s load balancer was not confirmed healthy', () => {
  const scene: PlacementScene = { dns: [], users: 'silent', writer: STANDBY };
  const placement = buildPlacement(scene);
  const evidence = collectWatchEvidence(placement, getShop(), STANDBY);
  const works = evidence.works.filter((probe) => !probe.startsWith('application'));
  const { probeFacts: _, ...change } = {
    ...toChange('not-served', scene),
    ...evidence,
    works,
    users: summarizeUsers(placement),
  };
  expect(formatOutagePagerText('shop', change, getShop())).toContain('/dr failback shop');
});

test('a partial outage alert says that only some users can write, although the last check passed', () => {
  const change = { ...toChange('at-risk', {}), users: summarizeUsers(buildPlacement()), isPartial: true } as const;
  const { blocks } = renderWatchMessage(buildTestConfig(), 'shop', getShop(), change);
  expect(readMessageClaims(blocks).users?.canWrite).toBe('some');
});

test('an alert groups failed checks by result, ignoring their different timeouts', () => {
  const silent = ['RDS', 'ECS (web)', 'ECS (orders)'].map((part) => `${part} in ${HOME}: no answer in 3 s`);
  const fails = ['users at shop.example.com: HTTP 503', 'application at a.example.com: no answer', ...silent];
  expect(
    renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), { ...partlyDown, fails, works: [] })),
  ).toContain('*Failed:*\n• users: HTTP 503\n• application, RDS, ECS (web, orders): no answer\n');
});

test.each<[Availability, PlacementScene, boolean]>([
  ['at-risk', { home: 'api-silent' }, false],
  ['not-served', { home: 'failing' }, true],
  ['not-served', { home: 'lost' }, true],
])('an alert offers no promote while only AWS’s APIs fail (%s, %j)', (service, scene, isOffered) => {
  const write = known({ isAccepted: true, detail: '' });
  const samples = [{ placement: { ...buildPlacement(scene), ...(service === 'at-risk' && { write }) } }] as never;
  const change = buildAvailabilityChange(getShop(), HOME, { was: 'served', service }, samples);
  const text = renderAsText(renderWatchMessage(buildTestConfig(), 'shop', getShop(), change));
  expect(text.includes('Open promote'), text).toBe(isOffered);
  expect(/Do not move shop .* only if your own monitoring/.test(text), text).toBe(!isOffered);
});
