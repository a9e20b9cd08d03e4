import type { EventData } from '../ledger.ts';
import type { Operation } from '../operation.ts';
import type { StepId } from '../steps.ts';
import { isHomeLost } from './lost-region.ts';
import type { StepState } from './steps.ts';

type StoredPause = EventData['step-paused'];
type FoldState = Pick<Operation, 'activity' | 'facts' | 'home' | 'lostRegion' | 'plan'>;

interface PauseRules {
  /** The field of the event that stores this cause. */
  readonly flag: keyof StoredPause;
  /** Skip is not offered, because the next step would pause too. */
  readonly pausesEveryStep?: true;
  /** Returns whether the event of this time ends the pause. Left out if only people or the step do. */
  readonly isOver?: (state: FoldState, at: string) => boolean;
}

type PauseCause = 'interrupted' | 'region-lost' | 'writer-back' | 'gate' | 'wave' | 'question' | 'stalled';

export const PAUSE_RULES: Readonly<Record<PauseCause, PauseRules>> = {
  // One Retry settles the interruption, and so continues parallel steps too.
  interrupted: {
    flag: 'isAfterInterruption',
    pausesEveryStep: true,
    isOver: ({ activity }, at) => activity?.settledAt === at && activity.interruption === undefined,
  },
  'region-lost': { flag: 'lostRegion', isOver: ({ lostRegion }) => lostRegion === undefined },
  'writer-back': { flag: 'isWriterBack', pausesEveryStep: true },
  // Users of a lost home have nothing to stay for.
  gate: { flag: 'isGate', isOver: isHomeLost },
  wave: { flag: 'isOfWave' },
  question: { flag: 'isQuestion' },
  stalled: { flag: 'isStalled' },
};

export interface Pause extends Pick<StoredPause, 'why' | 'deadline' | 'nonce' | 'canSkip' | 'commands'> {
  readonly at: string;
  /** Undefined if the step itself has given up. */
  readonly cause?: PauseCause | undefined;
}

export const findPauseCause = (stored: StoredPause): PauseCause | undefined =>
  (Object.keys(PAUSE_RULES) as PauseCause[]).find((cause) => stored[PAUSE_RULES[cause].flag] !== undefined);

export function endResolvedPauses(at: string, state: FoldState & { readonly steps: Map<StepId, StepState> }): void {
  for (const step of state.steps.values()) {
    if (step.pause?.cause !== undefined && PAUSE_RULES[step.pause.cause].isOver?.(state, at))
      state.steps.set(step.step, { ...step, status: 'running', pause: undefined, resumedAt: at });
  }
}
