import { expect, test } from 'vitest';
import { STORES } from '../../sandbox/explorer/settings/setting-values.ts';
import { list } from '../../simulator/aws/policy-evaluator.ts';
import { buildTwoDatabases, buildTwoUsers, changeApp, playPartners, STANDBY, USER } from '../sim/partners/partners.ts';
import type { Story } from '../sim/stories/story.ts';
import { expectCallsAllowed } from './denied-calls.ts';
import { listNeeds } from './recorded-calls.ts';

/** Expects that the policies allow every call so far, and that each step has listed an application's moves. */
async function expectPartnerReads({ world }: Story, ...steps: readonly string[]): Promise<void> {
  const needed = listNeeds(world.calls);
  await expectCallsAllowed({ config: world.config, needed });
  const readers = needed
    .filter(({ context }) => list(context['dynamodb:LeadingKeys'] ?? []).some((key) => key.startsWith('app#')))
    .map(({ by }) => by);
  for (const step of steps) expect(readers).toContain(`step-${step}`);
}

test('the roles allow partners to meet before a fence or a switch', () =>
  playPartners(buildTwoUsers(['replica', 'ecs', 'stop'], [...USER, 'switch']), async (partners, story) => {
    await partners.promoteAll();
    await partners.expectArrival(STANDBY);
    await expectPartnerReads(story, 'fence', 'set-switches');
  }));

test('the roles allow partners to meet before a writer moves or the writes to a table stop', () =>
  playPartners(
    changeApp(buildTwoUsers(), 'blog', () => ({ data: [...STORES['one-region']] })),
    async (partners, story) => {
      await partners.promoteAll();
      await partners.expectArrival(STANDBY);
      await expectPartnerReads(story, 'promote-database', 'stop-writes');
    },
  ));

test('the roles allow `verify` to name the partner whose database has not moved', () =>
  playPartners(buildTwoDatabases(), async (partners, story) => {
    await partners.refuseMove('blog');
    await partners.promoteAll();
    await partners.awaitPause('shop');
    await expectPartnerReads(story, 'verify');
  }));
