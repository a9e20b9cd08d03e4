import { parseOperationKind } from '../../../core/base/kinds.ts';
import { listSteps } from '../../../core/flows/registry.ts';
import { type Shown, shownBy } from '../seen.ts';
import { NOTHING, type Rule } from './rule.ts';

/** How far an operation has come in a round of approval. */
const RANKS: Readonly<Record<string, number>> = {
  starting: 0,
  asking: 1,
  decided: 2,
  running: 3,
  paused: 3,
  aborting: 4,
  ended: 5,
};
const rankOf = ({ phase }: Shown): number => RANKS[phase] ?? 0;

/** A step's letter: not begun, under way, over. */
const PROGRESS: Readonly<Record<string, number>> = { w: 0, r: 1, p: 1, d: 2, s: 2, n: 2, u: 2, f: 2 };
/** Letters of steps that a later message may omit: steps that were not needed, or that another plan does not have. */
const MAY_GO = ['w', 'n', '-'];

export const rootNeverBackwards: Rule = {
  name: 'root-never-backwards',
  says: 'an operation’s message never shows an older state than before: phase, approvals, steps, time',
  begin: ({ world }) => {
    const last = new Map<string, Shown>();
    return (happened) => {
      if (happened.what !== 'message') return NOTHING;
      const { message } = happened;
      if (message.user !== world.slack.workspace.spec.botUserId || message.thread_ts !== undefined) return NOTHING;
      const shown = shownBy(message);
      if (shown === undefined) return NOTHING;
      // By operation: where a message cannot be updated any more, another one goes on.
      const before = last.get(shown.operation);
      last.set(shown.operation, shown);
      return before === undefined ? NOTHING : backwards(before, shown).map((why) => `${shown.operation}: ${why}`);
    };
  },
};

const backwards = (before: Shown, now: Shown): readonly string[] => [
  ...phaseFaults(before, now),
  // An end has the time of its event, which may take seconds to sign and store.
  ...(now.at_s < before.at_s && (now.phase !== 'ended' || before.phase === 'ended')
    ? [`drawn at ${now.at_s} over what was drawn at ${before.at_s}`]
    : []),
  ...[...(now.steps ?? '')].flatMap((letter, index) => stepFaults(now.operation, index, before.steps?.[index], letter)),
];

const named = ({ phase, what }: Shown): string => (what === undefined ? phase : `${phase} (${what})`);

function phaseFaults(before: Shown, now: Shown): readonly string[] {
  const words = `"${named(now)}" over "${named(before)}"`;
  if (before.phase === 'ended') return named(now) === named(before) ? NOTHING : [`${words}, which was the end`];
  if (before.phase === 'aborting' && rankOf(now) < rankOf(before)) return [`${words}: an abort was accepted`];
  if (now.round < before.round) return [`${words}: round ${now.round} over round ${before.round}`];
  if (now.round > before.round) return NOTHING;
  if (rankOf(now) < rankOf(before)) return [words];
  const isMore = now.missing !== undefined && before.missing !== undefined && now.missing > before.missing;
  return isMore ? [`${words}: approvals were taken back`] : NOTHING;
}

/** A step that is over stays so, with what it came to; one that has begun does not wait again. */
function stepFaults(operation: string, index: number, before: string | undefined, now: string): readonly string[] {
  if (before === undefined || before === '-') return NOTHING;
  const kind = parseOperationKind(operation);
  const step = kind === undefined ? index : listSteps(kind)[index]?.id;
  if (now === '-') return MAY_GO.includes(before) ? NOTHING : [`the step ${step} (${before}) is gone`];
  const went = `the step ${step} was ${before} and is ${now}`;
  if ((PROGRESS[now] ?? 0) < (PROGRESS[before] ?? 0)) return [went];
  return PROGRESS[before] === 2 && now !== before ? [went] : NOTHING;
}
