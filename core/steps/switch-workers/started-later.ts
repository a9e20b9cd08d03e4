import type { Operation } from '../../engine/operation.ts';

/** Returns whether the reconciler has seen all workers switched on that the move went on without. */
export const wereLateWorkersStarted = ({ notes }: Operation): boolean =>
  notes.some(({ note }) => note.kind === 'workers-started');

/** Returns whether it saw this one switched on while others were not. */
export const wasLateWorkerStarted = ({ notes }: Operation, section: 'services' | 'workers', name: string): boolean =>
  notes.some(({ note }) => note.kind === 'some-workers-started' && note[section].includes(name));
