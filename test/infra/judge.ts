import { readFileSync } from 'node:fs';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { type Asked, evaluate, like, list, type Statement } from '../../simulator/aws/policy-evaluator.ts';
import { CONDITIONS, conditionsOf, named, PATTERNS, shapeOf } from './granted-widely.ts';

/** A role as one configuration makes it, and all that its function was seen to need of it. */
export interface Held {
  readonly statements: readonly Statement[];
  readonly needed: readonly Asked[];
}

/** A statement's actions, resources and values of conditions, each on its own: whatever is granted must be needed by itself. */
function partsOf(one: Statement): readonly (readonly [part: string, uses: (asked: Asked) => boolean])[] {
  const values = Object.entries(one.Condition ?? {}).flatMap(([operator, keys]) =>
    operator === 'Null' ? [] : Object.entries(keys).flatMap(([key, each]) => list(each).map((value) => [key, value])),
  );
  return [
    ...list(one.Action).map((action) => [`${one.Sid} ${action}`, (asked: Asked) => asked.action === action] as const),
    ...list(one.Resource).map(
      (arn) => [`${one.Sid} on ${shapeOf(arn)}`, (asked: Asked) => like(arn, asked.resource)] as const,
    ),
    ...values.map(
      ([key = '', value = '']) =>
        [
          `${one.Sid} if ${key} ${shapeOf(value)}`,
          (asked: Asked) => list(asked.context[key] ?? []).some((has) => like(value, has)),
        ] as const,
    ),
  ];
}

/** Returns the granted parts that no role needed in any configuration. */
function unusedOf(name: string, roles: readonly Held[]): readonly string[] {
  const granted = new Set<string>();
  const used = new Set<string>();
  for (const { statements, needed } of roles) {
    for (const one of statements) {
      for (const [shape, uses] of partsOf(one)) {
        const part = named(name, shape);
        granted.add(part);
        if (!used.has(part) && needed.some((asked) => uses(asked) && evaluate([one], asked).allowed)) used.add(part);
      }
    }
  }
  return [...granted].filter((part) => !used.has(part)).sort();
}

/** Returns the entries for a function in unused-grants.md. */
const excusedOf = (name: string): readonly string[] =>
  EXCUSES.filter(({ of }) => of.includes(name)).flatMap(({ parts }) => parts);

const NAMES = MAIN_FUNCTIONS.map((spec) => spec.name);
const EXCUSES = [
  ...readFileSync(new URL('unused-grants.md', import.meta.url), 'utf8').matchAll(
    /^(all|[a-z].*):\n\n((?:- `.*`\n)+)/gm,
  ),
].map(([, who = '', lines = '']) => {
  const named = who.replace(/^all( but )?/, '').split(', ');
  return {
    of: who.startsWith('all') ? NAMES.filter((name) => !named.includes(name)) : named,
    parts: [...lines.matchAll(/`(.*)`/g)].map(([, part = '']) => part),
  };
});

/** `OpenListeners2`: a part of a long statement (infra/constructs/policy.ts). */
const sidOf = ({ Sid = '' }: Statement): string => Sid.replace(/\d+$/, '');

function tooWide(name: string, one: Statement): readonly string[] {
  const sid = sidOf(one);
  const patterns = list(one.Resource).filter((arn) => arn.includes('*'));
  const values = Object.values(one.Condition ?? {}).flatMap((keys) => Object.values(keys).flatMap(list));
  return [
    ...patterns.map((arn) => `${sid} ${named(name, shapeOf(arn))}`).filter((pattern) => !PATTERNS.has(pattern)),
    ...(conditionsOf(one.Condition) === (CONDITIONS[sid] ?? '')
      ? []
      : [`${sid} has other conditions: ${conditionsOf(one.Condition)}`]),
    // A partition of the ledger is the only value that is not written out.
    ...values.filter((value) => value.includes('*') && !/^[a-z]+#us-west-2#\*(\/index-\*)?$/.test(value)),
  ];
}

/** Returns the faults of a function's role. With `sid` it returns only those that concern the statement of this name. */
export function faultsOf(name: string, roles: readonly Held[], sid?: string): readonly string[] {
  const refused = roles.flatMap(({ statements, needed }) =>
    needed.filter((asked) => !evaluate(statements, asked).allowed),
  );
  const isAsked = (part: string): boolean => sid === undefined || part.startsWith(`${sid} `);
  const unused = unusedOf(name, roles).filter(isAsked);
  const excused = excusedOf(name).filter(isAsked);
  return [
    ...new Set(refused.map(({ action, resource }) => `${name} needs ${action} on ${resource}`)),
    ...unused.filter((part) => !excused.includes(part)).map((part) => `${name} has, and never needed: ${part}`),
    ...excused.filter((part) => !unused.includes(part)).map((part) => `${name} is excused for nothing: ${part}`),
    ...new Set(
      roles
        .flatMap(({ statements }) => statements.flatMap((one) => tooWide(name, one)))
        .map((wide) => `${name}: ${wide}`),
    ),
  ];
}

type Change = (one: Statement) => readonly Statement[];
const without = <T>(all: readonly T[], one: T): readonly T[] => all.filter((each) => each !== one);

/** Returns every mistake that a statement may contain by accident, each with its name. */
export function mutationsOf(one: Statement): readonly (readonly [string, Change])[] {
  const actions = list(one.Action);
  const resources = list(one.Resource).filter((arn) => arn !== '*');
  const operators = Object.keys(one.Condition ?? {});
  return [
    ['is removed', () => []],
    ...actions.map(
      (action) =>
        [`loses ${action}`, (each: Statement) => [{ ...each, Action: without(list(each.Action), action) }]] as const,
    ),
    ['may do more', (each) => [{ ...each, Action: [...list(each.Action), 'rds:ModifyGlobalCluster'] }]],
    ...resources.flatMap((arn) => {
      const change =
        (to: readonly string[]): Change =>
        (each) => [{ ...each, Resource: list(each.Resource).flatMap((has) => (has === arn ? to : [has])) }];
      return [
        [`has all beside ${arn}`, change([widened(arn)])] as const,
        [`has another beside ${arn}`, change([arn, `${arn.replace(/\*$/, '')}-of-others`])] as const,
      ];
    }),
    ...operators.map(
      (operator) =>
        [
          `forgets ${operator}`,
          (each: Statement) => {
            const { [operator]: _, ...Condition } = each.Condition ?? {};
            return [{ ...each, Condition }];
          },
        ] as const,
    ),
  ];
}

/** `...:cluster:shop` -> `...:cluster:*`; what ends in a pattern: everything. */
const widened = (arn: string): string => (/[:/]\*$/.test(arn) ? '*' : arn.replace(/[^:/]+$/, '*'));

/** The statement changed, and what it has to do with: other statements that grant the same actions, and who needs them. */
export function changed(roles: readonly Held[], target: Statement, change: Change): readonly Held[] {
  const actions = new Set(list(target.Action));
  return roles
    .filter(({ statements }) => statements.some(({ Sid }) => Sid === target.Sid))
    .map(({ statements, needed }) => ({
      needed: needed.filter(({ action }) => actions.has(action)),
      statements: statements
        .filter(({ Sid, Action }) => Sid === target.Sid || list(Action).some((action) => actions.has(action)))
        .flatMap((one) => (one.Sid === target.Sid ? change(one) : [one])),
    }));
}
