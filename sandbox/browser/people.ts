import { Person } from '../../simulator/slack/person.ts';
import { markTyped } from '../simulated-words.ts';
import type { World } from '../world/world.ts';
import type { Act } from './messages.ts';

/** A person that a browser window can act as. */
export interface Player {
  /** The person's id in the window's URL, such as `bo` in `?as=bo`. */
  readonly id: string;
  readonly account: string;
  readonly label: string;
  readonly group: 'Approvers' | 'Engineers' | 'Not in muster.yaml';
}

/**
 * Returns the channel members who can sign in. A person's second account is listed last, because the next approval must
 * come from a different person.
 */
export function peopleOf({ config, slack }: World): readonly Player[] {
  const { spec } = slack.workspace;
  const members = spec.channels.find(({ id }) => id === config.slack.channel)?.members ?? [];
  const there = spec.users.filter(({ id, isBot, deleted }) => members.includes(id) && !isBot && !deleted);
  const isSecond = (account: string): boolean =>
    Object.values(config.people).some((one) => one.slack.indexOf(account) > 0);
  return there
    .toSorted((a, b) => Number(isSecond(a.id)) - Number(isSecond(b.id)))
    .map((user) => {
      const listed = Object.values(config.people).find((one) => one.slack.includes(user.id));
      const isTaken = there.find(({ name }) => name === user.name) !== user;
      const kind = user.isStranger ? ', other company' : user.isRestricted ? ', guest' : '';
      const second = isSecond(user.id) ? ', second account' : '';
      return {
        id: isTaken ? user.id : user.name,
        account: user.id,
        label: `${user.realName ?? user.name}${kind}${second}`,
        group: listed === undefined ? 'Not in muster.yaml' : listed.approver ? 'Approvers' : 'Engineers',
      };
    });
}

type PersonAct = Extract<Act, { readonly as: string }>;

/**
 * Returns a function that performs a browser user's action in the simulated Slack. That function rejects with the
 * reason if the person's screen does not offer the action.
 */
export function createHands(world: World): (account: string, act: PersonAct) => Promise<void> {
  const { slack, client, clock, random, config } = world;
  const known = new Map<string, Person>();
  const personOf = (user: string): Person => {
    const person =
      known.get(user) ??
      new Person({
        ...{ slack, client, clock, user, channel: config.slack.channel, random: random.split(`browser/${user}`) },
        // The reaction time is that of the person at the window.
        reaction_s: { low: 0, high: 0 },
      });
    known.set(user, person);
    return person;
  };
  return async (account, act) => {
    const person = personOf(account);
    switch (act.do) {
      case 'say':
        // Muster quotes only commands. A person's own message is never relabelled.
        await person.type(act.line.trimStart().startsWith('/') ? markTyped(act.line) : act.line);
        return;
      case 'press':
        // Slack keeps what was typed in a dialog while another lies on top of it.
        for (const [field, value] of Object.entries(act.fields ?? {})) await person.fill(field, value);
        await person.click(act.action, {
          in: ({ ts }) => ts === act.ts,
          isOnHomeTab: act.ts === undefined,
          nth: act.nth,
          timeout_s: 0,
        });
        return;
      case 'home':
        await person.openHome();
        return;
      case 'fill':
        for (const [field, value] of Object.entries(act.fields)) await person.fill(field, value);
        return;
      case 'submit':
        for (const [field, value] of Object.entries(act.fields)) await person.fill(field, markTyped(value));
        await person.submit();
        return;
      case 'close':
        await person.dismiss();
    }
  };
}
