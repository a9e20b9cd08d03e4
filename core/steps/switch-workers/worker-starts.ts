import type { Operation } from '../../operation/operation.ts';

/** Returns whether the reconciler has confirmed the start of every worker that the move failed to start. */
export const wereLateWorkersStarted = ({ notes }: Operation): boolean =>
  notes.some(({ note }) => note.kind === 'workers-started');

/** Returns whether the reconciler confirmed the start of this worker while other workers were still off. */
export const wasLateWorkerStarted = ({ notes }: Operation, section: 'services' | 'workers', name: string): boolean =>
  notes.some(({ note }) => note.kind === 'some-workers-started' && note[section].includes(name));
