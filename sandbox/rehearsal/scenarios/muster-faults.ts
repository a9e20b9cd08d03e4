import { listVisibleSteps } from '../../../core/flows/describe.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import {
  ANA,
  approve,
  askForPromote,
  BO,
  CHEN,
  HOME,
  promoteByTwo,
  runningOperation,
  STANDBY,
  watchFor,
} from '../actions.ts';
import type { Scenario } from '../scenario.ts';
import { hasField, offers, showsOpenRequest } from '../seen.ts';

export const slackDownMidRun: Scenario = {
  name: 'slack-down-mid-run',
  says: 'Slack hangs and then fails for minutes while the operation runs: it goes on, and the messages catch up',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    // Slack must fail while the steps follow one another quickly. Later Muster posts nothing for minutes.
    await script.pause(1, 4);
    const now_ms = world.clock.now_ms();
    const hangs_ms = world.random.split('slack-down').between(60_000, 120_000);
    world.slack.faults.down(now_ms, now_ms + hangs_ms, 'hang');
    world.slack.faults.down(now_ms + hangs_ms, now_ms + 2 * hangs_ms, '503');
  },
};

const isWarmed = (id: string): boolean =>
  ['preflight', 'fence', 'promote-database', 'scale-out', 'early-traffic'].includes(id);

/** About half of the steps' Lambda functions crash once, each after a random number of calls. */
export const stepLambdaDies: Scenario = {
  name: 'step-lambda-dies',
  says: 'functions of several steps die half way: each is called again, finds what it had done, and goes on',
  application: 'shop',
  disaster: (world) => {
    world.lose(HOME);
    const random = world.random.split('step-lambda-dies');
    for (const { id } of listVisibleSteps('promote')) {
      if (random.next() < 0.4) continue;
      // The call that only starts it does nothing that a death could cut in two.
      if (isWarmed(id)) world.lambda.killNext(STANDBY, `muster-step-${id}`, {});
      world.lambda.killNext(STANDBY, `muster-step-${id}`, { afterCalls: 1 + Math.floor(random.between(0, 12)) });
    }
  },
  people: (world, script) => promoteByTwo(world, script, { reason: 'us-east-1 does not answer' }),
};

export const twoEngineersAtOnce: Scenario = {
  name: 'two-engineers-at-once',
  says: 'two engineers request the same promote in the same minute: the first runs, the second is told who runs it',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await script.pause(60, 150);
    const [ana, bo, chen] = [world.person(ANA), world.person(BO), world.person(CHEN)];
    const second = async (): Promise<void> => {
      await chen.type('/dr promote shop');
      await chen.waitForModal(hasField('region'), { timeout_s: 60 });
      // Reads longer than Ana does.
      await script.pause(60, 90);
      await chen.fill('region', STANDBY);
      await chen.fill('reason', 'us-east-1 is gone');
      await chen.submit();
      await chen.waitForModal(showsOpenRequest, { timeout_s: 60 });
      await chen.dismiss();
    };
    const first = async (): Promise<void> => {
      await askForPromote(script, ana, { reason: 'us-east-1 does not answer' });
      await approve(script, bo);
    };
    await Promise.all([first(), second()]);
  },
};

/** The state machine retries for longer than this (statemachines/tasks.ts), so Muster does not ask people. */
const THROTTLED_S = 12;

export const lambdaThrottled: Scenario = {
  name: 'lambda-throttled',
  says: 'the account has no concurrency left for seconds, and a function is gone for a minute: throttles are waited out, and people are asked about the other',
  application: 'shop',
  disaster: (world) => world.lose(HOME),
  people: async (world, script) => {
    await promoteByTwo(world, script, { reason: 'us-east-1 does not answer' });
    await watchFor(world, 'the approval', () => runningOperation(world)?.rounds.at(-1)?.decision !== undefined);
    const functions = MAIN_FUNCTIONS.map(({ name }) => `muster-${name}`).filter((name) => /-step-|crashed/.test(name));
    for (const name of functions) world.lambda.refuse(STANDBY, name, 'throttled');
    await world.clock.sleep(THROTTLED_S * 1000);
    for (const name of functions) world.lambda.refuse(STANDBY, name, undefined);
    // Deleted by mistake, and deployed again.
    world.lambda.refuse(STANDBY, 'muster-step-verify', 'missing');
    const paused = (): boolean => runningOperation(world)?.steps.get('verify')?.status === 'paused';
    await watchFor(world, 'the pause of verify', paused);
    await world.person(BO).waitForMessage(offers('retry'), { timeout_s: 120 });
    await script.pause(8, 25);
    // Users wait for this step, so it goes on without a Retry.
    world.lambda.refuse(STANDBY, 'muster-step-verify', undefined);
  },
};
