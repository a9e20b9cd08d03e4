import { expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { homeRegionLost, planned } from '../../../sandbox/rehearsal/scenarios/basic.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

/** What people wait for, in virtual seconds from what they did to what they see; null: the run had no such moment. */
interface PeopleWait {
  /** From the command's arrival to the dialog that shows the plan. */
  readonly dialog_s: number | null;
  /** From the submission of the dialog to the request in the channel. */
  readonly request_s: number | null;
  /** From the confirmation of the approval that completes the quorum to the first call that nothing brings back. */
  readonly call_s: number | null;
}

/** Wanted, in the median of many runs. */
const GOALS: Readonly<Record<keyof PeopleWait, number>> = { dialog_s: 2.5, request_s: 1.5, call_s: 2.5 };

/** Of one run. What people did is when their request reached the receiver. */
function peopleWait(world: World, operation: Operation): PeopleWait {
  const received = world.lambda.logs
    .filter(({ functionName, message }) => functionName.endsWith('-slack') && message.startsWith('START'))
    .map(({ at_ms }) => at_ms);
  const before = (at: string | undefined): number | undefined =>
    at === undefined ? undefined : received.findLast((at_ms) => at_ms <= Date.parse(at));
  const shown = (method: string, at: string | undefined): number | undefined =>
    at === undefined
      ? undefined
      : world.slack.workspace.calls.find(
          (call) => call.method === method && call.result === 'ok' && call.at_ms >= Date.parse(at),
        )?.at_ms;
  const round = operation.rounds.findLast(({ decision }) => decision?.outcome === 'approved');
  const vote = round?.votes.findLast(({ choice }) => choice === 'approve');
  const call_ms = world.calls.find(({ action }) =>
    ['FailoverGlobalCluster', 'SwitchoverGlobalCluster', 'RemoveFromGlobalCluster'].includes(action),
  )?.at_ms;
  return {
    dialog_s: between(before(operation.request.draftedAt), shown('views.update', operation.request.draftedAt)),
    request_s: between(before(operation.request.requestedAt), shown('chat.postMessage', operation.request.requestedAt)),
    call_s: between(before(vote?.at), call_ms),
  };
}

const between = (from_ms: number | undefined, to_ms: number | undefined): number | null =>
  from_ms === undefined || to_ms === undefined ? null : (to_ms - from_ms) / 1000;

/** Home's silence is waited for: in the plan's first look, and in the one after the approval. */
const SILENCE_S = 1.2;
/** The goals are for the median; a vote that comes between two waits of the state machine is read a second later. */
const BETWEEN_WAITS_S = 1;

test.each([
  [planned, 0],
  [homeRegionLost, SILENCE_S],
])(
  'the promote dialog and the approval request appear within their latency targets: $name',
  async (scenario, silence_s) => {
    const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
    const { result, world } = await rehearseOrThrow({ scenario, seed: '1', config, artifacts });
    const operation = world.operation(result.operation ?? '');
    if (operation === undefined) throw new Error('there was no operation');
    const { dialog_s, request_s, call_s } = peopleWait(world, operation);
    expect(dialog_s).toBeGreaterThan(silence_s);
    expect(dialog_s).toBeLessThan(GOALS.dialog_s);
    expect(request_s).toBeGreaterThan(0);
    expect(request_s).toBeLessThan(GOALS.request_s);
    // A planned move scales out before it calls anything that nothing brings back.
    expect(call_s).toBeGreaterThan(silence_s);
    if (operation.plan.forced) expect(call_s).toBeLessThan(GOALS.call_s + BETWEEN_WAITS_S);
  },
);
