import type { Message } from '../../../simulator/slack/model.ts';
import { aboveDecision, type Shown, shownBy } from '../seen.ts';
import { NOTHING, type Rule } from './rule.ts';

/** Behind these nothing goes on until people act, or it is over. */
const CALLS: readonly string[] = ['asking', 'paused', 'ended'];
const MENTION = /<@U[A-Z0-9]+>/;
/** The characters of a line, and the number of lines, that a phone shows without scrolling. */
const PHONE = { characters: 48, lines: 12 } as const;

/** The state that one message showed, and whether Slack notified people of it. */
interface Told {
  readonly what: string;
  readonly isCall: boolean;
  readonly isCalled: boolean;
}

export const peopleAreCalled: Rule = {
  name: 'people-are-called',
  says: 'people who must act are notified by a message of its own that mentions them, and find the buttons at once',
  begin: ({ world }) => {
    const told = new Map<string, Told>();
    // They have no account in Slack, so the message has their name.
    const named = Object.values(world.config.people).flatMap(({ name, slack }) => (slack.length === 0 ? [name] : []));
    const approvers = Object.values(world.config.people).filter((one) => one.approver && one.slack.length > 0);
    const hasSmallTeam = Object.values(world.config.applications).some(
      (app) =>
        app.approvers !== undefined && app.approvers.filter((id) => world.config.people[id]?.slack.length).length < 2,
    );
    const isForPeople = ({ text }: Message): boolean =>
      MENTION.test(text) || named.some((name) => text.includes(`${name}: `)) || approvers.length < 2 || hasSmallTeam;
    return (happened) => {
      if (happened.what !== 'message') return NOTHING;
      const { message } = happened;
      if (message.user !== world.slack.workspace.spec.botUserId || message.ephemeralFor !== undefined) return NOTHING;
      const { thread_ts: thread } = message;
      if (thread !== undefined) {
        const root = told.get(thread);
        if (root !== undefined && message.broadcast) told.set(thread, { ...root, isCalled: true });
        // An edit notifies no one, so a question that is closed mentions no one.
        const isPosted = message.revisions.length <= 1;
        return message.broadcast && isPosted && !isForPeople(message)
          ? [`no person is mentioned: ${message.text}`]
          : NOTHING;
      }
      const shown = shownBy(message);
      if (shown === undefined) return NOTHING;
      const what = newsIn(shown);
      const isCall = CALLS.includes(shown.phase);
      const before = told.get(message.ts);
      const isNew = before === undefined;
      if (before?.what !== what) told.set(message.ts, { what, isCall, isCalled: isNew });
      return [
        ...(before !== undefined && before.what !== what ? uncalled(before) : []),
        ...(isNew && isCall && !isForPeople(message) ? [`no person is mentioned: ${message.text}`] : []),
        ...hiddenButtons(message),
      ];
    };
  },
};

/** Each question is news; one pause beside another is not. */
const newsIn = ({ phase, what, round }: Shown): string =>
  phase === 'asking' ? `${phase}, round ${round}` : [phase, what].filter(Boolean).join(' ');

/** Decided within the seconds until the next update, it need not notify any more. */
const uncalled = ({ what, isCall, isCalled }: Told): readonly string[] =>
  isCall && !isCalled ? [`"${what}" was shown by an edit alone, which sends no notification`] : [];

export function hiddenButtons(message: Message): readonly string[] {
  const above = aboveDecision(message);
  if (above === undefined) return NOTHING;
  const rows = above.split('\n').reduce((sum, line) => sum + Math.ceil(line.length / PHONE.characters), 0);
  return rows <= PHONE.lines ? NOTHING : [`the buttons come after ${rows} lines of a phone:\n${above}`];
}
