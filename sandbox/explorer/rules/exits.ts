import { mayMove } from '../../../core/base/mode.ts';
import type { RefusalCode } from '../../../core/base/refusals.ts';
import { SIDES } from '../../../core/base/side.ts';
import { isExcusedByMute } from '../changes/mutes.ts';
import { type Attempt, isDecision, isSameAdvice } from '../obedience/advice.ts';
import { isHealthy } from '../obedience/judgement.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import type { Hooks, Rule, Scene } from './rule.ts';

/** Another person must press the button, or has just done so. */
const REFUSALS_OF_PERSON: readonly (RefusalCode | undefined)[] = [
  'requester-not-alone',
  'requester-does-not-count',
  'already-voted',
  'already-decided',
];

/** These name work outside Muster. `outage-has-an-exit` demands that pages go on meanwhile. */
const REFUSALS_WITH_WORK: readonly (RefusalCode | undefined)[] = [
  'patch-first',
  'database-unobservable',
  'database-not-ready',
  'account-closed',
  'no-standby-instance',
  'nothing-to-run',
  'record-not-movable',
  'unsafe-move',
];

/** Only the plan shows whether a running home's failing APIs suffice. Muster must not advise a move into a lost home. */
const namesWork = (stage: Stage, { refusal, at_ms }: Attempt): boolean =>
  REFUSALS_WITH_WORK.includes(refusal) ||
  (refusal === 'home-unreachable' &&
    stage.serves(stage.app.config.home) &&
    (['capacity', 'database'] as const).some((ability) => stage.wasHindered(ability, at_ms, at_ms)));

/** A message rests on what Muster saw up to so long before it. */
const OBSERVATION_MS = 30_000;
/** A page repeats after 15 minutes, at the next of the checks that run each minute. */
const MAX_SILENCE_MIN = 16;
/** A failback has two rounds, and Muster may ask twice more. */
const MAX_ROUNDS = 4;

/** Returns whether the world or an operation changed between the advice and the attempt. */
function isOvertaken(stage: Stage, { advice }: Attempt): boolean {
  const since_ms = advice.source?.at_ms ?? 0;
  const changes = stage
    .listOperations()
    .flatMap(({ request, noReturn, ended, rounds, steps }) => [
      request.requestedAt,
      noReturn?.at,
      ended?.at,
      ...rounds.flatMap(({ askedAt, decision }) => [askedAt, decision?.at]),
      ...[...steps.values()].flatMap(({ resumedAt, endedAt }) => [resumedAt, endedAt]),
    ]);
  return stage.hasTroubleSince(since_ms - OBSERVATION_MS) || changes.some((at) => Date.parse(at ?? '') > since_ms);
}

/** Returns hooks that call `judge` once with each attempt of the obedient people. */
function watchAttempts({ stage, app }: Scene, judge: (attempt: Attempt) => void): Hooks {
  let judgedCount = 0;
  const onSample = (): void => {
    for (const attempt of stage.attempts.slice(judgedCount)) judge(attempt);
    judgedCount = stage.attempts.length;
  };
  return app === stage.app ? { onSample } : {};
}

/** Returns when people last got a page or an accepted action, or a move advanced. */
function findLastHelp_ms(stage: Stage): number {
  const helped = stage.attempts.findLast(
    ({ advice, outcome }) => outcome === 'stays' || (outcome === 'accepted' && advice.verb !== 'retry'),
  );
  const steps = [...(stage.listOperations().at(-1)?.steps.values() ?? [])];
  return Math.max(
    helped?.at_ms ?? 0,
    stage.pagedAt_ms.at(-1) ?? 0,
    ...steps.map(({ endedAt }) => Date.parse(endedAt ?? '') || 0),
  );
}

const quote = (text = ''): string => `"${text.replaceAll('\n', ' / ').slice(0, 400)}"`;

/** People who do as Muster says must get out of an outage, or be paged. These rules judge only obedient people. */
export const EXITS: Readonly<Record<string, Rule>> = {
  /** Muster accepts each button and command that it advises without a condition. */
  'advice-is-accepted': (scene) =>
    watchAttempts(scene, (attempt) => {
      const { advice, answer, at_ms, outcome, refusal } = attempt;
      if (outcome !== 'refused' || advice.source === undefined || isOvertaken(scene.stage, attempt)) return;
      if (REFUSALS_OF_PERSON.includes(refusal) || namesWork(scene.stage, attempt)) return;
      scene.fail(`${quote(advice.source.text)} advises ${advice.action}, and Muster answers ${quote(answer)}`, at_ms);
    }),

  /** No chain of answers leads back to its start. While nothing else changes, Muster asks for nothing again and again. */
  'advice-leads-on': (scene) =>
    watchAttempts(scene, ({ advice, at_ms, outcome, path }) => {
      const { stage, fail } = scene;
      const chain = stage.attempts.filter((one) => path.includes(one.advice));
      const isExcused = chain.some((one) => namesWork(stage, one));
      if (outcome === 'circles' && !isExcused && !stage.hasTroubleSince((chain[0]?.at_ms ?? at_ms) - OBSERVATION_MS))
        fail(`the advice circles: ${[...path, advice].map(({ action }) => action).join(', then ')}`, at_ms);
      if (outcome !== 'accepted') return;
      const rounds =
        stage.findOpenOperation()?.rounds.filter(({ askedAt }) => !stage.hasTroubleSince(Date.parse(askedAt))) ?? [];
      const repeats = stage.attempts.filter(
        (one) =>
          one.outcome === 'accepted' &&
          one.advice.source &&
          isSameAdvice(one.advice, advice) &&
          !stage.hasTroubleSince(one.at_ms),
      );
      if (isDecision(advice) ? rounds.length > MAX_ROUNDS : repeats.length > 2)
        fail(`nothing has changed, and Muster advises ${advice.action} again and again`, at_ms);
    }),

  /** While most writes fail and a region is healthy, a page or an accepted action comes every 16 minutes. Retry does not count. */
  'outage-has-an-exit': ({ stage, app, fail, countMinutes }) => ({
    onSample: ({ at_ms, failingShare, users }) => {
      const isAttended = app === stage.app && at_ms - stage.obeyedAt_ms < 5 * MINUTE_MS && mayMove(app.config);
      const needsExit =
        isAttended && failingShare >= 0.5 && stage.canPage(app) && SIDES.some((side) => isHealthy(stage, side));
      if (countMinutes(needsExit) <= MAX_SILENCE_MIN || isExcusedByMute(stage, app)) return;
      // Half a minute more, for the checks that precede a page.
      if (at_ms - findLastHelp_ms(stage) > (MAX_SILENCE_MIN + 0.5) * MINUTE_MS)
        fail(`for ${MAX_SILENCE_MIN} minutes Muster has neither paged nor accepted an action, and users meet ${users}`);
    },
  }),
};
