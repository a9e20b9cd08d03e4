import { createHash } from 'node:crypto';

/** Returns the hash of a text. An approval is valid only for the plan whose canonical text has the approved hash. */
export const hashText = (text: string): string => createHash('sha256').update(text, 'utf8').digest('hex');
