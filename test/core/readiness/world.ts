import * as v from 'valibot';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import type { ReadAction } from '../../../core/checks/actions.ts';
import {
  type CheckOutcome,
  type ReadAws,
  ReadError,
  type ReadinessCheck,
  type ReadRequest,
  runCheckSafely,
} from '../../../core/checks/check.ts';
import { freezeDeeply } from '../../freeze.ts';
import { getShop } from '../fixture.ts';

/** AWS's answer to one action, or a function that computes it from the request. */
type Answer = object | ((question: ReadRequest<unknown>) => object);
export type Answers = { readonly [Action in ReadAction]?: Answer };

/**
 * A case that must not pass. `finds` is the verdict and id of the first finding, such as `fail: private-zone`. In a
 * pair, `named` is a text that the finding's message must contain.
 */
export type Row = readonly [
  what: string,
  answers: Answers,
  finds: string | readonly [found: string, named: string],
  app?: ApplicationConfig,
];

export const inStandby = ({ region }: ReadRequest<unknown>): boolean => region === 'us-west-2';

/** The time at which the checks run. */
export const NOW = '2026-11-20T03:00:00.000Z';
export const gone = (what: string): ReadError => new ReadError('absent', what, `there is no ${what}`, 'create it');

/**
 * Returns a reader of AWS that gives these answers, and validates them as the product does. It throws for any other
 * action.
 */
export const fakeAnswers =
  (answers: Answers): ReadAws =>
  async (question) => {
    const found = answers[question.action];
    if (found === undefined) throw new Error(`the test answers nothing to ${question.action} in ${question.region}`);
    const answer = typeof found === 'function' ? found(question) : found;
    const parsed = v.safeParse(question.schema, answer);
    if (!parsed.success) throw new ReadError('nonsense', question.action, `nonsense of ${question.action}`, '');
    return freezeDeeply(parsed.output);
  };

/** Returns the example's `shop` with a cache, a table and a pair of buckets, so that their checks apply too. */
export function ready(): ApplicationConfig {
  const app = getShop();
  const drill = {
    smokeTests: [],
    ...app.drill,
    tables: ['carts'],
    buckets: [{ home: 'assets-use1', standby: 'assets-usw2' }],
  };
  return { ...app, drill, caches: [{ globalDatastore: 'ldgnf-sessions', home: 'sessions', standby: 'sessions' }] };
}

/** Runs a check against these answers, and returns its outcomes. */
export function runCheckWith(
  check: ReadinessCheck,
  answers: Answers,
  app: ApplicationConfig = ready(),
): Promise<readonly CheckOutcome[]> {
  const context = { appName: 'shop', app, fleet: { shop: app }, read: fakeAnswers(answers), now: NOW };
  return runCheckSafely(() => check.run(context));
}

/** Runs a check, and returns each outcome as `pass`, or as its verdict and id. */
export const verdicts = async (...asked: Parameters<typeof runCheckWith>): Promise<readonly string[]> =>
  (await runCheckWith(...asked)).map((one) => (one.verdict === 'pass' ? 'pass' : `${one.verdict}: ${one.id}`));
