import { readFileSync } from 'node:fs';
import type { Line } from './truth.ts';

/** Reads the file that `muster lost-rows` has written. */
export const readList = (file: string): readonly Line[] =>
  readFileSync(file, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
