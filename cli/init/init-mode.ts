import type { Mode } from '../../core/base/mode.ts';
import { requireMode } from '../usage.ts';
import type { InitQuestions } from './init-questions.ts';

const QUESTION = `What may Muster do? A higher mode needs a deployment, which may fail during an outage.
  observe  watch, alert and plan; the smallest deployment
  drill    also test the standby
  move     also promote and fail back
Mode (empty: observe)`;

/** Returns the mode from --mode or from a prompt. Returns undefined if there is neither the flag nor a terminal. */
export async function promptForMode(
  flagValue: string | undefined,
  { prompt, terminal }: InitQuestions,
): Promise<Mode | undefined> {
  if (flagValue === undefined && terminal === undefined) return undefined;
  return requireMode(await prompt('--mode', flagValue, QUESTION, (text) => requireMode(text || 'observe')));
}
