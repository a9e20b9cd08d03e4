import { beforeAll, describe, expect, test } from 'vitest';
import { refusalOf } from '../../../sandbox/rehearsal/refused.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { type Stage, setStage } from '../world.ts';

let stage: Stage;
let ana: TerminalUser;
let bo: TerminalUser;
beforeAll(async () => {
  stage = await setStage('command-line');
  const { people } = stage.config;
  const principal = (id: string): string => people[id]?.aws?.[0] ?? '';
  ana = new TerminalUser(stage.world, principal('ana'));
  bo = new TerminalUser(stage.world, principal('bo'));
});

describe('the CLI during a Slack outage', () => {
  beforeAll(() => {
    const now_ms = stage.world.clock.now_ms();
    stage.world.slack.faults.down(now_ms, now_ms + 3_600_000, 'hang');
  });

  test('muster status works for IAM and Identity Center users while Slack is down', async () => {
    for (const person of [ana, bo]) {
      const said = await stage.play(() => person.type('status shop'));
      expect(said).toMatchObject({ status: 0, err: '' });
      expect(said.out).toContain('us-west-2');
      expect(said.out).not.toMatch(/\/dr|<!date|&gt;/);
    }
  });

  test('muster status --json prints the application’s status as JSON', async () => {
    const said = await stage.play(() => ana.type('status shop', { json: true }));
    expect(JSON.parse(said.out)).toMatchObject({ applications: [{ application: 'shop' }] });
  });

  test('muster history lists past operations and rejects a page number beyond the last', async () => {
    const answers = { 'Number [1]': '1', 'To confirm': 'us-west-2', 'Why?': 'practice', 'Type yes': 'yes' };
    expect(await stage.play(() => ana.type('promote shop', { answers }))).toMatchObject({ status: 0 });
    expect(await stage.play(() => bo.type('abort shop not today'))).toMatchObject({ status: 0 });
    await stage.pass(120);
    const { out } = await stage.play(() => ana.type('history shop', { json: true }));
    const [aborted] = JSON.parse(out).operations;
    expect(aborted).toMatchObject({ kind: 'promote', requester: 'Ana Souza', outcome: 'aborted', recovery_s: null });
    const shown = await stage.play(() => ana.type(`report ${aborted.id}`, { json: true }));
    expect(JSON.parse(shown.out)).toMatchObject({ id: aborted.id });
    const beyond = await stage.play(() => ana.type('history shop 9'));
    expect(beyond).toMatchObject({ status: 1, err: expect.stringMatching(refusalOf('no-such-page', { page: '9' })) });
  });

  test('muster lock and muster unlock print the lock state with --json', async () => {
    const locked = await stage.play(() => ana.type('lock shop a freeze', { json: true }));
    expect(JSON.parse(locked.out)).toMatchObject({
      locked: true,
      locks: [{ by: 'ana', reason: 'a freeze' }],
      underWay: [],
    });
    const unlocked = await stage.play(() => ana.type('unlock shop', { json: true }));
    expect(JSON.parse(unlocked.out)).toEqual({ application: 'shop', locked: false, locks: [], removedLockOf: 'ana' });
  });

  test('muster mute prints the mute with --json, and `off` needs one', async () => {
    const muted = await stage.play(() => ana.type('mute shop 2 hours an upgrade', { json: true }));
    expect(JSON.parse(muted.out)).toMatchObject({ muted: true, mute: { by: 'ana', reason: 'an upgrade' } });
    expect((await stage.play(() => ana.type('mute shop off'))).out).toContain('no longer muted');
    expect((await stage.play(() => ana.type('mute shop off'))).err).toContain('is not muted');
  });

  test('muster status exits with 1 for a misspelt application name', async () => {
    const said = await stage.play(() => ana.type('status shob'));
    expect([said.status, said.out]).toEqual([1, '']);
    expect(said.err).toContain('shob');
  });
});

test('`/dr promote shop help` shows help in the dialog without drafting an operation', async () => {
  const own = await setStage('help-in-dialog');
  const person = own.world.person(own.config.people['ana']?.slack[0] ?? '');
  const shown = await own.play(async () => {
    await person.type('/dr promote shop help');
    return person.read(await person.waitForModal(/moves an application/));
  });
  expect(shown).toContain('/dr promote [application] [reason]');
  expect(own.world.operationIds()).toEqual([]);
});

describe('muster may-deploy', () => {
  test('may-deploy exits with 0 if safe, 3 if locked and 1 if unknown', {
    tags: 'core',
  }, async () => {
    const asked = (person: TerminalUser, text: string, json = false) => stage.play(() => person.type(text, { json }));
    expect(await asked(bo, 'may-deploy shop')).toMatchObject({ status: 0, out: expect.stringContaining('Yes.') });
    for (const words of ['shop us-west-2', 'shop US-EAST-1'])
      expect(await asked(bo, `may-deploy ${words}`, true)).toMatchObject({ status: 0 });
    for (const words of ['shop eu-west-1', 'shop home', 'shop us-west-2 now', 'us-west-2 shop', 'eu-west-1'])
      expect(await asked(bo, `may-deploy ${words}`, true), words).toMatchObject({ status: 1, out: '' });
    expect(await asked(ana, 'lock shop the zone is being moved')).toMatchObject({ status: 0 });
    const no = await asked(bo, 'may-deploy shop');
    expect([no.status, no.err]).toEqual([3, '']);
    expect(no.out).toMatch(/Ana Souza.*zone/);
    const json = await asked(bo, 'may-deploy', true);
    expect([json.status, JSON.parse(json.out)]).toMatchObject([3, { answer: 'no', hindrances: [{ because: 'lock' }] }]);
    expect(await asked(ana, 'unlock shop')).toMatchObject({ status: 0 });
    failCalls(stage.world, { service: 'dynamodb', action: 'Query', how: '500' });
    expect(await asked(bo, 'may-deploy shop')).toMatchObject({ status: 1, out: '' });
  });
});

describe('an AWS identity that is not in muster.yaml', () => {
  test.each(['arn:aws:iam::111122223333:user/mallory'])(
    'the CLI refuses the unlisted AWS identity %s',
    async (principal) => {
      const said = await stage.play(() => new TerminalUser(stage.world, principal).type('status'));
      expect(said.status).toBe(1);
      expect(said.err).toMatch(refusalOf('principal-unknown', { principal }));
    },
  );
});

test('the CLI waits for the confirmed result of status and plan when home is lost', async () => {
  const { world, config, play, pass } = await setStage('command-line-lost');
  const person = new TerminalUser(world, config.people['ana']?.aws?.[0] ?? '');
  world.lose('us-east-1');
  await pass(60);
  for (const [command, answer] of [
    ['plan shop', /FailoverGlobalCluster/],
    ['status shop', /us-east-1 does not answer/],
    ['status shop details', /us-east-1 does not answer.*self-test/is],
    ['status', /shop +Down +no answer from us-east-1.*muster promote shop/s],
  ] as const) {
    const { status, out } = await play(() => person.type(command));
    expect([status, out]).toEqual([command.startsWith('status') ? 3 : 0, expect.stringMatching(answer)]);
    expect(out).not.toMatch(/check(ing|ed) again|follows in a few seconds/i);
  }
  const { out } = await play(() => person.type('status shop', { json: true }));
  expect(JSON.parse(out).applications[0].home.verdict).toBe('lost');
  expect(out).not.toContain('isUnconfirmed');
});
