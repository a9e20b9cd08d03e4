import type { GenericSchema } from 'valibot';
import type { AskFlag } from '../aws/flag-answer.ts';
import type { ApplicationLoad } from '../aws/load.ts';
import type { ApplicationConfig, Config } from '../base/config/schema.ts';
import type { Controller } from '../base/controllers.ts';
import type { LastWriter } from '../base/last-writer.ts';
import { withManualAdvice } from '../base/manual-advice.ts';
import type { ReadinessCheckId } from '../base/readiness-ids.ts';
import type { Side } from '../base/side.ts';
import type { ReadinessVerdict } from '../base/verdicts.ts';
import type { ReadAction } from './actions.ts';
import type { NeededRight } from './needed-right.ts';

/** An AWS call that only reads, as data. A check says what it needs to know, and not how to ask for it. */
export interface ReadRequest<T> {
  readonly action: ReadAction;
  readonly region: string;
  /** The URL to call, for a service whose endpoints belong to a resource. Left out: the region's own. */
  readonly endpoint?: string;
  readonly input: Readonly<Record<string, unknown>>;
  /** The required parts of the answer. An answer without them does not count, and no verdict relies on it. */
  readonly schema: GenericSchema<unknown, T>;
  /** Asks once more, although the same question has an answer already. */
  readonly isSecondTry?: boolean;
  /** What people read if AWS has no such resource. Left out: a sentence with the first name in `input`. */
  readonly ifMissing?: { readonly what: string; readonly fix: string };
}

/** Rejects with `ReadError`. The same question of several checks is one call. */
export type ReadAws = <T>(request: ReadRequest<T>) => Promise<T>;

/**
 * `absent`: the resource does not exist. `elsewhere`: its bucket is not in that region. `denied`: Muster has no permission to see
 * it. `silent`: the service gave no valid answer. `nonsense`: the answer lacks a required part.
 */
export type ReadFailureKind = 'absent' | 'elsewhere' | 'denied' | 'silent' | 'nonsense';

/** AWS did not answer a question. The same cause always has the same message, without times and request ids. */
export class ReadError extends Error {
  override readonly name = 'ReadError';
  readonly why: ReadFailureKind;
  /** The subject of the question. */
  readonly id: string;
  readonly fix: string;
  constructor(kind: ReadFailureKind, subjectId: string, message: string, fix: string) {
    super(message);
    this.why = kind;
    this.id = subjectId;
    this.fix = fix;
  }
}

/** The deployed Muster, for the checks of its own means. */
export interface Means {
  readonly askedBy: 'readiness' | 'drill' | 'doctor';
  readonly partition: string;
  readonly account: string;
  readonly prefix: string;
  /** Left out if the caller cannot reach the flag's endpoint. */
  readonly askFlag?: AskFlag | undefined;
  /** The rights to check now, or why there are none. */
  readonly rights: readonly NeededRight[] | 'passed-today' | 'not-due';
}

/** What the health endpoint has answered at the load balancers, and under the users' name. */
export interface EndpointAnswers {
  /** The sides whose load balancer is closed to Muster. */
  readonly closedSides: readonly Side[];
  /** The HTTP status at each load balancer. Undefined without an answer. */
  readonly statuses: Readonly<Record<Side, number | undefined>>;
  /** The response headers under the users' name. Undefined unless the endpoint passes there. */
  readonly frontHeaders: Readonly<Record<string, string>> | undefined;
}

export interface CheckContext {
  /** Only the hourly run has them, behind a front or with `verify.headers`. A laptop may not reach what Muster reaches. */
  readonly endpointAnswers?: EndpointAnswers | undefined;
  /** Left out before Muster is deployed. */
  readonly means?: Means | undefined;
  readonly appName: string;
  readonly app: ApplicationConfig;
  /** All that may move on the same day. */
  readonly fleet: Config['applications'];
  /** People have approved that its users are in the standby. What holds them there is then no fault. */
  readonly isIntendedInStandby?: boolean;
  /** Only the hourly run has the ledger. */
  readonly lastWriter?: LastWriter | undefined;
  /** The services in the standby whose scaling Muster has suspended, and will resume. */
  readonly servicesSuspendedByMuster?: readonly string[];
  /** A failback has left the standby, and Muster has not made it idle again yet. */
  readonly isScaleInPending?: boolean;
  /** Reads Muster's own account, also before a deployment. Left out if the caller cannot. */
  readonly readMusterAccount?: ReadAws | undefined;
  /** Only the hourly run has it. Doctor checks the topic once, with Muster's deployment. */
  readonly paging?: Config['paging'];
  /** The deployed Muster may be that of another muster.yaml, or missing. */
  readonly isBeforeDeploy?: boolean;
  /** Left out: the defaults. */
  readonly deployment?: Config['deployment'];
  /** The samples of the whole fleet. Only the hourly run has them. */
  readonly loadSamples?: readonly ApplicationLoad[];
  readonly read: ReadAws;
  /** UTC, ISO 8601. */
  readonly now: string;
}

/**
 * `id` identifies the fact within the application, and stays the same as long as the fact does. It contains no figure
 * that changes from hour to hour, because people would be told of it again. `what` describes the fact, and `fix` is the
 * command or change that corrects it. Only doctor shows the `what` of a pass. `skippedIdPrefix` names the findings that
 * were not looked for this time.
 */
