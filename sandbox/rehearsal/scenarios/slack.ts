import type { SlackChannel } from '../../../simulator/slack/model.ts';
import type { World } from '../../world/world.ts';
import { ANA, approve, BO, HOME, STANDBY } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { homeRegionLost } from './basic.ts';
import { answersFor, atTerminal, done } from './without-slack.ts';

/**
 * Two approvers belong to different workspaces of an Enterprise Grid. Slack identifies neither by the app's own
 * workspace.
 */
export const enterpriseGrid: Scenario = {
  ...homeRegionLost,
  name: 'enterprise-grid',
  says: 'Slack is an Enterprise organisation, and the approvers belong to different workspaces of it',
  changes: { inOrganisation: true },
};

/** People tidy up in Slack: Muster's channel is no longer what it was. */
function changeChannel(world: World, change: (channel: SlackChannel) => Partial<SlackChannel>): void {
  const { workspace } = world.slack;
  const channels = workspace.spec.channels.map((one) =>
    one.id === world.config.slack.channel ? { ...one, ...change(one) } : one,
  );
  workspace.spec = { ...workspace.spec, channels };
}

export const channelArchived: Scenario = {
  ...homeRegionLost,
  name: 'channel-archived',
  says: 'the Slack channel is archived: Muster asks each approver directly, and tells the requester why',
  disaster: (world) => {
    changeChannel(world, () => ({ isArchived: true }));
    world.lose(HOME);
  },
};

export const botRemoved: Scenario = {
  ...homeRegionLost,
  name: 'bot-removed',
  says: 'Muster was removed from its Slack channel: it asks each approver directly, and tells the requester why',
  disaster: (world) => {
    changeChannel(world, ({ members }) => ({
      members: members.filter((id) => id !== world.slack.workspace.spec.botUserId),
    }));
    world.lose(HOME);
  },
};

/** If two apps register the same slash command, Slack sends it to the app that was installed last, and notifies neither. */
export const otherAppHasTheCommand: Scenario = {
  name: 'other-app-has-the-command',
  says: 'another app was installed with the same command: the request comes from a terminal, and the approval from a button',
  application: 'shop',
  disaster: (world) => {
    const { workspace } = world.slack;
    workspace.spec = { ...workspace.spec, commands: [] };
    world.lose(HOME);
  },
  people: async (world, script) => {
    await script.pause(60, 150);
    await world.person(ANA).type('/dr promote shop');
    await script.pause(20, 60);
    done(await atTerminal(world, 'ana').type('promote shop', { answers: answersFor(STANDBY) }));
    await approve(script, world.person(BO));
  },
};
