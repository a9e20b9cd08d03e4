import type { HomeVerdict } from '../../plan/home.ts';
import { isFenceConfirmed } from '../fence/observation.ts';
import type { EventData, LedgerEvent } from '../ledger.ts';

type TimestampedEventData<T extends keyof EventData> = EventData[T] & { readonly at: string };

/** `fenced`: users are turned away there, or nothing runs. `open`: it may serve again. The others are what answers. */
interface HomeState {
  readonly at: string;
  readonly state: HomeVerdict | 'fenced' | 'open';
}

/** What the reconciler saw and did at home, during the operation and after its end. */
export interface HomeHistory {
  /** The last verdict on the fence. */
  readonly fence: TimestampedEventData<'fence-observed'> | undefined;
  /** The verdict before it. */
  readonly previousFence?: TimestampedEventData<'fence-observed'> | undefined;
  /** The reconciler's changes. */
  readonly fenceActs: readonly TimestampedEventData<'fence-acting'>[];
  /** Undefined while the fence stands. */
  readonly fenceLifted: (TimestampedEventData<'fence-lifted'> & { readonly by: string }) | undefined;
  /** People have accepted a mode under which Muster cannot keep this operation's fence or undo its changes. */
  readonly isAbandoned?: boolean;
  /** When the fence was raised again after a lift. Left out unless it was, and stands. */
  readonly fencedSince?: string;
  /** The last verdict on home during this operation. Undefined if it is still the plan's. */
  readonly lastObservation: TimestampedEventData<'home-observed'> | undefined;
  /** Home as it was seen since the plan, oldest first. */
  readonly states: readonly HomeState[];
  /** When the reconciler last saw home answer. Undefined if it never did. */
  readonly answeredAt: string | undefined;
  /** When home was last allowed to work again. Earlier observations of home prove nothing any more. */
  readonly openedAt: string | undefined;
  /** When home first served users whom Muster could not move. It was stopped then, and its database was no writer any more. */
  readonly reopenedAt?: string;
  /** Undefined if nothing at home was restored yet. */
  readonly restoration: TimestampedEventData<'home-restored'> | undefined;
  /** What people were told to do. Undefined if nothing blocks the intent. */
  readonly intentBlocked: TimestampedEventData<'intent-blocked'> | undefined;
  /** When what was moved outside Muster was last back. */
  readonly intentMetAt: string | undefined;
  /** The old side after the bake of a planned move. Undefined while it keeps its capacity. */
  readonly scaledIn: TimestampedEventData<'side-scaled-in'> | undefined;
  /**
   * The last state of Aurora's snapshot with the old writer's unreplicated writes. Undefined while the reconciler
   * searches, or if it need not.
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
    case 'fence-acting':
      return { ...home, fenceActs: [...home.fenceActs, { ...event.data, at }] };
    case 'fence-lifted': {
      // The newest: a call since an earlier one fenced home again.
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
      return { ...home, scaledIn: { ...event.data, at } };
    case 'rescue-observed':
      return { ...home, rescue: { ...event.data, at } };
    default:
      return home;
  }
}

/** Another try of the move fences home again after a lift, also if AWS gives that try up too. */
export function withFenceRenewed(home: HomeHistory, moveAttemptTimes: readonly (string | undefined)[]): HomeHistory {
  const fencedSince = moveAttemptTimes.reduce<string>((latest, at = '') => (at > latest ? at : latest), '');
  return fencedSince > (home.fenceLifted?.at ?? '~')
    ? { ...home, fencedSince, fenceLifted: undefined, restoration: undefined }
    : home;
}
