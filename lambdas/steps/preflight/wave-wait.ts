import type { Note } from '../../../core/events/notes.ts';
import { needsOwnFailback } from '../../../core/operation/groups/wave-stages.ts';
import type { PreflightData } from '../../../core/steps/preflight/definition.ts';
import { isWaitingForWave, listAwaitedMembers, mayWaitForWave } from '../../../core/steps/preflight/wave-wait.ts';
import { formatList } from '../../../core/wording/block-kit.ts';
import { loadGroupOperations } from '../../ledger/group-operations.ts';
import type { Step } from '../../runner/step.ts';

const POLL_INTERVAL_S = 3;

/** If `awaited` is empty, the wait is over, and the step observes anew. */
type WaveObservation<Checks> = { readonly awaited: readonly string[] } | { readonly checks: Checks };

/**
 * Extends `preflight` so that the failbacks of a wave ask for their move at the same time. While a member waits, it
 * reads only the ledger. Its checks run again afterwards, so the question shows the present state.
 */
export const withWaveWait = <Checks>(
  step: Step<Checks, never, PreflightData>,
): Step<WaveObservation<Checks>, never, PreflightData> => ({
  ...step,
  observe: async (context) => {
    const { ledger, now_ms, operation } = context;
    const { group } = operation.request;
    if (group === undefined || !mayWaitForWave(operation)) return { checks: await step.observe(context) };

    const loadAwaited = async (): Promise<readonly string[]> =>
      listAwaitedMembers(operation, await loadGroupOperations(ledger, group), now_ms);
    if (isWaitingForWave(operation)) return { awaited: await loadAwaited() };

    const checks = await step.observe(context);
    const decision = step.decide(checks, context);
    const awaited = decision.do === 'ask' && !needsOwnFailback(decision.plan) ? await loadAwaited() : [];
    return awaited.length === 0 ? { checks } : { awaited };
  },

  listEventsToRecord: (observation, context) => {
    if ('checks' in observation) return step.listEventsToRecord?.(observation.checks, context) ?? [];
    const note: Note = { kind: observation.awaited.length === 0 ? 'wave-wait-ended' : 'wave-awaited' };
    const isRecorded = context.operation.notes.some((earlier) => earlier.note.kind === note.kind);
    return isRecorded ? [] : [{ type: 'step-noted', by: 'step:preflight', data: { step: 'preflight', note } }];
  },

  decide: (observation, context) => {
    if ('checks' in observation) return step.decide(observation.checks, context);
    const { awaited } = observation;
    return awaited.length === 0
      ? { do: 'wait', why: 'Muster checks home once more', every_s: 1, ignoresTimeLimit: true }
      : {
          do: 'wait',
          why: `it waits for ${formatList(awaited, 3)} of the same wave`,
          every_s: POLL_INTERVAL_S,
          ignoresTimeLimit: true,
        };
  },
});
