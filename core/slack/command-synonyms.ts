import { normalizeTypedName } from '../base/name-matching.ts';
import { findNearestWord } from '../base/nearest.ts';

/** What other tools call a command, without spaces and hyphens. Muster names the command, and never runs it. */
const COMMAND_SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  failover: ['promote'],
  switchover: ['promote'],
  switchback: ['failback'],
  // Before the point of no return, and after it.
  rollback: ['abort', 'failback'],
  undo: ['abort', 'failback'],
  revert: ['abort', 'failback'],
  drain: ['take-out'],
  evacuate: ['take-out'],
  cancel: ['abort'],
  stop: ['abort'],
  reject: ['decline'],
  deny: ['decline'],
  freeze: ['lock'],
  unfreeze: ['unlock'],
};

const normalizeSpelling = (text: string): string => normalizeTypedName(text).replaceAll('-', '');

/** Returns the commands that a typed name may mean, and the one or two words that make the name. */
export function suggestCommands(
  commands: readonly string[],
  [name = '', nextWord]: readonly string[],
): { readonly typedName: string; readonly suggestions: readonly string[] } {
  const bySpelling = new Map<string, readonly string[]>([
    ...commands.map((command) => [normalizeSpelling(command), [command]] as const),
    ...Object.entries(COMMAND_SYNONYMS),
    // In a terminal, `rehearse` is a command of its own.
    ...(commands.includes('rehearse') ? [] : ['rehearse', 'rehearsal'].map((word) => [word, ['drill']] as const)),
    ...(commands.includes('validate') ? ['check', 'lint'].map((word) => [word, ['validate']] as const) : []),
  ]);
  const twoWordMatch = nextWord === undefined ? undefined : bySpelling.get(normalizeSpelling(`${name}${nextWord}`));
  if (twoWordMatch !== undefined) return { typedName: `${name} ${nextWord}`, suggestions: twoWordMatch };
  return {
    typedName: name,
    suggestions: bySpelling.get(findNearestWord(normalizeSpelling(name), [...bySpelling.keys()]) ?? '') ?? [],
  };
}
