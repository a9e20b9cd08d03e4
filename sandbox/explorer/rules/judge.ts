import { isMusters } from '../../rehearsal/invariants/rule.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { isTrialCall } from '../../world/harmless-calls.ts';
import { isDriverObservation } from '../../world/kinds/count-drivers.ts';
import type { Setup } from '../settings/settings.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import { readTruth, type Truth } from '../truth/truth.ts';
import { ADVICE } from './advice.ts';
import { ATTENTION } from './attention.ts';
import { type Posted, readPost } from './claims.ts';
import { ENTRANCE_PAGES } from './entrance-pages.ts';
import { ENTRANCES } from './entrances.ts';
import { ESTIMATES } from './estimates.ts';
import { EXITS } from './exits.ts';
import { FORESIGHT } from './foresight.ts';
import { HARM } from './harm.ts';
import { HONESTY } from './honesty.ts';
import { LIVENESS } from './liveness.ts';
import { MODE } from './mode.ts';
import { PLANNED_LOSS } from './planned-loss.ts';
import { PROVISIONED_CONCURRENCY } from './provisioned.ts';
import { RENEWALS } from './renewals.ts';
import { REPORTS_OF_WATCH } from './reports.ts';
import { RESUMPTION } from './resumption.ts';
import { ROTATION } from './rotation.ts';
import { type Rule, SAMPLE_EVERY_MS } from './rule.ts';
import { SAFETY } from './safety.ts';
import { PAGES } from './smoke-tests.ts';
import { TAKEOVERS } from './takeovers.ts';
import { WAVES } from './waves.ts';
import { WAY_HOME } from './way-home.ts';
import { WORK } from './work.ts';

export interface Failure {
  readonly at_ms: number;
  readonly rule: string;
  readonly detail: string;
}

export const RULES: Readonly<Record<string, Rule>> = {
  ...SAFETY,
  ...HARM,
  ...PLANNED_LOSS,
  ...TAKEOVERS,
  ...LIVENESS,
  ...RESUMPTION,
  ...RENEWALS,
  ...ATTENTION,
  ...HONESTY,
  ...ESTIMATES,
  ...ADVICE,
  ...EXITS,
  ...WAY_HOME,
  ...FORESIGHT,
  ...WAVES,
  ...ROTATION,
  ...MODE,
  ...ENTRANCES,
  ...ENTRANCE_PAGES,
  ...PAGES,
  ...REPORTS_OF_WATCH,
  ...WORK,
  ...PROVISIONED_CONCURRENCY,
};

const formatTruth = ({ users, entrances = [], writer, workers }: Truth): string =>
  [
    `users meet ${users}`,
    ...entrances.map((one) => `those of ${one.record} meet ${one.users}`),
    ...(writer === undefined ? [] : [`the writer is in ${writer}`]),
    ...workers.map(
      ({ name, regions }) => `${name} runs ${regions.length === 0 ? 'nowhere' : `in ${regions.join(' and ')}`}`,
    ),
  ].join('; ');

interface Judge {
  readonly history: readonly Truth[];
  /** Empty until the run has ended. */
  readonly neededExcuses: readonly string[];
  /** Ends the run, and returns the broken rules. */
  finish(twinHistory: readonly Truth[]): readonly Failure[];
}

/** Judges one application by every rule from now on. */
export function watchRules(stage: Stage, app: RunningApplication, setup: Setup): Judge {
  const { world } = stage;
  const failures = new Map<string, Failure>();
  const history: Truth[] = app === stage.app ? stage.history : [];
  const posts: Posted[] = [];
  const neededExcuses: string[] = [];
  const rules = Object.entries(RULES).map(([rule, begin]) => {
    let since_ms = stage.now_ms();
    const countMinutes = (holds: boolean): number => {
      if (!holds) since_ms = stage.now_ms();
      return (stage.now_ms() - since_ms) / MINUTE_MS;
    };
    const fail = (detail: string, at_ms = stage.now_ms()): void => {
      if (!failures.has(rule)) failures.set(rule, { at_ms, rule, detail: `${app.name}: ${detail}` });
    };
    return begin({ stage, world, app, setup, history, posts, neededExcuses, fail, countMinutes });
  });

  world.slack.workspace.onChange((change) => {
    if (change.kind !== 'message' || change.message.ephemeralFor !== undefined) return;
    posts.push(readPost(world, change.message, app.name));
  });
  const afterChange = new WeakMap<object, readonly (() => void)[]>();
  world.onArrival.push((call) => {
    if (!isMusters(call) || call.service === 'dynamodb' || /^(Describe|Get|List|Head)/.test(call.action)) return;
    if (isDriverObservation(call) || isTrialCall(call)) return;
    afterChange.set(
      call.input,
      rules.flatMap(({ onChange }) => onChange?.(call) ?? []),
    );
  });
  world.onEffect.push((call) => {
    for (const judge of afterChange.get(call.input) ?? []) judge();
  });

  const ended = new Set<string>();
  let lastText = '';
  const sample = (): void => {
    const truth = readTruth(world, app);
    const text = formatTruth(truth);
    if (text !== lastText) stage.note(`${app.name}: ${text}`);
    lastText = text;
    history.push(truth);
    const operations = stage.listOperations(app);
    const open = operations.find((one) => one.ended === undefined);
    for (const { pause } of open?.steps.values() ?? [])
      if (app === stage.app && pause && !stage.pauses.some(({ at }) => at === pause.at)) stage.pauses.push(pause);
    for (const { onSample } of rules) onSample?.(truth, open);
    for (const one of operations) {
      if (one.ended === undefined || ended.has(one.id)) continue;
      ended.add(one.id);
      stage.note(`${one.id} (${one.plan.forced ? 'forced' : 'planned'}) ${one.ended.outcome}: ${one.ended.why}`);
      for (const { onOperationEnded } of rules) onOperationEnded?.(one);
    }
    world.clock.after(SAMPLE_EVERY_MS, sample);
  };
  sample();

  const finish: Judge['finish'] = (twinHistory) => {
    const truth = readTruth(world, app);
    for (const { onEnd } of rules) onEnd?.(truth, stage.findOpenOperation(app));
    for (const { onTwin } of rules) onTwin?.(twinHistory);
    return [...failures.values()];
  };
  return { history, neededExcuses, finish };
}
