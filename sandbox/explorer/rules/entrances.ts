import { ROUTE_53_REGION } from '../../../core/aws/record-sets.ts';
import { listFurtherEntrances } from '../../../core/base/config/entrances.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { getTrafficKind } from '../../world/kinds/traffic.ts';
import { FURTHER_ENTRANCE_FAULTS } from '../faults/entrance-faults.ts';
import { STEPS_THAT_ADMIT_USERS } from '../people/objections.ts';
import { movesUsers } from '../stage.ts';
import type { EntranceTruth } from '../truth/truth.ts';
import { hasSkipped, type Rule, SAMPLE_EVERY_MS, type Scene } from './rule.ts';

/** Route 53's checkers, its name servers and the resolvers' caches together need less. */
const ROUTING_MIN = 5;

const withFurtherEntrances =
  (rule: Rule): Rule =>
  (scene) =>
    scene.app.entrances.length > 1 ? rule(scene) : {};

/**
 * Returns the further entrances that a move's target did not serve at any time from the start of `verify` until
 * `until_ms`. Of an entrance without a health endpoint, Muster can see only where its name leads.
 */
function listUnserved({ app, history }: Scene, { plan, steps }: Operation, until_ms: number): readonly EntranceTruth[] {
  const from_ms = Date.parse(steps.get('verify')?.startedAt ?? '') - SAMPLE_EVERY_MS;
  const samples = history
    .filter(({ at_ms }) => at_ms >= from_ms && at_ms <= until_ms + SAMPLE_EVERY_MS)
    .map(({ entrances = [] }) => entrances);
  const isAsked = (record: string): boolean =>
    listFurtherEntrances(app.config.traffic).some((one) => one.record === record && one.healthUrl !== undefined);
  const arrived = samples
    .flat()
    .filter(({ record, routedTo, answersIn }) => (isAsked(record) ? answersIn : routedTo).includes(plan.to));
  return (samples.at(-1) ?? []).filter(({ record }) => !arrived.some((one) => one.record === record));
}

const formatUsers = ({ record, users }: EntranceTruth): string => `users of ${record} meet ${users}`;

/** Rules about further entrances. The other rules judge what the main entrance's users meet. */
export const ENTRANCES: Readonly<Record<string, Rule>> = {
  /** `verify` passes only if every entrance of muster.yaml has arrived, and DONE calls nothing finished that is not. */
  'no-name-is-forgotten': withFurtherEntrances((scene) => ({
    onOperationEnded: (move) => {
      const step = move.steps.get('verify');
      if (!movesUsers(move.plan) || step?.outcome !== 'done') return;
      const ended_ms = Date.parse(step.endedAt ?? '');
      const unserved = listUnserved(scene, move, ended_ms).find(({ isInFile }) => isInFile);
      if (unserved !== undefined) scene.fail(`verify has passed, and ${formatUsers(unserved)}`, ended_ms);
    },
    onEnd: () => {
      for (const { at_ms, operation, saysNothingIsNeeded } of scene.posts) {
        const move = saysNothingIsNeeded && scene.stage.listOperations(scene.app).find(({ id }) => id === operation);
        const [unserved] = move && movesUsers(move.plan) ? listUnserved(scene, move, at_ms) : [];
        if (unserved) scene.fail(`a message says that nothing else is needed, and ${formatUsers(unserved)}`, at_ms);
      }
    },
  })),

  /** While the main entrance's users fail in a lost region, no refusal, pause or wait is due to a further entrance. */
  'no-entrance-holds': withFurtherEntrances(({ stage, app, fail, countMinutes }) => {
    const { home, traffic } = app.config;
    const words = listFurtherEntrances(traffic).flatMap(({ record, standby }) => [record, standby.target]);
    const isAboutFurther = (text: string): boolean => {
      const hosts: readonly string[] = text.match(/[\w.-]+\w/g) ?? [];
      return words.some((word) => hosts.includes(word)) && !hosts.includes(traffic.record);
    };
    let refusalCount = 0;
    return {
      onSample: ({ isDown, routedTo }, operation) => {
        const refusals = stage.refusals.slice(refusalCount);
        refusalCount = stage.refusals.length;
        const isStranded = isDown && !stage.serves(home);
        const steps = operation?.plan.forced && operation.plan.from === home ? [...operation.steps.values()] : [];
        const pauses = steps.filter(({ step, status }) => status === 'paused' && step !== 'verify');
        const reason = [...refusals, ...pauses.map(({ pause }) => pause?.why ?? '')].find(isAboutFurther);
        if (isStranded && reason !== undefined)
          fail(`${home} is lost, and a further entrance delays the move: ${reason}`);

        const canRoute = !getTrafficKind(traffic).needsRoute53 || stage.serves(ROUTE_53_REGION);
        const isOnlyEntranceBroken =
          !stage.isChangedByHand() &&
          stage.faultSpans.every(({ what = '' }) => what === 'home-lost' || what in FURTHER_ENTRANCE_FAULTS);
        const isSwitching = steps.some(({ step, outcome }) => step === 'switch-traffic' && outcome !== 'skipped');
        if (countMinutes(isDown && routedTo === home && isSwitching && canRoute && isOnlyEntranceBroken) > ROUTING_MIN)
          fail(`${ROUTING_MIN} minutes after the switch began, ${traffic.record} still leads to ${home}`);
      },
    };
  }),

  /** When all has healed and the main entrance serves, so does every entrance of muster.yaml, also after an abort. */
  'entrances-heal': withFurtherEntrances(({ stage, app, fail }) => ({
    onEnd: ({ isWell, entrances = [] }, operation) => {
      if (!isWell || operation !== undefined || stage.isChangedByHand()) return;
      if (hasSkipped(stage.findLastMove(app), 'verify', ...STEPS_THAT_ADMIT_USERS)) return;
      const failing = entrances.find((one) => one.isInFile && !one.isWell);
      if (failing !== undefined) fail(`all is well in AWS, and ${formatUsers(failing)}`);
    },
  })),
};
