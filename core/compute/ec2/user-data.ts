import { groupBy } from '../../base/group-by.ts';
import type { Container } from '../containers.ts';

const ASSIGNMENT_PATTERN = /^([ \t]*)(?:export |echo ["']?|-e |Environment="?)?([A-Z][A-Z0-9_]*)=["']?([^\s"']*)/gm;

/** Returns the variables to which a script gives one literal value, outside its branches. */
export function parseUserData(base64: string): Container['environment'] {
  const script = /^[\w+/]*={0,2}$/.test(base64) ? atob(base64) : '';
  const hasBranches = /^\s*(if|case) /m.test(script);
  const assignments = [...script.matchAll(ASSIGNMENT_PATTERN)].map(([, indent, name = '', value = '']) => ({
    name,
    value,
    isCertain: !/[$`]/.test(value) && !(hasBranches && indent !== ''),
  }));
  return [...groupBy(assignments, ({ name }) => name)].flatMap(([name, [first, ...others]]) =>
    first?.isCertain && others.every(({ value }) => value === first.value) ? { name, value: first.value } : [],
  );
}
