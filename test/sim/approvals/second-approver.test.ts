import { describe, expect, test } from 'vitest';
import { ANA, BO, CHEN, DEE, HOME, STANDBY } from '../../../sandbox/rehearsal/actions.ts';
import { listRequested, withGroup } from '../../../sandbox/rehearsal/scenarios/groups.ts';
import { answersFor, atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { filled, submit } from '../pending.ts';
import { typeCommand } from '../requests.ts';
import { isQuiet, listStreamEvents, type Stage, setStage } from '../world.ts';

let stage: Stage;
const FIELDS = { region: STANDBY, reason: 'power maintenance' };
const INVITATION = 'has requested this move. Your approval starts it.';

function readDialog(user: string): string {
  const view = stage.world.slack.workspace.views.top(user);
  return view === undefined ? '' : stage.world.person(user).read(view);
}

async function ask(user: string, line: string): Promise<string> {
  stage.world.slack.workspace.views.clear(user);
  await typeCommand(stage, user, line);
  await stage.pass(15);
  return readDialog(user);
}

const countVotes = (): number =>
  stage.world.operationIds().flatMap((id) => listStreamEvents(stage.world, stage.world.streams.vote(id))).length;

/** Ana and Bo submit their dialogs at the same instant. Returns the person whose dialog stays open. */
async function race(region: string): Promise<string> {
  const { world } = stage;
  await stage.play(() =>
    Promise.all([ANA, BO].map((user) => world.client.submit(filled(world, user, { ...FIELDS, region })))),
  );
  await stage.pass(10);
  const slower = [ANA, BO].filter((user) => world.slack.workspace.views.top(user) !== undefined);
  expect(slower).toHaveLength(1);
  return slower[0] ?? '';
}

describe('a second approver of one application (sequential tests)', () => {
  test('submitting a different promote plan shows the pending request instead of approving it', async () => {
    stage = await setStage('second-approver');
    for (const user of [ANA, BO, CHEN]) await ask(user, '/dr promote shop');
    await stage.play(() => stage.world.person(BO).fill('method', 'Failover by force'));
    await submit(stage, ANA, FIELDS);
    await submit(stage, BO, FIELDS);
    const dialog = readDialog(BO);
    expect(dialog).toContain(`Ana Souza ${INVITATION}`);
    expect(dialog).toMatch(/your dialog had "Failover.*This one is "Switchover/);
    expect([countVotes(), listRequested(stage.world).length]).toEqual([0, 1]);
  });

  test('/dr promote links to the pending request if the user cannot approve it', async () => {
    expect(await ask(ANA, '/dr promote shop')).toMatch(
      /You have requested.*Yours is counted.*Bo Larsen.*Open its message/s,
    );
    expect(await ask(DEE, '/dr promote shop')).toMatch(/not one of its approvers.*Open its message/s);
  });

  test('muster promote suggests muster approve if a promote is already requested', async () => {
    const { status, err } = await stage.play(() =>
      atTerminal(stage.world, 'bo').type('promote shop', { answers: answersFor(STANDBY) }),
    );
    expect(err).toContain(`muster approve ${listRequested(stage.world)[0]?.id}`);
    expect([status, countVotes()]).toEqual([1, 0]);
  });

  test('a live drill is refused while a real promote awaits approval', async () => {
    expect(await ask(BO, '/dr drill shop live')).toContain('Not possible');
  });

  test('a second approver can confirm a pending promote by typing /dr promote', async () => {
    await ask(BO, '/dr status shop');
    await stage.play(() => stage.world.person(BO).click('modal:open-request'));
    await stage.pass(5);
    expect(readDialog(BO)).toContain(INVITATION);
    expect(await ask(BO, '/dr promote shop')).toContain(INVITATION);
    await submit(stage, BO, FIELDS);
    expect(await ask(BO, '/dr promote shop')).toMatch(/It is under way.*Open its message/s);
  });

  test('submitting an old dialog after the promote has finished starts no second promote', async () => {
    await stage.until(() => isQuiet(stage.world));
    await submit(stage, CHEN, FIELDS);
    expect(readDialog(CHEN)).toContain('It has ended: DONE');
    expect(listRequested(stage.world)).toHaveLength(1);
  });

  test('the slower of two simultaneous failback requesters is asked to approve the other’s request', async () => {
    await stage.pass(240);
    for (const user of [ANA, BO]) await ask(user, '/dr failback shop');
    const slower = await race(HOME);
    expect(readDialog(slower)).toMatch(/has requested this move.*Moving users needs another approval/);
    await submit(stage, slower, { region: HOME });
    await stage.until(() => listRequested(stage.world).some(({ rounds }) => rounds.length === 2));
    expect(await ask(CHEN, '/dr failback shop')).toContain('After yours, 1 more approval is needed');
    await submit(stage, CHEN, { region: HOME });
    expect(await ask(CHEN, '/dr failback shop')).toContain('It waits for 1 approval. Yours is counted.');
  });
});

describe('a second approver of a group', () => {
  test('the group’s dialog offers to approve a member that was requested separately', async () => {
    stage = await setStage('second-approver/group', withGroup([['shop', 'blog', 'wiki', 'docs']]));
    await ask(CHEN, '/dr promote shop');
    await submit(stage, CHEN, FIELDS);
    expect(await ask(BO, '/dr promote all')).toContain('Chen Wei has requested the move of shop');
    await stage.play(() => stage.world.person(BO).click('modal:open-request'));
    await stage.pass(5);
    expect(readDialog(BO)).toMatch(/Move shop.*Chen Wei has requested this move/s);
    await ask(CHEN, '/dr abort shop');
    await stage.until(() => isQuiet(stage.world));
  });

  test('two simultaneous promote requests for a group create one group request', async () => {
    for (const user of [ANA, BO]) await ask(user, '/dr promote all');
    const votesBefore = countVotes();
    const slower = await race(STANDBY);
    const listMembers = () => listRequested(stage.world).filter(({ request }) => request.group);
    expect(new Set(listMembers().map(({ request }) => request.group?.id)).size).toBe(1);
    for (const dialog of [readDialog(slower), await ask(CHEN, '/dr promote all'), await ask(CHEN, '/dr promote blog')])
      expect(dialog).toMatch(/Move the group all.*Your approval starts it.*4 applications/s);
    expect(countVotes()).toBe(votesBefore);
    await submit(stage, slower, FIELDS);
    expect(listMembers().map(({ rounds }) => rounds[0]?.decision?.outcome)).toEqual(Array(4).fill('approved'));
    expect(await ask(CHEN, '/dr promote all')).toMatch(/with the group all.*under way.*Open its message/s);
  });
});
