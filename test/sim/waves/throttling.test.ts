import { describe, expect, test } from 'vitest';
import { withGroup } from '../../../sandbox/rehearsal/scenarios/groups.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { HOME, OWNER, type Partners, playPartners, STANDBY } from '../partners/partners.ts';
import { buildShape } from '../stories/shape.ts';
import { awaitMoveQuestion, leaveHome, listChannelPosts, requestWave } from './waves.ts';

const NAMES = ['shop', ...Array.from({ length: 11 }, (_, index) => `app${index + 1}`)];

test('a wave of twelve databases exceeds the rate of RDS at home, and still asks only twice', () =>
  playPartners({ changes: {}, config: withGroup([NAMES])(buildShape(OWNER)) }, async (partners, story) => {
    await leaveHome(partners);
    await story.wait(1);

    const start_ms = story.now_ms();
    const id = await requestWave(partners);
    await partners.decide(`approve ${id}`);
    await awaitMoveQuestion(partners, ...NAMES);
    await story.wait(0.3);
    for (const account of ['U0BO', 'U0CHEN']) await story.ask(`approve ${id}`, { account });
    await partners.expectArrival(HOME);
    await story.wait(0.3);

    const throttledCalls = story.world.calls.filter(
      ({ outcome, region }) => outcome === 'Throttling' && region === HOME,
    );
    expect(throttledCalls.map(({ caller }) => caller.name)).toContain('muster-step-preflight');
    expect(listChannelPosts(story, start_ms)).toEqual([
      expect.stringMatching(/Stage 1 of 2.*12 applications\* to us-east-2\./s),
      expect.stringMatching(/Stage 2 of 2.*us-east-2 is ready.*12 applications\* to us-east-2\./s),
      expect.stringMatching(/DONE.*12 of 12 applications moved/s),
    ]);
    expect(story.pages).toEqual([]);
  }));

describe('while AWS throttles the check of home, a failback', () => {
  const SHOP = { changes: {}, config: buildShape(OWNER) };

  /** Starts a failback, and waits until its `preflight` has begun. Returns what ends the throttling. */
  async function reachThrottledCheck(partners: Partners, service: 'ecr' | 'rds'): Promise<() => void> {
    const { story } = partners;
    await story.ask('failback shop');
    const end = await story.begin('home-throttles', {
      hinders: ['database'],
      begin: ({ world }) =>
        failCalls(world, {
          region: HOME,
          service,
          how: 'throttle',
          isHit: ({ caller }) => caller.name === 'muster-step-preflight',
        }),
    });
    await partners.approve('shop');
    await partners.waitUntil(() => partners.getMove('shop').steps.has('preflight'));
    return end;
  }

  test.each(['rds', 'ecr'] as const)('checks %s again, and then asks without a warning', (service) =>
    playPartners(SHOP, async (partners, story) => {
      await story.run('promote shop');
      const end = await reachThrottledCheck(partners, service);
      await story.wait(1);
      expect(partners.getMove('shop').steps.get('preflight')).toMatchObject({
        status: 'running',
        progress: { says: `AWS throttles the checks of ${HOME}` },
      });

      end();
      await awaitMoveQuestion(partners, 'shop');
      expect(partners.getMove('shop').rounds[1]?.why).toMatch(/^home is ready/);
    }),
  );

  test('asks after three minutes, and does not call home ready', () =>
    playPartners(SHOP, async (partners, story) => {
      await story.run('promote shop');
      await reachThrottledCheck(partners, 'ecr');
      await story.wait(4);
      expect(partners.getMove('shop').rounds[1]?.why).toMatch(/^home has not passed all checks/);
    }));

  test.each([
    ['ecr', 2],
    ['rds', 1],
  ] as const)('asks at once for users who are down, if it has a plan without %s', (service, roundCount) =>
    playPartners(SHOP, async (partners, story) => {
      await story.run('promote shop');
      await partners.fail('shop', STANDBY);
      await story.wait(3);
      await reachThrottledCheck(partners, service);
      await story.wait(1);
      expect(partners.getMove('shop').rounds).toHaveLength(roundCount);
      expect(partners.getMove('shop').steps.get('preflight')?.status).toBe('running');
    }),
  );
});
