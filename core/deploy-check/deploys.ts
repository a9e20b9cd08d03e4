import { formatOverrideCommand } from '../base/printed-commands.ts';
import { isFencing } from '../operation/intent.ts';
import type { Operation } from '../operation/operation.ts';
import { formatNoReturnCause } from '../wording/acts.ts';
import type { DroppedOperation } from './dropped.ts';
import type { AbandonedOperation } from './lowered.ts';

/** The value of `-c deployDuringOperation=` that leaves out the check (infra/constructs/deploy-check.ts). */
export const SKIP_DEPLOY_CHECK = 'unchecked';

/** In `-c deployDuringOperation=`, marks an operation that the new muster.yaml may drop. */
export const FORGET_PREFIX = 'forget:';

/** Returns the words in the value of `-c deployDuringOperation=`. */
export const parseOverrides = (text: string): readonly string[] => text.split(',').flatMap((word) => word.trim() || []);

export type DeployDecision =
  /** `overriddenOperations` are running operations that a person named, so that the deploy may go on. */
  | { readonly isAllowed: true; readonly overriddenOperations: readonly Operation[] }
  | { readonly isAllowed: false; readonly why: string };

/**
 * Decides whether Muster may be deployed now. A deploy during an operation would change its functions, permissions and
 * configuration. To override the check, a person lists the id of each running operation, so an operation that starts
 * later still blocks the deploy. The prefix `forget:` on an id allows the new muster.yaml to drop that operation. Pure.
 */
export function decideDeploy(
  running: readonly Operation[],
  dropped: readonly DroppedOperation[],
  abandoned: readonly AbandonedOperation[],
  overriddenIdsText: string,
): DeployDecision {
  const overriddenIds = parseOverrides(overriddenIdsText);
  const loweringRefusal = formatLoweringRefusal(abandoned, overriddenIds);
  if (loweringRefusal !== undefined) return { isAllowed: false, why: loweringRefusal };
  if (running.some(({ id }) => !overriddenIds.includes(id)))
    return { isAllowed: false, why: formatDeployBlocked(running, overriddenIds) };
  // Dropping an operation needs its own `forget:` override. The plain id only accepts a code change during the
  // operation, and the person has not yet been warned that the fence would end.
  const toOverride = ({ id }: DroppedOperation): string => `${FORGET_PREFIX}${id}`;
  const refused = dropped.find((operation) => !overriddenIds.includes(toOverride(operation)));
  if (refused === undefined) return { isAllowed: true, overriddenOperations: running };
  const advice = refused.overrideAdvice ?? 'If you have shut the old services down for good';
  const command = formatOverrideCommand([...overriddenIds, toOverride(refused)]);
  return {
    isAllowed: false,
    why: `Nothing was deployed: ${refused.why} ${advice}: ${command}`,
  };
}

/**
 * Returns the refusal of a deploy whose lower `mode` would abandon operations, or undefined if all are overridden. A
 * running operation also needs `forget:`, because its plain id only accepts a code change.
 */
function formatLoweringRefusal(
  abandoned: readonly AbandonedOperation[],
  overriddenIds: readonly string[],
): string | undefined {
  const listOverrides = ({ operation: { id, ended } }: AbandonedOperation): readonly string[] =>
    ended === undefined ? [id, `${FORGET_PREFIX}${id}`] : [id];
  const refused = abandoned.filter((entry) => listOverrides(entry).some((word) => !overriddenIds.includes(word)));
  // Only the first operation is explained, so sort fences before less dangerous work, such as a newer pre-warm.
  const [first, ...others] = refused.toSorted(
    (a, b) => Number(isFencing(b.operation)) - Number(isFencing(a.operation)),
  );
  if (first === undefined) return undefined;
  const othersText = others.length === 0 ? '' : ' The other operations below have a fence or open work too.';
  const command = formatOverrideCommand([...overriddenIds, ...refused.flatMap(listOverrides)]);
  return `Nothing was deployed: ${first.why}${othersText} To take that over yourself, pass this value to muster package --deploy-during-operation, or run: ${command}`;
}

function formatDeployBlocked(running: readonly Operation[], overriddenIds: readonly string[]): string {
  const [firstOperation] = running;
  const runningText = running.map(formatRunningOperation).join('; ');
  const command = formatOverrideCommand([...overriddenIds, ...running.map(({ id }) => id)]);
  return `Nothing was deployed: ${runningText}. A deployment would change functions and rights under it. Wait until it has ended (/dr status ${firstOperation?.application}), then deploy again. In an emergency: ${command}`;
}

/** Returns an operation in words: since when it runs, and whether it can still be stopped. */
export function formatRunningOperation({ id, request: { requestedAt, draftedAt }, noReturn }: Operation): string {
  const noReturnNote = noReturn === undefined ? '' : `, past the point of no return (${formatNoReturnCause(noReturn)})`;
  return `${id} is running since ${(requestedAt ?? draftedAt).slice(11, 16)} UTC${noReturnNote}`;
}

export const formatDeployCheckFailure = (why: string): string =>
  `Nothing was deployed: Muster could not see whether an operation is running (${why}). Deploy again in a minute. If it stays so, look at /dr status yourself; when none is running, or in an emergency: ${formatOverrideCommand([SKIP_DEPLOY_CHECK])}`;
