import { expect, test } from 'vitest';
import { withManualAdvice } from '../../../core/base/manual-advice.ts';
import type { ReadAws } from '../../../core/checks/check.ts';
import { AURORA_CHECKS } from '../../../core/data/aurora-global/checks.ts';
import { findRegionChosenByHand } from '../../../core/plan/placement/moved-by-hand.ts';
import { getRehearsalInterval } from '../../../core/reminders/round.ts';
import type { OutageCost } from '../../../core/report/cost/cost.ts';
import { formatCostReport } from '../../../core/report/cost/cost-message.ts';
import { renderRunbook } from '../../../core/runbook/runbook.ts';
import { renderNextButtons } from '../../../core/status/buttons.ts';
import { sendWriteRequest } from '../../../lambdas/aws/write-request.ts';
import { getShop } from '../fixture.ts';
import { TEAM_CONFIG } from '../messages-world.ts';
import { buildPlacement, HOME, STANDBY } from '../placements.ts';
import { buildShopStatus } from '../status-world.ts';

const withMode = (mode: 'observe' | 'drill') => ({
  ...TEAM_CONFIG,
  applications: { shop: { ...(TEAM_CONFIG.applications['shop'] ?? getShop()), mode } },
});

test.each([
  ['Type `/dr failback shop`.', 'Do a failback by hand (`npx --no-install muster runbook shop`).'],
  [
    'when it is healthy: /dr put-back shop',
    'when it is healthy: a put-back by hand (npx --no-install muster runbook shop)',
  ],
  [
    'It fails. `/dr take-out shop us-west-2` helps.',
    'It fails. A take-out by hand (`npx --no-install muster runbook shop`) helps.',
  ],
  ['Run `/dr status shop`.', 'Run `/dr status shop`.'],
])('advice names the runbook in place of a refused command: %s', (advice, expected) => {
  expect(withManualAdvice({ advice }, 'shop', { mode: 'drill' })).toEqual({ advice: expected });
  expect(withManualAdvice(advice, 'shop', {})).toBe(advice);
});

test.each(['observe', 'drill'] as const)(
  'with mode: %s, Muster sends no test write and offers no move',
  async (mode) => {
    const verify = { ...getShop().verify, writeUrl: 'https://localhost/write', resolvers: ['127.0.0.1'] };
    expect(await sendWriteRequest({ ...getShop(), mode, verify }, 1)).toEqual({
      isSent: false,
      why: `Muster sends no test write with mode: ${mode}`,
    });
    const status = buildShopStatus({}, withMode(mode));
    expect(status).toMatchObject({ mode, says: expect.stringContaining('Muster cannot move shop') });
    expect(renderNextButtons(status)).toEqual([]);
    expect(renderRunbook(withMode(mode), 'shop')[0]?.text).not.toMatch(/\/dr (promote|failback)/);
  },
);

test('a drill is due only if the mode allows one', () => {
  expect(getRehearsalInterval(withMode('observe'), 'shop').every_days).toBe(0);
  expect(getRehearsalInterval(withMode('drill'), 'shop').every_days).toBe(90);
});

test('a manual move counts only in observe or drill mode, and once both users and the writer have moved', () => {
  const app = { ...getShop(), mode: 'observe' } as const;
  const moved = buildPlacement({ writer: STANDBY, dns: [STANDBY] });
  expect(findRegionChosenByHand(app, moved)).toBe(STANDBY);
  expect(findRegionChosenByHand(getShop(), moved)).toBeUndefined();
  expect(findRegionChosenByHand(app, buildPlacement({ writer: HOME, dns: [STANDBY] }))).toBeUndefined();
  expect(findRegionChosenByHand(app, buildPlacement({ writer: STANDBY, dns: [HOME] }))).toBeUndefined();
});

test('the cost of an outage advises a promote only if Muster may move the application', () => {
  const now = { since: '2026-01-01T03:00:00Z', soFar: 100, move_s: null };
  const costs = [{ application: 'shop', outage: { total: 1 } as OutageCost, perHour: 600, now, standby: null }];
  expect(formatCostReport(costs, TEAM_CONFIG, now.since)).toContain('Promote now');
  expect(formatCostReport(costs, withMode('drill'), now.since)).toMatch(
    /hour\. Muster cannot move shop.*runbook shop`\.$/,
  );
});

test.each([
  ['blog-old', 'move', 'fail'],
  ['blog-old', 'drill', 'pass'],
  ['writer', 'move', 'pass'],
] as const)(
  'the readiness verdict for an observed instance %s, given a cluster "blog" in mode %s, is `%s`',
  async (id, mode, verdict) => {
    const app = { ...getShop(), mode: 'observe' } as const;
    const fleet = { shop: app, blog: { ...getShop(), mode, database: { ...getShop().database, home: 'blog' } } };
    const read = (async () => ({
      DBClusterMembers: [{ DBInstanceIdentifier: id }],
    })) as ReadAws;
    const check = AURORA_CHECKS.find((candidate) => candidate.id === 'home-instances');
    expect(await check?.run({ appName: 'shop', app, fleet, read, now: '' })).toMatchObject([{ verdict }]);
  },
);
