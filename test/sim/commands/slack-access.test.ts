import { beforeAll, describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { ANA, askForPromote, BO, CHEN, HOME } from '../../../sandbox/rehearsal/actions.ts';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { rotateSlackSecrets } from '../../../sandbox/rehearsal/rotate-secrets.ts';
import type { Message } from '../../../simulator/slack/model.ts';
import { approveBy, askedFor, click, type Pending, votesOf } from '../pending.ts';
import { typeCommand } from '../requests.ts';
import { type Stage, setStage } from '../world.ts';

function turnIntoGuest({ world: { slack } }: Stage, user: string): void {
  const { spec } = slack.workspace;
  slack.workspace.spec = {
    ...spec,
    users: spec.users.map((one) => (one.id === user ? { ...one, isRestricted: true } : one)),
  };
}

function listMessages({ world: { slack } }: Stage): readonly Message[] {
  return slack.workspace.spec.channels
    .flatMap(({ id }) => slack.workspace.messages.in(id))
    .filter((one) => one.fromApp);
}

describe('a listed person who became a guest', () => {
  let stage: Stage;
  let pending: Pending;
  beforeAll(async () => {
    stage = await setStage('slack-access-guest');
    pending = await askedFor(stage);
    turnIntoGuest(stage, CHEN);
  }, 600_000);

  test.each(['status', 'status shpo', 'history', 'promote', 'abort'])(
    '/dr %s is refused for a listed user who became a Slack guest',
    async (line) => {
      const told = await typeCommand(stage, CHEN, `/dr ${line}`);
      stage.world.slack.workspace.views.clear(CHEN);
      expect(told.all).toMatch(refusalOf('guest-or-bot'));
      expect(told.all).not.toContain('shop');
    },
  );

  test.each(['approve', 'modal:decline'])(
    'the `%s` button is refused for a listed user who became a Slack guest',
    async (action) => {
      expect((await click(pending, CHEN, action)).refusal).toBe('guest-or-bot');
      stage.world.slack.workspace.views.clear(CHEN);
    },
  );

  test.each([
    [ANA, true],
    [CHEN, false],
  ])('only full Slack members see applications in the Home tab and direct messages (%s: %s)', async (user, sees) => {
    const person = stage.world.person(user);
    const home = await stage.play(() => person.openHome());
    const before = new Set(listMessages(stage).map(({ ts }) => ts));
    await stage.play(async () => person.write('status'));
    await stage.pass(10);
    const answer = listMessages(stage).find(({ ts, channel }) => !before.has(ts) && channel.startsWith('D'));
    expect([home.text.includes('shop'), answer?.text.includes('shop')]).toEqual([sees, sees]);
  });

  test('a guest stays refused when Slack rate-limits the next user lookup', async () => {
    await typeCommand(stage, CHEN, '/dr history');
    stage.world.slack.faults.onCall('users.info', 1, 'ratelimited');
    expect((await typeCommand(stage, CHEN, '/dr history')).all).toMatch(refusalOf('guest-or-bot'));
  });

  test('a member still gets the status if Slack’s user lookup times out', async () => {
    for (const nth of [1, 2]) stage.world.slack.faults.onCall('users.info', nth, 'hang');
    expect((await typeCommand(stage, BO, '/dr status shop')).all).toContain(HOME);
  });

  test('an approver who became a guest gets no approval request by direct message', async () => {
    const other = await setStage('slack-access-direct');
    turnIntoGuest(other, CHEN);
    await other.play(() => askForPromote(other.script, other.world.person(ANA), { reason: 'home is lost' }));
    const { workspace } = other.world.slack;
    workspace.spec = {
      ...workspace.spec,
      channels: workspace.spec.channels.map((one) => ({ ...one, isArchived: true })),
    };
    await other.pass(60);
    const readers = workspace.spec.channels
      .filter(({ id }) => id.startsWith('D') && workspace.messages.in(id).length > 0)
      .flatMap(({ members }) => members);
    expect([BO, CHEN].filter((user) => readers.includes(user))).toEqual([BO]);
  });
});

describe('a promote of an application with its own approvers', () => {
  const withOwnApprovers = (config: Config): Config => {
    const { shop } = config.applications;
    return { ...config, applications: { ...(shop && { shop: { ...shop, approvers: ['ana', 'bo'] } }) } };
  };
  let stage: Stage;
  let pending: Pending;
  beforeAll(async () => {
    stage = await setStage('slack-access-rotation', withOwnApprovers);
    stage.world.lose(HOME);
    pending = await askedFor(stage);
  }, 600_000);

  test('a pending promote can be approved 15 s after both Slack secrets were rotated', async () => {
    // `approve` then has the old secrets too.
    await click(pending, CHEN, 'approve');
    stage.world.slack.workspace.views.clear(CHEN);
    await stage.play(() => rotateSlackSecrets(stage.world));
    await stage.pass(15);
    expect((await stage.play(() => stage.world.person(ANA).openHome())).text).toContain('shop');
    expect((await typeCommand(stage, ANA, '/dr status shop')).all).toContain(HOME);
    const before = pending.request().text;
    await approveBy(pending, BO);
    expect(votesOf(pending).at(-1)).toMatchObject({ identity: 'bo', accepted: true });
    expect(pending.request().text).not.toBe(before);
  });

  test('only an application’s own approvers can dismiss its to-do items', async () => {
    await stage.until(() => stage.world.operation(pending.operation)?.ended !== undefined, 1800);
    expect((await typeCommand(stage, CHEN, '/dr dismiss shop code')).all).toMatch(refusalOf('not-own-approver'));
    expect((await typeCommand(stage, ANA, '/dr dismiss shop code')).all).toContain('is off the list');
  });
});

test('an approver outside slack.approverGroup cannot dismiss a to-do item', async () => {
  const stage = await setStage('slack-access-group', (config) => ({
    ...config,
    slack: { ...config.slack, approverGroup: 'S0ONCALL' },
  }));
  const refusal = refusalOf('not-in-group', { group: 'S0ONCALL' });
  expect((await typeCommand(stage, CHEN, '/dr dismiss shop code')).all).toMatch(refusal);
  expect((await typeCommand(stage, BO, '/dr dismiss shop code')).all).not.toMatch(refusal);
});
