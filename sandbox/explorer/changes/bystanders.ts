import type { Stage, Trouble } from '../stage.ts';

/** Returns the Slack account of a listed person who is no approver. */
function requireBystander({ world }: Stage): string {
  const [account] = Object.values(world.config.people).flatMap(({ approver, slack }) => (approver ? [] : slack));
  if (account === undefined) throw new Error('muster.yaml lists only approvers');
  return account;
}

/** What other people in the channel do during an outage. */
export const BYSTANDERS: Readonly<Record<string, Trouble>> = {
  status: {
    begin: (stage) => {
      const { client, config } = stage.world;
      return client.command(requireBystander(stage), config.slack.channel, `/dr status ${stage.app.name}`);
    },
  },
  'non-approver-declines': {
    begin: async (stage) => {
      const person = stage.world.person(requireBystander(stage));
      await person.click('modal:decline');
      await stage.world.clock.sleep(4_000);
      // The dialog shows the refusal at once. A typed decline still reaches the ledger.
      await person.dismiss();
      await person.type(`/dr decline ${stage.app.name} drawn by the explorer`);
    },
  },
};
