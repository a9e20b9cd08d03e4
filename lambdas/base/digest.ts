import { createHash } from 'node:crypto';

/** Returns the hash of a text. People's approval is bound to the hash of the plan's canonical text. */
export const hashText = (text: string): string => createHash('sha256').update(text, 'utf8').digest('hex');
