import { type Capacity, MINIMUM_HELD_MINUTES } from '../aws/capacity.ts';
import { findIntentHolder, getIntent } from './intent.ts';
import type { Operation } from './operation.ts';
import { getApprovedApp } from './terms.ts';
import { getPreviousCapacity } from './undo.ts';
import { isWorkDue } from './work-due.ts';

/** A service whose minimum Muster has raised to `held`. `min` is what it gets back. */
export interface HeldMinimum {
  readonly service: string;
  readonly held: number;
  readonly min: number;
}

const listChanges = (operations: readonly Operation[]) =>
  operations.flatMap(({ steps }) =>
    [...steps.values()].flatMap(({ acts }) => acts.flatMap(({ change }) => change ?? [])),
  );

/** Returns whether a minimum that followed the load would show as a change in the infrastructure code's plan. */
const differsFromCode = (holder: Operation): boolean =>
  (getApprovedApp(holder)?.infrastructureCode?.plans.length ?? 0) > 0 && (holder.facts.load?.grown.length ?? 0) > 0;

/** Returns the minimums to give back now. An expired request may have raised them, before the one that moved. Pure. */
export function listHeldMinimums(
  holder: Operation,
  newestFirst: readonly Operation[],
  now_ms: number,
  /** That step asks before its start is recorded. */
  isCodePlanned = holder.steps.has('restore-infrastructure-code'),
): readonly HeldMinimum[] {
  const since = holder.steps.get('verify')?.endedAt ?? holder.ended?.at;
  if (since === undefined || holder.notes.some(({ note }) => note.kind === 'minimum-released')) return [];
  const held_ms = isCodePlanned && differsFromCode(holder) ? 0 : MINIMUM_HELD_MINUTES * 60_000;
  if (!isWorkDue(Date.parse(since) + held_ms, undefined, now_ms)) return [];
  const { region, services } = getIntent(holder).capacity;
  const older = newestFirst.slice(newestFirst.indexOf(holder) + 1);
  const lastMove = findIntentHolder(older);
  // Their pre-warm was still there, and the load may have given them another count.
  const expiredRequests = older
    .slice(0, lastMove && older.indexOf(lastMove))
    .filter(({ ended, undone }) => ended?.outcome === 'expired' && undone === undefined);
  return services.flatMap(({ service, min: plannedMin, desired }) => {
    const listRaises = (operations: readonly Operation[]) =>
      listChanges(operations)
        .filter((change) => change.region === region && change.resource.name === service)
        .map((change) => ({ from: getPreviousCapacity(change).min ?? 0, to: (change.after as Capacity).min ?? 0 }))
        .filter(({ from, to }) => from !== to);
    const leftoverRaises = listRaises(expiredRequests);
    const heldMin = Math.max(desired, ...leftoverRaises.map(({ to }) => to));
    const minBeforeRaise = listRaises(newestFirst).find(({ to }) => to === heldMin)?.from ?? heldMin;
    const originalMin = leftoverRaises.reduce((min, { from, to }) => (to === min ? from : min), minBeforeRaise);
    const configuredMin = getApprovedApp(holder)?.services.find(({ name }) => name === service)?.active.min;
    // A higher minimum that people had set stays.
    const min = Math.max(Math.min(plannedMin, configuredMin ?? plannedMin), originalMin);
    return min < heldMin ? [{ service, held: heldMin, min }] : [];
  });
}
