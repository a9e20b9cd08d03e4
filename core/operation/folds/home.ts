import type { EventData, LedgerEvent } from '../../events/events.ts';
import { isFenceConfirmed } from '../../events/fence.ts';
import type { HomeVerdict } from '../../plan/placement/home.ts';

type TimestampedEventData<T extends keyof EventData> = EventData[T] & { readonly at: string };

/**
 * Home's state at one time. `fenced` means that it blocks users or runs nothing, and `open` that it may serve again.
 * The other values say how well home responds.
 */
interface HomeState {
  readonly at: string;
  readonly state: HomeVerdict | 'fenced' | 'open';
}

/** What the reconciler saw and did at home, during the operation and after its end. */
export interface HomeHistory {
  /** The latest observation of the fence. */
  readonly fence: TimestampedEventData<'fence-observed'> | undefined;
  /** The second-latest observation of the fence. */
  readonly previousFence?: TimestampedEventData<'fence-observed'> | undefined;
  /** Every state in which the reconciler has seen the fence, oldest first. */
  readonly fenceStates?: readonly TimestampedEventData<'fence-observed'>[];
  /** The changes that the reconciler made to fence home. */
  readonly fenceActs: readonly TimestampedEventData<'fence-acting'>[];
  /** When, why and by whom the fence was lifted. Undefined while the fence is in place. */
  readonly fenceLifted: (TimestampedEventData<'fence-lifted'> & { readonly by: string }) | undefined;
  /** True if the team has deployed a mode in which Muster cannot maintain this operation's fence or undo its changes. */
  readonly isAbandoned?: boolean;
  /** When the fence was applied again after being lifted. Set only while that renewed fence is in place. */
  readonly fencedSince?: string;
  /** The latest verdict on home during this operation. Undefined if the plan's verdict still holds. */
  readonly lastObservation: TimestampedEventData<'home-observed'> | undefined;
  /** When the reconciler last confirmed its records of home and users, which it otherwise writes only on a change. */
  readonly checkedAt?: string;
  /** The states of home observed since the plan was made, oldest first. */
  readonly states: readonly HomeState[];
  /** When the reconciler last saw home answer. Undefined if it never did. */
  readonly answeredAt: string | undefined;
  /** When home was last unfenced and restored. Observations of home from before that time are outdated. */
  readonly openedAt: string | undefined;
  /**
   * When Muster first reopened home for users that it could not move. By then, home had been stopped and its database
   * was no longer a writer.
   */
  readonly reopenedAt?: string;
  /** Undefined if nothing at home was restored yet. */
  readonly restoration: TimestampedEventData<'home-restored'> | undefined;
  /** Why the reconciler cannot reach the intended state, as reported to people. Undefined if nothing blocks it. */
  readonly intentBlocked: TimestampedEventData<'intent-blocked'> | undefined;
  /** When the intended state was last reached again after a change outside Muster. */
  readonly intentMetAt: string | undefined;
  /**
   * The scale-in of the source region `bake_minutes` after a planned move. Undefined while that region keeps its
   * capacity.
   */
  readonly scaledIn: TimestampedEventData<'side-scaled-in'> | undefined;
  /** The restart of the source region, which a planned move had stopped for a table. */
  readonly restarted?: TimestampedEventData<'side-scaled-in'>;
  /**
   * The latest state of the rescue snapshot, which holds the old writer's unreplicated writes. Undefined while the
   * reconciler searches for it, or if none is expected.
   */
  readonly rescue: TimestampedEventData<'rescue-observed'> | undefined;
}

export const EMPTY_HOME_HISTORY: HomeHistory = {
  fence: undefined,
  fenceActs: [],
  fenceLifted: undefined,
  lastObservation: undefined,
  states: [],
  answeredAt: undefined,
  openedAt: undefined,
  restoration: undefined,
  intentBlocked: undefined,
  intentMetAt: undefined,
  scaledIn: undefined,
  rescue: undefined,
};

export function foldHome(event: LedgerEvent, home: HomeHistory): HomeHistory {
  const { at } = event;
  const appendState = (state: HomeState['state']): Pick<HomeHistory, 'states'> => ({
    states: [...home.states, { at, state }],
  });
  switch (event.type) {
    case 'fence-observed':
      return {
        ...home,
        fence: { ...event.data, at },
        previousFence: home.fence,
        fenceStates: [...(home.fenceStates ?? []), { ...event.data, at }],
        ...(event.data.fence === 'unreachable' ? appendState('lost') : { answeredAt: at }),
        ...(isFenceConfirmed(event.data.fence) ? appendState('fenced') : {}),
        ...(event.data.isOpenForUsers && { ...appendState('open'), reopenedAt: home.reopenedAt ?? at }),
      };
    case 'home-observed':
      return {
        ...home,
        lastObservation: { ...event.data, at },
        ...appendState(event.data.verdict),
        ...(event.data.verdict === 'lost' ? {} : { answeredAt: at }),
      };
    case 'reconciler-ran':
      return event.data.observedAt === undefined ? home : { ...home, checkedAt: event.data.observedAt };
    case 'fence-acting':
      return { ...home, fenceActs: [...home.fenceActs, { ...event.data, at }] };
    case 'fence-lifted': {
      // Keep only the newest lift. After an earlier lift, another attempt at the move may have fenced home again.
      const fenceLifted = { ...event.data, by: event.by, at };
      const openedFields = event.data.restores ? { openedAt: at, ...appendState('open') } : {};
      return { ...home, fenceLifted, restoration: undefined, ...openedFields };
    }
    case 'mode-deployed':
      return { ...home, isAbandoned: event.data.isAbandoned };
    case 'home-restored':
      return { ...home, restoration: { ...event.data, at } };
    case 'intent-blocked':
      return { ...home, intentBlocked: { ...event.data, at } };
    case 'intent-met':
      return { ...home, intentBlocked: undefined, intentMetAt: at };
    case 'side-scaled-in':
      return { ...home, [event.data.isRestart ? 'restarted' : 'scaledIn']: { ...event.data, at } };
    case 'rescue-observed':
      return { ...home, rescue: { ...event.data, at } };
    default:
      return home;
  }
}

/** Cancels a lift of the fence if the move was attempted again afterwards, even if AWS abandoned that attempt too. */
export function withFenceRenewed(home: HomeHistory, moveAttemptTimes: readonly (string | undefined)[]): HomeHistory {
  const fencedSince = moveAttemptTimes.reduce<string>((latest, at = '') => (at > latest ? at : latest), '');
  return fencedSince > (home.fenceLifted?.at ?? '~')
    ? { ...home, fencedSince, fenceLifted: undefined, restoration: undefined }
    : home;
}
