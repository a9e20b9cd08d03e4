import { groupBy } from '../../base/group-by.ts';
import type { Container } from '../containers.ts';

const BASE64_PATTERN = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}(==)?|[A-Za-z0-9+/]{3}=?)?$/;
const ASSIGNMENT_PATTERN = /(?<![\w$])([A-Z][A-Z0-9_]*)=(?:"([^"]*)"|'([^']*)'|([^\s"';>]*))/g;
/** What may stand before an assignment that always takes effect: in a shell, a unit of systemd or `docker run`. */
const LEAD_PATTERN = /^\s*(export |echo ["']?|Environment="?|([^&|]* )?(-e|--env) ["']?)?$/;
const BRANCH_START_PATTERN = /(^|[;&|{]|\bthen|\belse|\bdo)\s*(if|case)\s/g;
const BRANCH_END_PATTERN = /(^|;)\s*(fi|esac)\b/g;

/**
 * Returns the variables to which a script gives one literal value, outside its branches. One script may serve both
 * regions, so any other assignment of the name leaves its value unknown.
 */
export function parseUserData(base64: string): Container['environment'] {
  const script = BASE64_PATTERN.test(base64) ? atob(base64) : '';
  const assignments: { readonly name: string; readonly value: string; readonly isCertain: boolean }[] = [];
  // A condition may stand on the line before its command.
  const lines = script
    .replace(/^\s*#.*/gm, '')
    .replace(/(&&|\|\|)[\s\\]+/g, '$1 ')
    .split('\n');
  let depth = 0;
  for (const line of lines) {
    depth += line.match(BRANCH_START_PATTERN)?.length ?? 0;
    for (const { 1: name = '', 2: quoted, 3: singleQuoted, 4: bare = '', index } of line.matchAll(ASSIGNMENT_PATTERN)) {
      const value = quoted ?? singleQuoted ?? bare;
      const isLiteral = value !== '' && !/[$`]|\{\{/.test(value);
      assignments.push({ name, value, isCertain: isLiteral && depth === 0 && LEAD_PATTERN.test(line.slice(0, index)) });
    }
    depth -= line.match(BRANCH_END_PATTERN)?.length ?? 0;
  }

  return [...groupBy(assignments, ({ name }) => name)].flatMap(([name, all]) => {
    const certain = all.find(({ isCertain }) => isCertain);
    return certain && all.every(({ value }) => value === certain.value) ? { name, value: certain.value } : [];
  });
}
