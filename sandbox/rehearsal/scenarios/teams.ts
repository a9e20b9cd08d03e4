import type { Config } from '../../../core/base/config/schema.ts';
import { ANA, approveInVain, askForPromote, BO, HOME } from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { offers } from '../seen.ts';
import { IN_WAVES } from './groups.ts';
import { answersFor, atTerminal } from './without-slack.ts';

/**
 * Sets the applications' `approvers` from `lists`. Each listed person becomes an approver, and new people get a Slack
 * account.
 */
export const withOwnApprovers =
  (lists: Readonly<Record<string, readonly string[]>>) =>
  (config: Config): Config => {
    const named = Object.values(lists)
      .flat()
      .map((id) => [id, { name: id, slack: [`U0${id.toUpperCase()}`], ...config.people[id], approver: true }]);
    const applications = Object.entries(config.applications).map(([name, app]) => [
      name,
      lists[name] === undefined ? app : { ...app, approvers: [...lists[name]] },
    ]);
    return {
      ...config,
      people: { ...config.people, ...Object.fromEntries(named) },
      applications: Object.fromEntries(applications),
    };
  };

const TWO_TEAMS = { identity: ['chen', 'dee'], shop: ['ana', 'bo'], blog: ['ana', 'bo'] };

export const TEAM_SCENARIOS: readonly Scenario[] = [
  {
    name: 'other-team-approves',
    says: 'an approver of another team approves in Slack and in a terminal: neither counts, the request expires, and nothing moves',
    application: 'shop',
    config: withOwnApprovers({ shop: ['ana', 'chen', 'dee'] }),
    disaster: (world) => world.lose(HOME),
    people: async (world, script) => {
      await script.pause(60, 150);
      await askForPromote(script, world.person(ANA), { reason: `${HOME} does not answer` });
      const bo = world.person(BO);
      await bo.waitForMessage(offers('approve'), { timeout_s: 300 });
      await script.pause(8, 25);
      await approveInVain(bo, 'other-team');
      const { status } = await atTerminal(world, 'bo').type('approve shop', {
        answers: answersFor(world.deployment.region),
      });
      if (status === 0) throw new Error('the terminal took the approval of another team');
    },
  },
  {
    ...IN_WAVES,
    name: 'group-of-two-teams',
    says: 'identity and the shop belong to two teams: each approves its own applications in the one request',
    config: (config) => withOwnApprovers(TWO_TEAMS)(IN_WAVES.config(config)),
  },
];
