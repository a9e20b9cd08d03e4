import type { Note } from '../events/notes.ts';

export const formatSeparation = ({ isAhead, partner, region }: Extract<Note, { kind: 'partner-separated' }>): string =>
  `Writes may fail: ${partner} shares a database and ${isAhead ? 'has left for' : 'is still in'} ${region}`;
