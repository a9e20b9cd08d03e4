import type { LedgerEvent, PlanChoice } from '../../events/events.ts';
import { isMove } from '../../plan/plan.ts';
import type { Terms } from '../../plan/terms.ts';

/** The dialog option that starts no operation. It is the default if Muster advises against moving. */
export const STAY_CHOICE = 'stay';

/** The present state of a draft. Later checks of home may have replaced the first proposal. */
interface DraftState {
  /** The plans that the requester can choose from. Muster's proposal comes first. */
  readonly choices: readonly [PlanChoice, ...PlanChoice[]];
  /** How often the dialog was replaced because a later check saw a different state. */
  readonly revision: number;
  readonly terms: Terms;
}

/**
 * Reads the draft from an operation's stream, or returns undefined if it has none. The latest recheck wins, and no
 * recheck is written after the request.
 */
export function readDraft(events: readonly LedgerEvent[]): DraftState | undefined {
  const draftEvent = events.find((event) => event.type === 'operation-drafted');
  const rechecks = events.filter((event) => event.type === 'draft-seen-again');
  const [proposal, ...otherChoices] = (rechecks.at(-1) ?? draftEvent)?.data.choices ?? [];
  if (draftEvent === undefined || proposal === undefined) return undefined;
  const revision = rechecks.filter(({ data }) => data.isNews).length;
  return { choices: [proposal, ...otherChoices], revision, terms: draftEvent.data.terms };
}

/**
 * Returns whether home must be checked again before the proposal is final. A single timeout or a single check does not
 * justify a forced move.
 */
export const isAwaitingRecheck = ({ plan, facts: { home } }: Pick<PlanChoice, 'plan' | 'facts'>): boolean =>
  isMove(plan) && home !== undefined && (home.isUnconfirmed === true || (plan.forced && home.lookedAt.length === 1));

/**
 * Returns a fingerprint of the dialog's content, without constantly changing figures. It shows whether a recheck found
 * anything new.
 */
export const fingerprintChoices = (choices: readonly PlanChoice[]): string =>
  JSON.stringify(
    choices.map(({ choice, plan, facts }) => [
      choice,
      plan.database.method,
      plan.maxLoss_s,
      facts.assessment?.objections.map(({ code }) => code),
      facts.data?.map(({ loss }) => loss),
      (facts.warnings?.length ?? 0) - (facts.sampledWarningCount ?? 0),
      facts.home?.parts.map(({ verdict }) => verdict),
    ]),
  );
