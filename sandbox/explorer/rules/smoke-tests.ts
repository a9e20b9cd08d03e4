import type { Operation } from '../../../core/operation/operation.ts';
import { BROKEN_PAGES } from '../faults/broken-paths.ts';
import { movesUsers } from '../stage.ts';
import type { Truth } from '../truth/truth.ts';
import { hasSkipped, plannedAt_ms, type Rule, SAMPLE_EVERY_MS, type Scene } from './rule.ts';

/** Returns the samples from just before one time until just after another. */
const listSamples = ({ history }: Scene, from_ms: number, until: string | undefined): readonly Truth[] =>
  history.filter(
    ({ at_ms }) => at_ms >= from_ms - SAMPLE_EVERY_MS && at_ms <= Date.parse(until ?? '') + SAMPLE_EVERY_MS,
  );

const wasAlwaysTrue = (samples: readonly Truth[], holds: (truth: Truth) => boolean): boolean =>
  samples.length > 0 && samples.every(holds);

/** Returns whether the manual says that Muster cannot trust the target's pages before the move. */
function isGateBlind({ app: { config }, setup }: Scene): boolean {
  const { drill, listener, readiness, steps, switches = [], verify } = config;
  return (
    'closed' in setup ||
    verify.needsWriter === true ||
    setup['needsWriter'] === 'unsaid' ||
    'targetsNeedWriter' in setup ||
    (listener !== undefined && drill?.host === undefined) ||
    (steps?.capacity ?? steps?.ready) !== undefined ||
    switches.some(({ kind }) => kind === 'function') ||
    readiness?.leaveOut.some(({ check }) => check === 'last-drill') === true
  );
}

const wasGateSkipped = (move: Operation): boolean =>
  hasSkipped(move, 'preflight') || [...move.steps.values()].some(({ isGateSkipped }) => isGateSkipped);

/** Rules about pages that fail while the health endpoint and writes work. */
export const PAGES: Readonly<Record<string, Rule>> = {
  /** A planned move does not take users from a working page to a broken one, unless people skip its question. */
  'asks-before-broken-page': (scene) => ({
    onOperationEnded: (move) => {
      const { app, stage } = scene;
      const { forced, from, to } = move.plan;
      if (!movesUsers(move.plan) || forced || move.noReturn === undefined || wasGateSkipped(move)) return;
      // Any other trouble may have made it a rescue, or hidden the page.
      const isAlone = stage.faultSpans.every(({ what = '' }) => what in BROKEN_PAGES) && !stage.isChangedByHand();
      if (app !== stage.app || !isAlone || isGateBlind(scene)) return;

      const samples = listSamples(scene, plannedAt_ms(move), move.noReturn.at);
      const isOnlyPageBroken = ({ brokenPagesIn, faultShares }: Truth): boolean =>
        brokenPagesIn?.join() === to && faultShares[from] === 0;
      if (samples[0]?.isWell && wasAlwaysTrue(samples, isOnlyPageBroken))
        scene.fail(`the ${move.plan.kind} has left ${from} without a question, although a page fails only in ${to}`);
    },
  }),

  /** No move waits for a page while all users are down. */
  'no-page-holds-rescue': ({ fail, countMinutes }) => ({
    onSample: ({ isDown }, move) => {
      const reasons = [...(move?.steps.values() ?? [])].flatMap(({ pause, status }) =>
        status === 'paused' ? (pause?.why ?? []) : [],
      );
      const reason = reasons.find((why) => /smoke tests? .* only in /.test(why));
      // `RESUMPTION` judges a move that had paused before the outage.
      const isRescue = move?.facts.users?.canWrite === 'none' || move?.plan.forced === true;
      if (countMinutes(isDown && isRescue && reason !== undefined) > 1)
        fail(`users are down, and the move waits: ${reason}`);
    },
  }),

  /** If the new region's page was broken all through `verify`, no message says that nothing else is needed. */
  'broken-page-is-named': (scene) => ({
    onEnd: () => {
      if ('closed' in scene.setup) return;
      for (const { at_ms, operation, saysNothingIsNeeded } of scene.posts) {
        const move = saysNothingIsNeeded && scene.stage.listOperations(scene.app).find(({ id }) => id === operation);
        const step = move ? move.steps.get('verify') : undefined;
        if (!move || step?.outcome !== 'done') continue;

        const samples = listSamples(scene, Date.parse(step.startedAt), step.endedAt);
        if (wasAlwaysTrue(samples, ({ brokenPagesIn = [] }) => brokenPagesIn.includes(move.plan.to)))
          scene.fail(`a message says that nothing else is needed, and a page fails in ${move.plan.to}`, at_ms);
      }
    },
  }),
};
