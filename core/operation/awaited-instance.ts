import { findPlannedInstance } from '../data/added-instance.ts';
import type { Operation } from './operation.ts';

export const findInstanceReadyTime = ({ notes }: Operation): string | undefined =>
  notes.find(({ note }) => note.kind === 'instance-serves')?.at;

/** Returns whether home is reachable, and the standby cluster has no instance for Aurora to promote yet. Pure. */
export const isAwaitingInstance = (operation: Operation): boolean =>
  findPlannedInstance(operation.plan, 'before-move') !== undefined &&
  operation.facts.verdict !== 'lost' &&
  operation.steps.get('promote-database')?.status !== 'done' &&
  findInstanceReadyTime(operation) === undefined;
