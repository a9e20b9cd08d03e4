import type { ChoiceRule, ChoiceState } from './asl.ts';
import { isObject, type Json } from './json.ts';
import { lookUp, PathProblem, parsePath } from './path.ts';
import type { Sight } from './template.ts';

/**
 * The comparisons that the machines here need. Each is false if a value is of another type
 * (https://docs.aws.amazon.com/step-functions/latest/dg/state-choice.html).
 */
const COMPARISONS: Readonly<Record<string, { readonly of: string; readonly holds: (a: Json, b: Json) => boolean }>> = {
  StringEquals: { of: 'string', holds: (a, b) => a === b },
  NumericLessThanEquals: { of: 'number', holds: (a, b) => Number(a) <= Number(b) },
  NumericGreaterThanEquals: { of: 'number', holds: (a, b) => Number(a) >= Number(b) },
};
const IS_PRESENT = 'IsPresent';

/** The next state's name; undefined when no rule matches and there is no Default. */
export function choose(state: ChoiceState, sight: Sight): string | undefined {
  return state.Choices.find((rule) => holds(rule, sight))?.Next ?? state.Default;
}

function holds(rule: ChoiceRule, sight: Sight): boolean {
  if (rule.And) return rule.And.every((inner) => holds(inner, sight));
  if (rule.Not) return !holds(rule.Not, sight);
  const path = parsePath(rule.Variable ?? '');
  // A path with wildcards that finds nothing finds an empty array, which is present.
  const found = lookUp(path, path.context ? sight.context : sight.input);
  if (IS_PRESENT in rule) return (found !== undefined) === rule[IS_PRESENT];
  if (found === undefined) {
    throw new PathProblem(
      `Invalid path '${rule.Variable}': The choice state's condition path references an invalid value.`,
    );
  }
  return Object.entries(COMPARISONS).some(
    ([name, { of, holds }]) => name in rule && typeof found === of && holds(found, rule[name] as Json),
  );
}

const NO_OPERATORS = ['Variable', 'Next', 'Comment'];

/**
 * Returns why a Choice rule is invalid, or undefined. A valid rule has exactly one supported operator, valid paths, and
 * Next only at the top level.
 */
export function ruleProblem(rule: ChoiceRule, top: boolean): string | undefined {
  const [operator, ...others] = Object.keys(rule).filter((name) => !NO_OPERATORS.includes(name));
  if (operator === undefined || others.length > 0) return 'A choice rule has exactly one operator';
  if (top !== (rule.Next !== undefined)) return top ? 'A choice rule needs Next' : 'Next belongs to the outermost rule';
  if (operator === 'And' || operator === 'Not') {
    const inner = rule.And ?? (rule.Not ? [rule.Not] : []);
    const problems = inner.map((one) =>
      isObject(one as Json) ? ruleProblem(one, false) : 'A choice rule is an object',
    );
    return problems.find((problem) => problem !== undefined);
  }
  const of = operator === IS_PRESENT ? 'boolean' : COMPARISONS[operator]?.of;
  if (of === undefined) return `the choice operator ${operator} is not simulated`;
  if (typeof rule.Variable !== 'string') return 'A comparison needs Variable';
  parsePath(rule.Variable);
  return typeof rule[operator] === of ? undefined : `${operator} needs a ${of}`;
}
