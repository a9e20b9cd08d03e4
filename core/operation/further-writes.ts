import type { Operation } from './operation.ts';

/** Returns how some of `verify`'s writes fail, or undefined if none does. A single routine write may pass meanwhile. */
export const findFurtherWriteFailure = ({ notes }: Pick<Operation, 'notes'>): string | undefined =>
  notes.map(({ note }) => note).findLast((note) => note.kind === 'further-writes')?.failure ?? undefined;
