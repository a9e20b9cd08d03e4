import { askForDrill, DEE } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';

/** The listed drills are the shop's, and the blog has a test record of its own. */
export const BLOG_DRILL_SCENARIO: Scenario = {
  name: 'blog-drill',
  says: 'the blog’s drill cannot delete its test record, so the reconciler does',
  application: 'blog',
  kind: 'drill',
  people: async (world, script) => {
    world.rules.push(({ action, caller }) =>
      action === 'ChangeResourceRecordSets' && caller.name === 'muster-step-clean-up'
        ? { kind: 'error', latency_ms: 50, code: 'PriorRequestNotComplete', message: 'Not now', status: 400 }
        : undefined,
    );
    await askForDrill(script, world.person(DEE), { application: 'blog', reason: 'the weekly drill' });
    await world.clock.sleep(20 * 60_000);
  },
};
