import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { colorText, getLayout } from '../../client/layout.ts';
import { isMapping } from '../../core/base/config/key-paths.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { getMode, mayDeleteDatabase } from '../../core/base/mode.ts';
import { listPersonAccounts } from '../../core/base/people.ts';
import { withoutApplicationNames } from '../../core/config/application-names.ts';
import { NOT_SHOWN_TEXT } from '../../core/config/secret-headers.ts';
import { restartsTasks } from '../../core/config/task-restart.ts';
import { hasDatabase } from '../../core/data/kinds.ts';
import { unique } from '../../infra/grants/grant.ts';
import { formatModeRights } from '../doctor/mode.ts';

interface Change {
  readonly path: readonly string[];
  readonly before: unknown;
  readonly after: unknown;
}

/** The keys that say who may move production, and what Muster may do. */
const AUTHORITY_PATTERN =
  /^(people|approvals|breakGlass|slack\.(approverGroup|team_id|app_id)|deployment\.(observeOnly|permissionsBoundary|resourcePrefix)|applications\.[^.]+\.(mode|approvers|armed|database\.mayDelete))(\.|$)/;

/** Returns a section of the plan, or nothing if it has no lines. */
export const formatSection = (title: string, lines: readonly string[]): string =>
  lines.length === 0 ? '' : `\n${title}\n  ${lines.join('\n  ')}\n`;

/** Returns what differs between two configurations, removals first, and a last line that names those again. */
export function describeChanges(deployed: Config, config: Config): { text: string; warning: string } {
  const changes = listChanges(toComparable(deployed), toComparable(config), []);
  const removals = changes.filter(isRemoval);
  const rest = changes.filter((change) => !removals.includes(change));
  const isAuthority = ({ path }: Change): boolean => AUTHORITY_PATTERN.test(path.join('.'));
  const format = (change: Change): string => formatChange(change, deployed, config);
  const removes = colorText('REMOVES', 'red', getLayout());
  const text = [
    formatSection(`Compared with what is deployed, this ${removes}:`, removals.map(format)),
    formatSection('It changes who may do what:', rest.filter(isAuthority).map(format)),
    formatSection('It adds or changes:', rest.filter((change) => !isAuthority(change)).map(format)),
  ].join('');

  const lost = removals.map(({ path, after }) => `${Array.isArray(after) ? 'items of ' : ''}${path.join('.')}`);
  return { text, warning: lost.length === 0 ? '' : `\nThis plan ${removes} ${lost.join(', ')}.` };
}

function isRemoval({ path, before, after }: Change): boolean {
  if (Array.isArray(before) && Array.isArray(after)) return after.length < before.length;
  return after === undefined || (path[2] === 'approver' && !after);
}

/** States the defaults that the parser leaves out: a deleted line `mode: drill` is no removal, but the right to move. */
function toComparable(config: Config): unknown {
  const written = withoutApplicationNames(config);
  const applications = Object.entries(written.applications).map(([name, app]) => [
    name,
    {
      ...app,
      ...(hasDatabase(app) && { database: { ...app.database, mayDelete: mayDeleteDatabase(app) } }),
      mode: getMode(app),
      approvers: app.approvers ?? 'all approvers',
      restartTasks: restartsTasks(config.applications[name] ?? app),
    },
  ]);
  const slack = { ...written.slack, approverGroup: written.slack.approverGroup ?? 'no restriction' };
  return JSON.parse(JSON.stringify({ ...written, slack, applications: Object.fromEntries(applications) }));
}

function listChanges(before: unknown, after: unknown, path: readonly string[]): readonly Change[] {
  if (isDeepStrictEqual(before, after)) return [];
  // A new application is too long for one line, and has keys that say who may do what.
  const isApplication = path.length === 2 && path[0] === 'applications';
  const [old, now] = [toEntries(before ?? (isApplication ? {} : undefined)), toEntries(after)];
  if (old === undefined || now === undefined) return [{ path, before, after }];

  const keys = unique([...old.keys(), ...now.keys()]);
  const changes = keys.flatMap((key) => listChanges(old.get(key), now.get(key), [...path, key]));
  const isReordered = Array.isArray(before) && String(keys.filter((key) => now.has(key))) !== String([...now.keys()]);
  return isReordered ? [...changes, { path, before: [...old.keys()], after: [...now.keys()] }] : changes;
}

/** A list goes by its items' names if it can, so that the removal of one service does not change all behind it. */
function toEntries(value: unknown): ReadonlyMap<string, unknown> | undefined {
  if (!Array.isArray(value)) return isMapping(value) ? new Map(Object.entries(value)) : undefined;
  const named = new Map(value.map((item) => [item?.name ?? item?.home, item]));
  return named.size === value.length && [...named.keys()].every((name) => typeof name === 'string') ? named : undefined;
}

function formatChange({ path, before, after }: Change, deployed: Config, config: Config): string {
  const [section, name = '', key] = path;
  const sign = after === undefined ? '-' : before === undefined ? '+' : '~';
  const { applications, people } = after === undefined ? deployed : config;
  const [app, person] = [section === 'applications' && applications[name], section === 'people' && people[name]];

  const values = [before, after].flatMap((value) => (value === undefined ? [] : formatValue(path, value)));
  const line = `${sign} ${path.join('.')}: `;
  const isDefault = app && after !== undefined && Reflect.get(app, key ?? '') === undefined;
  const change = values.join(' → ') + (isDefault ? ' (the default)' : '');
  if (app && key === undefined) return `${line}Muster will neither watch, drill nor move it`;
  if (app && key === 'mode') return `${line}${change}. ${formatModeRights(app)}`;
  if (person && (key === 'approver' || (key === undefined && person.approver)))
    return `${line}${formatValue(path, person.name)} (${listPersonAccounts(person).join(', ')}) ${after ? 'becomes an' : 'is no longer an'} approver`;
  return line + change;
}

/** A plan ends up in the logs of CI, which more people may read than the repository. */
function formatValue(path: readonly string[], value: unknown): string {
  const hide = (key: unknown, item: unknown): unknown => (key === 'externalId' ? NOT_SHOWN_TEXT : item);
  return stringify(hide(path.at(-1), value), hide, {
    collectionStyle: 'flow',
    flowCollectionPadding: false,
    lineWidth: 0,
  })
    .trim()
    .replace(/\s*\n\s*/g, ' ');
}
