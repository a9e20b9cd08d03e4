import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { toCnames } from '../broken-standby/account.ts';
import { addBalancer } from '../broken-standby/left-behind.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { setStage } from '../world.ts';

const [HOME, STANDBY] = ['eu-west-1', 'eu-central-1'];
const NAME_WARNING = 'Muster does not move api.example.org.';
const DATABASE_WARNING = 'Muster does not move the database notes, or measure its loss.';
const NAME_TO_DO = `Point api.example.org at ${STANDBY} yourself: Muster did not move it.`;

/** Deploys the example. Its `store` uses the database of `ledger`, and a name and a database that the file lacks. */
async function deploy(edit = (text: string): string => text) {
  const config = parseConfigOrThrow(edit(readFileSync('examples/configs/two-databases.yaml', 'utf8')));
  const { world, script, play, pass, until } = await setStage('left-behind', () => config, [], {
    start_ms: Date.parse('2026-11-20T02:10:00Z'),
    isWatched: true,
  });
  addBalancer(world, HOME, toCnames({ 'api.example.org': `api-1.${HOME}.elb.amazonaws.com` }));
  const setDatabases = (...ids: readonly string[]) => {
    const environment = ids.map((id, nth) => ({
      name: `DB${nth}`,
      value: `${id}.cluster-c0example.${STANDBY}.rds.amazonaws.com`,
    }));
    world.services.ecs.seedTaskDefinition(STANDBY, {
      family: 'prod-web',
      cpu: '256',
      containerDefinitions: [{ name: 'web', image: 'web:1', environment }],
    });
  };
  setDatabases('ledger-frankfurt', 'notes');
  const zoe = world.person('U01ZOE');
  const listPosts = () => world.slack.workspace.messages.in(config.slack.channel).map((one) => zoe.read(one));
  const findPost = (pattern: RegExp) => listPosts().findLast((text) => pattern.test(text));
  const checkReadiness = () => play(() => world.lambda.invoke(STANDBY, 'muster-readiness', {}));
  await checkReadiness();
  return {
    world,
    pass,
    checkReadiness,
    setDatabases,
    awaitPost: async (pattern: RegExp) => {
      await until(() => findPost(pattern) !== undefined, 900);
      return findPost(pattern);
    },
    ask: async (command: string) => {
      const count = listPosts().length;
      await play(() => zoe.type(`/dr ${command}`));
      await pass(25);
      return listPosts()
        .slice(count)
        .filter((text) => text.startsWith('(only visible to you)'))
        .join('\n');
    },
    move: (command: 'promote' | 'failback', name: string) =>
      play(() =>
        teamOf(config).move(world, script, {
          command,
          typed: `${command} ${name}`,
          application: name === 'all' ? 'store' : name,
          region: command === 'promote' ? STANDBY : HOME,
          reason: 'a test',
        }),
      ),
  };
}

test('one approval moves two databases out of a lost region, and each view names what stays', async () => {
  const { world, ask, awaitPost, checkReadiness, move, pass, setDatabases } = await deploy();
  for (const view of [await ask('readiness store'), await awaitPost(/api\.example\.org points to/)]) {
    expect(view).toContain('names the database notes');
    expect(view).not.toContain('names the database ledger');
  }
  expect(await ask('readiness store')).toMatch(/NOT READY.*api\.example\.org points to/is);
  world.lose(HOME);
  await pass(60);
  await checkReadiness();
  const [single, group] = [await ask('plan store'), await ask('plan all')];
  for (const warning of [NAME_WARNING, DATABASE_WARNING])
    for (const plan of [single, group]) expect(plan).toContain(warning);
  expect(single).toContain('store uses the database of ledger, and this request does not move ledger.');
  expect(group).not.toContain('this request does not move');

  expect(await move('promote', 'all')).toBe(true);
  const done = await awaitPost(/DONE · REAL promote of the group/);
  for (const id of ['store', 'ledger']) expect(world.services.rds.writerOf(id)).toContain(STANDBY);
  for (const view of [done, await ask('status store')]) {
    expect(view).toContain(NAME_TO_DO);
    expect(view).toContain('Check that store can write to the database notes. Muster did not move it.');
    expect(view).not.toMatch(/Muster knows of nothing else|Check that ledger runs/);
  }
  // Readiness runs by itself after a move, and Lambda refuses a second run meanwhile.
  await pass(300);
  setDatabases();
  await checkReadiness();
  expect(await ask('status')).toMatch(/Needs attention.*Do this now.*api\.example\.org/s);
  await ask('dismiss store unmoved');
  expect(await ask('status store')).not.toContain(NAME_TO_DO);
});

test('a planned move of a group keeps a database with its user, and a single move only warns', async () => {
  const { world, ask, awaitPost, move, pass } = await deploy();
  world.services.rds.setStatus(STANDBY, 'ledger-frankfurt', 'inaccessible-encryption-credentials');
  const reason = 'It shares a database with ledger, which is left out.';
  expect(await ask('plan all')).toContain(reason);
  await ask('promote all');
  expect(world.person('U01ZOE').screen()).toContain(`store: ${reason}`);

  expect(await move('promote', 'store')).toBe(true);
  expect(await awaitPost(/DONE · REAL promote/)).toContain(`Check that ledger runs in ${STANDBY} too`);
  await pass(60);
  expect(await ask('status store')).not.toContain('once you trust');
  expect(await move('failback', 'store')).toBe(true);
  const done = await awaitPost(/DONE · REAL failback/);
  expect(done).toContain(`If you moved api.example.org by hand, point it at ${HOME} again.`);
  expect(done).toContain(`Check that ledger runs in ${HOME} too`);
  expect(await ask('status store')).not.toContain('Do this now');
});

test('an armed application moves in spite of what it leaves behind, and says so', async () => {
  const { world, awaitPost, pass } = await deploy((text) =>
    text
      .replace('groups:', `paging: { topicArn: "arn:aws:sns:${STANDBY}:111122223333:pages" }\n$&`)
      .replace('    services:', '    armed: { veto_s: 60, maxLoss_s: 300 }\n$&')
      .replace('      recordsInStack', '      homeCheckId: 11111111-2222-3333-4444-666666666666\n$&'),
  );
  await pass(120);
  world.lose(HOME);
  expect(await awaitPost(/ · REAL promote/)).toContain(NAME_WARNING);
  expect(await awaitPost(/DONE · REAL promote/)).toContain(NAME_TO_DO);
});

test('the status stops asking for an application once that has followed', async () => {
  const { ask, awaitPost, move } = await deploy();
  await move('promote', 'store');
  await awaitPost(/DONE · REAL promote/);
  expect(await ask('status store')).toContain('Check that ledger runs');
  await move('promote', 'ledger');
  await awaitPost(/DONE · REAL promote.*Check that store runs/s);
  const status = await ask('status store');
  expect(status).toContain(NAME_TO_DO);
  expect(status).not.toContain('Check that ledger runs');
  expect(await ask('status ledger')).not.toContain('Check that store runs');
});
