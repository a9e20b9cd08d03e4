import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { serializeListedWords } from '../../../cli/debug/words.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { CLOUDFLARE_TOKENS } from '../../../sandbox/world/cloudflare.ts';
import { withoutModes } from '../../../sandbox/world/modes.ts';
import type { CallRecord } from '../../../simulator/aws/faults.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { getNewestOperationId, setStage } from '../world.ts';
import { addMarkers, listTexts, MARKER } from './markers.ts';
import { CALLER, runDebug } from './run-debug.ts';

const EXAMPLES = ['muster.yaml', ...readdirSync('examples/configs').map((file) => `examples/configs/${file}`)];
/** Numbers, addresses, AWS's ids and time zones have no room for a marker. The test looks for these texts themselves. */
const NO_ROOM_PATTERN =
  /^([\d.]+|[\da-f-]{36}|[\da-f]{32}|(subnet|sg)-[\da-f]+|arn:aws:globalaccelerator:.+|Europe\/\w+)$/;
const PRIVATE_PATTERN = new RegExp(`${MARKER}|\\d{12}|arn:|amazonaws`, 'i');
const ARN = `arn:aws:sts::444455556666:assumed-role/${MARKER}/Order${MARKER}`;
const DENIAL = `User: ${ARN} is not authorized to perform: cloudwatch:PutMetricAlarm on resource: ${MARKER} with an explicit deny in a service control policy`;
const DENIED = { code: 'AccessDenied', deniedAction: 'cloudwatch:PutMetricAlarm', deniedBy: 'service-control' };
const SLOW = { timeout: 300_000 };

/** Deploys an example with a marker in each free text. */
async function deployMarkedExample(file: string) {
  const document = addMarkers(readFileSync(file, 'utf8'));
  const yaml = JSON.stringify(document);
  const config = parseConfigOrThrow(yaml);
  const stage = await setStage(file, () => withoutModes(config));
  const { world, script, play } = stage;
  const [app] = world.applications;
  if (app === undefined) throw new Error(`${file} has no application`);

  const failOnce = (name: string, actions: RegExp, code: string, message: string): void => {
    let isDue = true;
    world.rules.push(({ caller, action }) => {
      if (!isDue || caller.name !== `muster-${name}` || !actions.test(action)) return undefined;
      isDue = false;
      return { kind: 'error', latency_ms: 20, status: 400, code, message };
    });
  };
  const asked = { application: app.name, region: app.config.standby, reason: `${MARKER}Error: ${ARN}` };
  const drill = () => play(() => teamOf(config).drill(world, script, { ...asked, command: 'drill' }));
  const promote = () => play(() => teamOf(config).move(world, script, { ...asked, command: 'promote' }));
  return { stage, app: app.config, texts: listTexts(document), yaml, failOnce, drill, promote };
}

/** Doctor's checks assume the role of a zone, and ask each driver what it observes. */
const isRead = ({ action, input }: CallRecord): boolean =>
  /^(Get|List|Describe|Simulate|Head|Query$|FilterLogEvents$|AssumeRole$)/.test(action) ||
  (action === 'Invoke' && JSON.parse(Buffer.from(input['Payload'] as Uint8Array).toString()).do === 'observe');

test.each(EXAMPLES)('the debug file of %s has no marker and no account', SLOW, async (file) => {
  const { stage, app, texts, yaml, failOnce, promote } = await deployMarkedExample(file);
  const isListed = (text: string): boolean => serializeListedWords([text]).includes(`"${text}"`);
  const unmarked = texts.filter((text) => !text.toLowerCase().includes(MARKER) && !isListed(text));
  expect(unmarked.filter((text) => !NO_ROOM_PATTERN.test(text))).toEqual([]);

  failOnce('readiness', /^Describe/, 'AccessDenied', DENIAL);
  failOnce('step-preflight', /^(Describe|List)/, `Invalid${MARKER}Fault`, `${MARKER}Error: ${ARN}`);
  await stage.play(() => stage.world.lambda.invoke(app.standby, 'muster-readiness', {}));
  expect(await promote()).toBe(true);
  const { status, text, printed } = await runDebug(stage, yaml);

  expect(text).not.toMatch(PRIVATE_PATTERN);
  expect(unmarked.filter((one) => text.includes(one))).toEqual([]);
  expect(text).not.toContain(CLOUDFLARE_TOKENS.write);
  expect(text).not.toContain('notRead');
  expect([status, printed]).toEqual([0, expect.stringContaining('with 1 operation and')]);

  const { operations, readiness, failedCalls, doctor } = JSON.parse(text);
  expect(operations.list[0].timeline).toContainEqual(expect.objectContaining({ outcome: 'succeeded' }));
  expect(JSON.stringify([operations, readiness, doctor]), 'a word that is in no list').not.toContain('"*"');
  expect(failedCalls.list).toContainEqual(expect.objectContaining({ function: 'readiness', ...DENIED, count: 1 }));
  expect(failedCalls.list).toContainEqual(expect.objectContaining({ function: 'step-preflight', code: '*Fault' }));

  const calls = stage.world.calls.filter(({ caller }) => caller.name === CALLER);
  expect(calls.filter((call) => !isRead(call)).map(({ action }) => action)).toEqual([]);
});

test(
  'after a drill and a forced promote, the debug file has the refused call and Aurora’s statuses',
  SLOW,
  async () => {
    const { stage, app, yaml, failOnce, drill, promote } = await deployMarkedExample('examples/configs/aurora.yaml');
    await drill();
    await stage.until(() => stage.world.operation(getNewestOperationId(stage.world))?.ended !== undefined);
    stage.world.lose(app.home);
    await stage.pass(120);
    failOnce('step-promote-database', /^FailoverGlobalCluster$/, 'AccessDenied', DENIAL);
    expect(await promote()).toBe(true);

    // An invalid file skips doctor's checks, which would wait for the lost region in real time.
    const { text } = await runDebug(stage, yaml.replace('"version":1', `"version":"${MARKER}"`));
    expect(text).not.toMatch(PRIVATE_PATTERN);
    expect(text).not.toContain('"*"');

    const { list } = JSON.parse(text).operations;
    expect(list).toMatchObject([{ kind: 'promote', isForced: true, home: 'lost' }, { kind: 'drill' }]);
    expect(list[0].timeline).toContainEqual(
      expect.objectContaining({ event: 'step-refused', method: 'failover', ...DENIED }),
    );
    expect(list[0].timeline).toContainEqual(
      expect.objectContaining({ statuses: expect.arrayContaining(['failing-over']) }),
    );
  },
);
