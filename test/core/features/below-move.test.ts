import { expect, test } from 'vitest';
import { withManualAdvice } from '../../../core/base/manual-advice.ts';
import type { ReadAws } from '../../../core/checks/check.ts';
import { AURORA_CHECKS } from '../../../core/data/aurora-global/checks.ts';
import type { OutageCost } from '../../../core/features/cost/cost.ts';
import { formatCostReport } from '../../../core/features/cost/cost-message.ts';
import { getRehearsalInterval } from '../../../core/features/reminders/round.ts';
import { renderRunbook } from '../../../core/features/runbook/runbook.ts';
import { renderNextButtons } from '../../../core/features/status/buttons.ts';
import { findRegionChosenByHand } from '../../../core/plan/placement/moved-by-hand.ts';
import { sendWriteRequest } from '../../../lambdas/aws/write-request.ts';
import { shop } from '../fixture.ts';
import { config } from '../messages-world.ts';
import { HOME, placementOf, STANDBY } from '../placements.ts';
import { statusOf } from '../status-world.ts';

const withMode = (mode: 'observe' | 'drill') => ({
  ...config,
  applications: { shop: { ...(config.applications['shop'] ?? shop()), mode } },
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
    const verify = { ...shop().verify, writeUrl: 'https://localhost/write', resolvers: ['127.0.0.1'] };
    expect(await sendWriteRequest({ ...shop(), mode, verify }, 1)).toEqual({
      isSent: false,
      why: `Muster sends no test write with mode: ${mode}`,
    });
    const status = statusOf({}, withMode(mode));
    expect(status).toMatchObject({ mode, says: expect.stringContaining('Muster cannot move it') });
    expect(renderNextButtons(status)).toEqual([]);
    expect(renderRunbook(withMode(mode), 'shop')[0]?.text).not.toMatch(/\/dr (promote|failback)/);
  },
);

test('a drill is due only if the mode allows one', () => {
  expect(getRehearsalInterval(withMode('observe'), 'shop').every_days).toBe(0);
  expect(getRehearsalInterval(withMode('drill'), 'shop').every_days).toBe(90);
});

test('a manual move counts only in observe or drill mode, and once both users and the writer have moved', () => {
  const app = { ...shop(), mode: 'observe' } as const;
  const moved = placementOf({ writer: STANDBY, dns: [STANDBY] });
  expect(findRegionChosenByHand(app, moved)).toBe(STANDBY);
  expect(findRegionChosenByHand(shop(), moved)).toBeUndefined();
  expect(findRegionChosenByHand(app, placementOf({ writer: HOME, dns: [STANDBY] }))).toBeUndefined();
  expect(findRegionChosenByHand(app, placementOf({ writer: STANDBY, dns: [HOME] }))).toBeUndefined();
});

test('the cost of an outage advises a promote only if Muster may move the application', () => {
  const now = { since: '2026-01-01T03:00:00Z', soFar: 100, move_s: null };
  const costs = [{ application: 'shop', outage: { total: 1 } as OutageCost, perHour: 600, now, standby: null }];
  expect(formatCostReport(costs, config, now.since)).toContain('Promote now');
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
    const app = { ...shop(), mode: 'observe' } as const;
    const fleet = { shop: app, blog: { ...shop(), mode, database: { ...shop().database, home: 'blog' } } };
    const read = (async () => ({
      DBClusterMembers: [{ DBInstanceIdentifier: id }],
    })) as ReadAws;
    const check = AURORA_CHECKS.find((candidate) => candidate.id === 'home-instances');
    expect(await check?.run({ appName: 'shop', app, fleet, read, now: '' })).toMatchObject([{ verdict }]);
  },
);
