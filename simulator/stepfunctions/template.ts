import { isArray, isObject, type Json, type JsonObject } from './json.ts';
import { lookUp, type Path, PathProblem, parsePath, resolve } from './path.ts';

/** The data that paths read: `$` is the input, `$$` the context object. */
export interface Sight {
  readonly input: Json;
  readonly context: JsonObject;
}

/**
 * Parses the path in a field `x.$`. Throws PathProblem if it is invalid or an intrinsic function, which Muster's state
 * machines do not use.
 */
export function pathIn(text: string): Path {
  const name = /^States\.\w+/.exec(text)?.[0];
  if (name !== undefined) throw new PathProblem(`the intrinsic function ${name} is not simulated`);
  return parsePath(text);
}

/** The value of a field that holds a path. */
export function evaluateText(text: string, field: string, sight: Sight): Json {
  const path = pathIn(text);
  const found = lookUp(path, path.context ? sight.context : sight.input);
  if (found !== undefined) return found;
  const input = JSON.stringify(path.context ? sight.context : sight.input);
  throw new PathProblem(
    `The JSONPath '${text}' specified for the field '${field}' could not be found in the input '${input}'`,
  );
}

/** Applies InputPath, OutputPath or ItemsPath. A null path gives the empty object. */
export function select(path: string | null | undefined, sight: Sight): Json {
  if (path === undefined) return sight.input;
  if (path === null) return {};
  const found = parsePath(path);
  return resolve(found, found.context ? sight.context : sight.input);
}

/** A payload template (Parameters, ResultSelector, ItemSelector): fields that end in `.$` are replaced. */
export function fill(template: Json, sight: Sight): Json {
  if (isArray(template)) return template.map((item) => fill(item, sight));
  if (!isObject(template)) return template;
  return Object.fromEntries(
    Object.entries(template).map(([name, value]) => {
      if (!name.endsWith('.$')) return [name, fill(value, sight)];
      if (typeof value !== 'string') throw new PathProblem(`The value of the field '${name}' must be a string`);
      return [name.slice(0, -2), evaluateText(value, name, sight)];
    }),
  );
}

/** Calls `check` for every path in a payload template. */
export function eachExpression(template: Json, check: (text: Json, field: string) => void): void {
  if (isArray(template)) for (const item of template) eachExpression(item, check);
  else if (isObject(template)) {
    for (const [name, value] of Object.entries(template)) {
      if (name.endsWith('.$')) check(value, name);
      else eachExpression(value, check);
    }
  }
}
