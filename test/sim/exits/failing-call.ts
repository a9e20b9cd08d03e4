import type { Operation } from '../../../core/operation/operation.ts';
import { MINUTE_MS, type Trouble } from '../../../sandbox/explorer/stage.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { buildShape } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { approve } from './steps.ts';

export const AURORA = buildShape(['aurora', 'ecs', 'record']);
export const REPLICA = buildShape(['replica', 'ecs', 'record']);
export const [SWITCHOVER, FAILOVER] = ['SwitchoverGlobalCluster', 'FailoverGlobalCluster'] as const;
export const AT_HOME = ['us-east-2 ok>us-east-2'];
export const IN_STANDBY = ['us-west-2 ok>us-west-2'];

export function getMove(story: Story): Operation {
  const move = story.listOperations().at(-1);
  if (move === undefined) throw new Error('nothing was requested');
  return move;
}

/** Waits for a condition. Throws if that takes more than so many minutes. */
export async function waitUntil(story: Story, isReached: () => unknown, minutes: number): Promise<void> {
  const limit_ms = story.now_ms() + minutes * MINUTE_MS;
  while (!isReached()) {
    if (story.now_ms() > limit_ms) throw new Error(`not within ${minutes} minutes: ${isReached}`);
    await story.wait(1 / 30);
  }
}

export async function waitForOutcome(story: Story, minutes: number): Promise<string | undefined> {
  await waitUntil(story, () => story.listOperations().at(-1)?.ended, minutes);
  return getMove(story).ended?.outcome;
}

export async function loseHome(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(1);
}

export const breakHome = (story: Story): Promise<() => void> =>
  story.begin('home-fails', {
    begin: ({ app }) => {
      app.fail(app.config.home, { status: 503 });
      return () => app.fail(app.config.home, undefined);
    },
  });

export const refuseCall = (action: string, code: string): Trouble => ({
  hinders: ['database'],
  begin: ({ world: { rules } }) => {
    const refusal = { kind: 'error', code, status: 400, message: 'refused', latency_ms: 800 } as const;
    const refuse: FaultOf = (call) => (call.action === action ? refusal : undefined);
    rules.push(refuse);
    return () => void rules.splice(rules.indexOf(refuse), 1);
  },
});

/** Plays an approved promote until its first database call. Returns what ends the fault. */
export async function promoteInto(story: Story, fault: Trouble): Promise<() => void> {
  const heal = await story.begin('move-call-fails', fault);
  await story.ask('promote shop');
  await approve(story);
  await waitUntil(story, () => getMove(story).noReturn, 10);
  return heal;
}

export const countCalls = ({ world }: Story, action: string): number =>
  world.calls.filter((call) => call.action === action).length;

/** Returns the forced methods that Muster has offered since the request. */
export const listOffers = (story: Story): readonly string[] =>
  getMove(story)
    .rounds.slice(1)
    .flatMap(({ plan }) => (plan.forced ? [plan.database.method] : []));

export const typeInTerminal = ({ app, world }: Story, person: string, line: string) =>
  new TerminalUser(world, `arn:aws:iam::111122223333:user/${person}`).type(line, {
    reads_ms: 500,
    answers: { Number: '1', 'To confirm': app.config.standby, 'Type yes': 'yes', '': 'a test' },
  });
