import { sendForm } from '../../client/connection.ts';
import { TEST_PAGE_FORM } from '../../core/watch/test-page/test-page.ts';
import { STANDBY } from '../../sandbox/rehearsal/actions.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { TerminalUser } from '../../sandbox/world/terminal.ts';

/** The daily self-test as a scenario, so that the rights that it needs are checked as well. */
export const SELF_TEST_SCENARIO: Scenario = {
  name: 'self-test',
  says: 'Nothing breaks; the daily self-test runs, the archive compares itself with the ledger, and Ana asks for a test page.',
  application: 'shop',
  people: async (world) => {
    await world.lambda.invoke(STANDBY, 'muster-self-test', {});
    await world.lambda.invoke(STANDBY, 'muster-archive', {});
    await sendForm(new TerminalUser(world, world.config.people['ana']?.aws?.[0] ?? '').connection, TEST_PAGE_FORM);
  },
};
