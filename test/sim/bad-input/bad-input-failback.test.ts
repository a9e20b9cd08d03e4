import { beforeAll, describe, expect, test } from 'vitest';
import { ANA, BO, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { interactionBody, viewSubmission } from '../../../simulator/slack/payloads.ts';
import { approveBy, askedFor, filled, submit } from '../pending.ts';
import { expectUnchanged, signed, typeCommand } from '../requests.ts';
import { isQuiet, type Stage, setStage } from '../world.ts';

/** The way home asked for too early, by the wrong people, to the wrong place and twice; one world, in the order of time. */
let stage: Stage;
const RIGHT = { region: HOME, reason: 'the maintenance is over' };
const executions = () => stage.world.stepFunctions.executions(STANDBY);
const ALREADY = /is already running for shop\. Ana Souza started it/;

beforeAll(async () => {
  stage = await setStage('bad-input-failback');
});

describe('a failback during a promote', () => {
  test('/dr failback is refused while a promote is in progress', async () => {
    const pending = await askedFor(stage, 'power maintenance in us-east-1');
    const told = await typeCommand(stage, BO, '/dr failback shop');
    expect(told.all).toContain('is already requested for shop. Ana Souza requested it');
    expect(told.all).toContain(`/dr approve ${pending.operation}`);
    await approveBy(pending, BO);
    await stage.until(() => stage.world.operation(pending.operation)?.noReturn !== undefined);
    expect((await typeCommand(stage, BO, '/dr failback shop')).all).toMatch(ALREADY);
    expect(executions().map(({ name }) => name)).toEqual([pending.operation]);
    await stage.until(() => isQuiet(stage.world));
    expect(stage.world.operation(pending.operation)?.ended?.outcome).toBe('succeeded');
    // The readiness check follows a move, and writes to the ledger.
    await stage.pass(240);
  });
});

describe('a failback after a promote', () => {
  test.each(['U0GUEST', 'U0LEFT', 'U0DORA', 'U0STRANGER'])(
    '/dr failback is refused for the unlisted user %s',
    async (user) => {
      const told = await expectUnchanged(stage, () => typeCommand(stage, user, '/dr failback shop'));
      expect(told.all).toMatch(refusalOf('not-listed'));
      expect(told.dialog).not.toContain('"block_id":"region"');
    },
  );

  test.each([STANDBY, 'eu-west-1'])(
    'the failback dialog shows a field error if %s is typed instead of the home region',
    async (region) => {
      stage.world.slack.workspace.views.clear(ANA);
      expect((await typeCommand(stage, ANA, '/dr failback shop')).dialog).toContain(HOME);
      const before = executions().length;
      await submit(stage, ANA, { ...RIGHT, region });
      expect(executions()).toHaveLength(before);
      expect(stage.world.slack.workspace.views.top(ANA)?.errors['region']).toMatch(refusalOf('typed-mismatch'));
    },
  );

  test('two simultaneous failback requests start only one failback', async () => {
    const before = executions().length;
    await typeCommand(stage, ANA, '/dr failback shop');
    await typeCommand(stage, BO, '/dr failback shop');
    const answers = await stage.play(() => Promise.all([ANA, BO].map((user) => send(user))));
    expect(answers.filter((text) => text === '')).toHaveLength(1);
    expect(answers.join('')).toMatch(/has (just )?requested this/);
    await stage.pass(20);
    expect(executions()).toHaveLength(before + 1);
    expect((await typeCommand(stage, ANA, '/dr promote shop')).all).toMatch(
      refusalOf('already-running', { application: 'shop' }),
    );
    expect(executions().at(-1)?.name).toMatch(/^failback-shop-/);
  });
});

/** Submits the dialog that `user` has open. Returns Slack's answers to it. */
async function send(user: string): Promise<string> {
  const { world } = stage;
  const body = interactionBody(viewSubmission(filled(world, user, RIGHT), world.slack.workspace));
  const answer = await world.network.send(signed(world, body), { name: 'slack', region: undefined });
  return new TextDecoder().decode(answer.body);
}