export type CheckOutcome =
  | {
      readonly verdict: 'pass';
      readonly what?: string;
      readonly skippedIdPrefix?: string;
      readonly notChecked?: string;
    }
  | {
      readonly verdict: Exclude<ReadinessVerdict, 'pass'>;
      readonly id: string;
      readonly what: string;
      readonly fix: string;
      /** The key of the application in muster.yaml that keeps an armed Muster from moving. */
      readonly key?: string;
      readonly controller?: Controller;
    };

/** Doctor and readiness run the same checks. core/features/readiness/checks.ts lists them. */
export interface ReadinessCheck {
  /** Several kinds may share an id. Null if only doctor runs it: it compares muster.yaml with AWS before a deployment. */
  readonly id: ReadinessCheckId | null;
  readonly title: string;
  /** The effect on a move if it is not fixed. */
  readonly why: string;
  /** Doctor's status if it cannot read a part. Left out: a missing right skips an hourly check, and all else is unknown. */
  readonly unreadInDoctor?: 'unknown' | 'warn';
  /** Nothing judged: it does not concern this application. */
  readonly run: (context: CheckContext) => Promise<readonly CheckOutcome[]>;
}

export const PASS: CheckOutcome = { verdict: 'pass' };
export const pass = (what: string): CheckOutcome => ({ verdict: 'pass', what });
/** A part of a check that did not run. The earlier findings whose ids begin so are not solved. */
export const skip = (skippedIdPrefix: string): CheckOutcome => ({ verdict: 'pass', skippedIdPrefix });
/** Names a part of this application that Muster has no means to check. */
export const markNotChecked = (notChecked: string): CheckOutcome => ({ verdict: 'pass', notChecked });
export const warn = (id: string, what: string, fix: string): CheckOutcome => ({ verdict: 'warn', id, what, fix });
export const fail = (id: string, what: string, fix: string): CheckOutcome => ({ verdict: 'fail', id, what, fix });

/** Warns of a tool that may undo a move. Plans repeat this warning, and alerts name the tool. */
export const warnOfController = (controller: Controller, id: string, what: string, fix: string): CheckOutcome => ({
  verdict: 'warn',
  id,
  what,
  fix,
  controller,
});

/** Begins the id of a failure that holds only an armed promote. A promote that people approve works in spite of it. */
export const ARMING_ID_PREFIX = 'armed ';
export const isArmingFinding = ({ id }: { readonly id: string }): boolean => id.startsWith(ARMING_ID_PREFIX);

export const failArming = (id: string, key: string, what: string, fix: string): CheckOutcome => ({
  verdict: 'fail',
  id: `${ARMING_ID_PREFIX}${id}`,
  key,
  what,
  fix,
});

export const listNotChecked = (outcomes: readonly CheckOutcome[]): readonly string[] => [
  ...new Set(outcomes.flatMap((outcome) => (outcome.verdict === 'pass' && outcome.notChecked) || [])),
];

/** Returns whether a check has judged something, and found no fault. */
export const hasPassed = (outcomes: readonly CheckOutcome[]): boolean =>
  outcomes.every(({ verdict }) => verdict === 'pass') && outcomes.some((outcome) => !('notChecked' in outcome));

/** Judges several resources separately. If one cannot be read, the others are still judged. */
export async function checkEach<T>(
  resources: readonly T[],
  evaluate: (resource: T) => Promise<CheckOutcome | readonly CheckOutcome[]>,
): Promise<readonly CheckOutcome[]> {
  return (await Promise.all(resources.map((resource) => runCheckSafely(() => evaluate(resource))))).flat();
}

/** The one place where what was not answered becomes a verdict, which is never a pass. */
export async function runCheckSafely(
  evaluate: () => Promise<CheckOutcome | readonly CheckOutcome[]>,
): Promise<readonly CheckOutcome[]> {
  try {
    return [await evaluate()].flat();
  } catch (error) {
    if (!isReadError(error)) {
      const fix = 'this is a defect of Muster: report it with this message';
      return [
        { verdict: 'unknown', id: `defect ${String(error)}`, what: `the check itself failed: ${String(error)}`, fix },
      ];
    }
    const { why, id, message: what, fix } = error;
    return [{ verdict: why === 'absent' || why === 'elsewhere' ? 'fail' : 'unknown', id: `${why} ${id}`, what, fix }];
  }
}

/** Runs a check, and returns only fixes that the application's mode allows. Never rejects. */
export const runCheck = async (check: ReadinessCheck, context: CheckContext): Promise<readonly CheckOutcome[]> =>
  withManualAdvice(await runCheckSafely(() => check.run(context)), context.appName, context.app);

export const isPermissionDenied = (outcome: CheckOutcome): boolean =>
  outcome.verdict === 'unknown' && outcome.id.startsWith('denied ');

/** Undefined where there is no such thing. All else that was not answered stays unanswered. */
export async function ignoreAbsent<T>(pendingRead: Promise<T>): Promise<T | undefined> {
  try {
    return await pendingRead;
  } catch (error) {
    if (isReadError(error) && error.why === 'absent') return undefined;
    throw error;
  }
}

export const isReadError = (error: unknown): error is ReadError =>
  (error as { name?: unknown } | null)?.name === 'ReadError';
