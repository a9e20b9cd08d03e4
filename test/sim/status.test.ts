import { beforeAll, expect, test } from 'vitest';
import { ANA } from '../../sandbox/rehearsal/actions.ts';
import { commandRequest } from './requests.ts';
import { eventsOf, newestOperation, type Stage, setStage } from './world.ts';

/** What people wait for at most: a cold start, all of a look, and Slack's own answer. */
const WITHIN_S = 3.2;

let stage: Stage;
beforeAll(async () => {
  stage = await setStage('status');
});

/** Seconds until it was answered, and what was said. */
async function ask(words = 'status shop details'): Promise<{ readonly took_s: number; readonly text: string }> {
  const { world } = stage;
  const shown = () =>
    world.slack.workspace.messages.in(world.config.slack.channel).filter(({ ephemeralFor }) => ephemeralFor === ANA);
  const before = shown().length;
  const asked_ms = world.clock.now_ms();
  await stage.play(() => world.network.send(commandRequest(world, ANA, words), { name: 'anybody', region: undefined }));
  await stage.until(() => shown().length > before, 120);
  return { took_s: (world.clock.now_ms() - asked_ms) / 1000, text: JSON.stringify(shown().at(-1)) };
}

const readNewest = (): string =>
  JSON.stringify(stage.world.slack.workspace.messages.in(stage.world.config.slack.channel).at(-1));

test('/dr plan says what a promote would ask about, by its hash, and writes nothing down', async () => {
  const { world } = stage;
  const before = world.ledger().size;
  const { took_s, text } = await ask('plan shop');
  expect(took_s).toBeLessThan(WITHIN_S);
  expect(text).toContain('`rds:SwitchoverGlobalCluster`');
  expect(world.ledger().size).toBe(before);
  await stage.play(() => world.person(ANA).type('/dr promote shop'));
  await stage.until(() => world.operationIds().length > 0, 30);
  const [draft] = eventsOf(world, world.streams.op(newestOperation(world)));
  if (draft?.type !== 'operation-drafted') throw new Error('nothing was drafted');
  expect(text).toContain(`Plan \`${draft.data.choices[0]?.planHash.slice(0, 12)}\``);
});

test('DNS, the health check, home’s scheduled actions and the record are asked about beside all the rest', async () => {
  const { took_s, text } = await ask();
  expect(took_s).toBeLessThan(WITHIN_S);
  expect(text).toMatch(/\*DNS:\* 1\.1\.1\.1.*: [\d., ]+, TTL \d+ s; 4 name servers: [\d., ]+, TTL 60 s/);
  expect(text).toContain('0 of 16');
  expect(text).toContain('`/dr drill shop`');
});

test.each([
  ['a resolver', '1.1.1.1', /\*DNS:\* .*1\.1\.1\.1: no answer in 1\.2 s/],
  ['Route 53’s API', 'route53.amazonaws.com', /\*Health check:\* unknown: no answer in 1\.2 s/],
  ['home’s scaling', 'application-autoscaling.us-east-1.amazonaws.com', /us-east-1.* unknown \(no answer in 1\.2 s\)/],
  [
    'the ledger',
    'dynamodb.us-west-2.amazonaws.com',
    /could not read its ledger\* \(no answer in 1\.9 s\).*Self-test:\* unknown/,
  ],
])('%s hangs: the rest is answered in time, and it is named', async (_, host, says) => {
  stage.world.network.faults.setHost(host, 'hang');
  const { took_s, text } = await ask();
  stage.world.network.faults.setHost(host, undefined);
  expect(took_s).toBeLessThan(WITHIN_S);
  expect(text).toMatch(says);
});

test('a person’s lock is shown with its owner and reason', async () => {
  await stage.play(() => stage.world.person(ANA).type('/dr lock shop deploy freeze'));
  await stage.pass(10);
  expect((await ask()).text).toMatch(/Ana Souza.*deploy freeze/);
});

test('the standby’s RDS hangs: the rest is answered in time, and what did not answer is named', {
  tags: 'theme',
}, async () => {
  stage.world.network.faults.setHost('rds.us-west-2.amazonaws.com', 'hang');
  const { took_s, text } = await ask();
  stage.world.network.faults.setHost('rds.us-west-2.amazonaws.com', undefined);
  expect(took_s).toBeLessThan(WITHIN_S);
  expect(text).toContain('us-west-2');
  expect(text).toMatch(/Replication:\*.*1\.\d s/);
});

test('home is lost: it is given 1.2 s, and only the second check makes a verdict', async () => {
  stage.world.lose('us-east-1');
  const { took_s, text } = await ask();
  expect(took_s).toBeLessThan(WITHIN_S);
  expect(text).toContain('us-east-1: no answer yet, checking again');
  expect(text).not.toMatch(/does not answer|by force|Failed in/);
  await stage.pass(30);
  expect(readNewest()).toContain('us-east-1 does not answer');
});

test('the list of all applications has no verdict from one time-out either', async () => {
  expect((await ask('status')).text).toMatch(/^(?!.*does not answer).*\*shop .*no answer yet/);
  await stage.pass(30);
  expect(readNewest()).toMatch(/Checked again.*\*shop .*us-east-1 does not answer/);
});

test('/dr plan shows a forced move only after the second check', async () => {
  expect((await ask('plan shop')).text).toMatch(/^(?!.*Failover).*no answer yet/);
  await stage.pass(30);
  expect(readNewest()).toContain('rds:FailoverGlobalCluster');
});

test('an unhealthy home is checked again after the answer, and a second message has the result', async () => {
  const { text } = await ask();
  expect(text).toContain('no answer yet');
  stage.world.wake('us-east-1');
  await stage.pass(60);
  expect(readNewest()).not.toMatch(/does not answer|no answer yet/);
});
