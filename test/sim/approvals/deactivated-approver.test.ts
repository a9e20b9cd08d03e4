import { expect, test } from 'vitest';
import { STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { listStreamEvents, setStage } from '../world.ts';

const answers = { 'Number [1]': '1', 'To confirm': 'us-west-2', 'Why?': 'practice', 'Type yes': 'yes' };
const COMMANDS = ['approve', 'approve-alone', 'extend', 'retry', 'skip'].map((verb) => `${verb} shop`);

test.each(['hang', '503'] as const)('a deactivated approver has no say in a terminal (Slack: %s)', async (fault) => {
  const { config, play, pass, world } = await setStage('deactivated-approver');
  const [ana, bo] = ['ana', 'bo'].map((id) => new TerminalUser(world, config.people[id]?.aws?.[0] ?? ''));
  if (ana === undefined || bo === undefined) return expect.unreachable();
  const { workspace, faults } = world.slack;
  const users = workspace.spec.users.map((user) => ({ ...user, deleted: user.id === 'U0BO' }));
  workspace.spec = { ...workspace.spec, users };
  await play(() => world.lambda.invoke(STANDBY, 'muster-readiness', {}));
  faults.set(fault);

  const expectRefused = async (command: string): Promise<void> => {
    const { err, status } = await play(() => bo.type(command, { answers }));
    expect([command, status]).toEqual([command, 1]);
    expect(err).toMatch(/Slack last said that your account is deactivated.*Ask one of: Ana Souza, Chen \w+\./s);
  };
  await expectRefused('promote shop');
  await expectRefused('mute shop 1h quiet');

  expect(await play(() => ana.type('promote shop', { answers }))).toMatchObject({ status: 0 });
  await pass(10);
  for (const command of [...COMMANDS, 'decline shop no', 'abort shop no']) await expectRefused(command);

  expect(await play(() => ana.type('abort shop not today'))).toMatchObject({ status: 0 });
  const votes = [...world.ledger().keys()]
    .filter((stream) => stream.startsWith('vote#'))
    .flatMap((stream) => listStreamEvents(world, stream));
  expect(votes.map(({ by }) => by)).toEqual(['ana']);
});
