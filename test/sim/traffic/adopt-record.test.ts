import { type HealthCheckConfig, type ResourceRecordSet, Route53Client } from '@aws-sdk/client-route-53';
import { describe, expect, test } from 'vitest';
import { adoptEntrances } from '../../../cli/adopt-record/entrances.ts';
import { loadArtifacts } from '../../../cli/artifacts.ts';
import type { AskFlag } from '../../../core/aws/flag-answer.ts';
import { withRecordTarget } from '../../../core/aws/record-moves.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { AWAIT_HEALTH_CHECK_FUNCTION } from '../../../core/flows/functions.ts';
import { buildFailoverPairSets, diffRecordSets } from '../../../core/traffic/stop/pair.ts';
import { withEntrances } from '../../../sandbox/rehearsal/scenarios/entrances.ts';
import { total_ms } from '../../../sandbox/rehearsal/spans.ts';
import { measureUserDowntime } from '../../../sandbox/rehearsal/user-downtime.ts';
import { ACCOUNT } from '../../../sandbox/world/world.ts';
import { setStage } from '../world.ts';

const REGION = 'us-west-2';

/** The shop with a simple record, and an idle standby that serves no one. The stack Stop has just created its health check. */
async function beforeAdoption(
  seed: string,
  check: Partial<HealthCheckConfig> = {},
  changeConfig?: (config: Config) => Config,
) {
  const stage = await setStage(seed, changeConfig);
  const { world, config } = stage;
  const { clock, random } = world;
  const shop = world.applications.find(({ name }) => name === 'shop');
  const configured = config.applications['shop']?.traffic;
  if (shop === undefined || configured?.strategy !== 'stop') throw new Error('the shop has not the strategy stop');
  shop.fail(REGION, { status: 503 });
  const caller = { name: 'person', region: REGION };
  // biome-ignore lint/suspicious/noExplicitAny: each operation has its own answer.
  const call = (action: string, input: object): any =>
    world.route53.service.operations[action]?.(input, {
      clock,
      random,
      accountId: ACCOUNT,
      region: 'us-east-1',
      caller,
    });
  const HostedZoneId = configured.hostedZoneId;
  const readSets = (): ResourceRecordSet[] =>
    call('ListResourceRecordSets', { HostedZoneId }).ResourceRecordSets.filter(
      ({ Name }: ResourceRecordSet) => Name === `${configured.record}.`,
    );
  const change = (Changes: unknown) => call('ChangeResourceRecordSets', { HostedZoneId, ChangeBatch: { Changes } });
  const simple = withRecordTarget({ Name: configured.record, Type: 'A' }, configured.home, configured);
  change(diffRecordSets(readSets(), [simple]));
  await stage.pass(180);
  const createCheck = (CallerReference: string, HealthCheckConfig: HealthCheckConfig): string =>
    call('CreateHealthCheck', { CallerReference, HealthCheckConfig }).HealthCheck.Id;
  const old = call('GetHealthCheck', { HealthCheckId: configured.healthCheckId }).HealthCheck.HealthCheckConfig;
  const healthCheckId = createCheck('new', { ...old, RequestInterval: 30, FailureThreshold: 5, ...check });
  const traffic = { ...configured, healthCheckId };
  const after_ms = clock.now_ms();

  const route53 = new Route53Client({ region: 'us-east-1', credentials: { accessKeyId: 'a', secretAccessKey: 'b' } });
  const faults = { losesAnswer: false };
  route53.send = (async (command: { input: object }) => {
    await clock.sleep(150);
    const action = command.constructor.name.replace('Command', '');
    try {
      if (faults.losesAnswer && action === 'ChangeResourceRecordSets') call(action, command.input);
      return call(action, command.input);
    } catch (error) {
      throw Object.assign(error as Error, {
        name: (error as { code: string }).code,
        $metadata: { httpStatusCode: 400 },
      });
    }
  }) as never;
  const lines: string[] = [];
  const print = (text: string) => void lines.push(text);
  const adopt = (answer: () => Promise<string | undefined> = async () => 'yes', of = traffic, askFlag?: AskFlag) => {
    const terminal = { isColored: false, print, show: print, printError: print, prompt: answer };
    const timer = { getNow_ms: () => clock.now_ms(), sleep: (duration_ms: number) => clock.sleep(duration_ms) };
    return stage.play(() =>
      adoptEntrances({ route53, timer, terminal, askFlag }, of, { isConfirmed: false, describeFailure: String }),
    );
  };
  /** For how many seconds the writes of users failed, behind each of eight resolvers. */
  const failed_s = async (): Promise<number> => {
    await stage.pass(300);
    const resolvers = Array.from({ length: 8 }, (_, nth) => `192.0.2.${nth}`);
    const query = { resolvers, after_ms, until_ms: clock.now_ms(), host: traffic.record };
    return total_ms(measureUserDowntime(world, shop, query).outages.flat()) / 1000;
  };
  const setFlag = (): void => world.services.s3.seedObject(traffic.flag.bucket, traffic.flag.key, 'by hand');
  return { ...stage, traffic, simple, readSets, change, createCheck, adopt, lines, failed_s, setFlag, faults };
}

describe('replacement of a simple record with failover records', () => {
  test('user requests fail if failover records are created before their health check has data', async () => {
    const { traffic, readSets, change, failed_s } = await beforeAdoption('1');
    change(diffRecordSets(readSets(), buildFailoverPairSets(traffic, traffic.healthCheckId)));
    expect(await failed_s()).toBeGreaterThan(0);
  });

  test('a CNAME of 10 s becomes a pair of CNAMEs that follows the flag, and no request fails meanwhile', async () => {
    const { traffic, readSets, change, adopt, pass, failed_s, setFlag } = await beforeAdoption('1');
    const cname = withRecordTarget({ Name: traffic.record, Type: 'CNAME', TTL: 10 }, traffic.home, traffic);
    change(diffRecordSets(readSets(), [cname]));
    await pass(120);
    expect(await adopt()).toBe(0);
    expect(readSets().map(({ Type, TTL, Failover }) => `${Type} ${TTL} ${Failover}`)).toEqual([
      'CNAME 10 PRIMARY',
      'CNAME 10 SECONDARY',
    ]);
    expect(await failed_s()).toBe(0);
    // The standby of this world serves no one.
    setFlag();
    expect(await failed_s()).toBeGreaterThan(0);
  });

  test('each entrance gets a pair with its own targets, also after one whose zone is missing', async () => {
    const { traffic, adopt, lines } = await beforeAdoption('1', {}, withEntrances(2));
    const entrances = (traffic.entrances ?? []).map((one, index) =>
      index === 0 ? { ...one, hostedZoneId: 'Z0GONE' } : one,
    );
    expect(await adopt(undefined, { ...traffic, entrances })).toBe(1);
    expect(lines.at(-1)).toContain('No failover pair is confirmed for api.example.org.');
    expect(lines.join('\n')).toMatch(
      new RegExp(`admin.example.com .*${entrances[1]?.home.target}, health check ${traffic.healthCheckId}`),
    );
    expect(await adopt()).toBe(0);
    expect(lines.filter((line) => line.includes('is there already'))).toHaveLength(2);
  });

  test.each(['1', '2'])('no user request fails during adopt-record or its undo (seed %s)', async (seed) => {
    const { world, traffic, readSets, change, adopt, lines, failed_s } = await beforeAdoption(seed);
    const before = readSets();
    expect(await adopt()).toBe(0);
    expect(diffRecordSets(readSets(), buildFailoverPairSets(traffic, traffic.healthCheckId))).toEqual([]);
    expect(world.route53.healthy(traffic.healthCheckId, world.clock.now_ms())).toBe(true);
    expect(await failed_s()).toBe(0);
    expect(await adopt()).toBe(0);
    expect(lines.at(-1)).toContain('is there already');
    change(JSON.parse(/--change-batch '(.*)'/.exec(lines.join('\n'))?.[1] ?? '').Changes);
    expect(readSets()).toEqual(before);
    expect(await failed_s()).toBe(0);
  });

  test('after adopt-record, setting the S3 flag routes users to the standby', async () => {
    const { world, traffic, adopt, setFlag, pass } = await beforeAdoption('1');
    await adopt();
    setFlag();
    await pass(300);
    const answer = (name: string) =>
      world.route53.resolverAnswer('1.1.1.1', name, 'A', world.clock.now_ms()).records[0]?.data;
    expect(answer(traffic.record)).toBe(answer(traffic.standby.target));
  });

  test('adopt-record succeeds if Route 53 applied the change but the response was lost', async () => {
    const { adopt, faults, readSets } = await beforeAdoption('1');
    faults.losesAnswer = true;
    expect([await adopt(), readSets().length]).toEqual([0, 2]);
  });

  test('with homeCheckId, adopt-record attaches the calculated health check to the PRIMARY record', async () => {
    const { world, traffic, createCheck, adopt, readSets, pass } = await beforeAdoption('1');
    const IPAddress = world.route53.authoritativeAnswer(traffic.record, 'A', world.clock.now_ms()).records[0]?.data;
    const own = (ResourcePath: string) => {
      const config = { Type: 'HTTPS', IPAddress, FullyQualifiedDomainName: traffic.record, ResourcePath } as const;
      return { ...traffic, homeCheckId: createCheck(ResourcePath, config) };
    };
    const both = ({ healthCheckId, homeCheckId }: ReturnType<typeof own>) =>
      createCheck(homeCheckId, {
        Type: 'CALCULATED',
        ChildHealthChecks: [homeCheckId, healthCheckId],
        HealthThreshold: 2,
      });
    const [failing, healthy] = [own('/none'), own('/healthz')];
    await pass(60);
    await expect(adopt(undefined, healthy)).rejects.toThrow('no CALCULATED health check');
    both(failing);
    await expect(adopt(undefined, failing)).rejects.toThrow('of home is unhealthy');
    const id = both(healthy);
    expect(await adopt(undefined, healthy)).toBe(0);
    expect(readSets().map(({ HealthCheckId }) => HealthCheckId)).toEqual([id, undefined]);
  });
});

type Before = Awaited<ReturnType<typeof beforeAdoption>>;

test.each<[string, (at: Before) => Promise<unknown>, string]>([
  ['the person says no', ({ adopt }) => adopt(async () => 'no'), 'did not answer yes'],
  ['the input ends', ({ adopt }) => adopt(async () => undefined), 'did not answer yes'],
  [
    'the id is still pending',
    ({ adopt, traffic }) => adopt(undefined, { ...traffic, healthCheckId: 'pending' }),
    'muster setup creates one',
  ],
  [
    'the flag is set while the question is open',
    ({ adopt, setFlag, world }) =>
      adopt(async () => {
        setFlag();
        await world.clock.sleep(60_000);
        return 'yes';
      }),
    'would send all users to the standby',
  ],
  [
    'the endpoint does not answer',
    ({ adopt, world }) => {
      world.flag.kill();
      return adopt();
    },
    'does not answer 404',
  ],
  [
    'a person changes the record meanwhile',
    ({ adopt, change, simple }) =>
      adopt(async () => {
        const AliasTarget = { ...simple.AliasTarget, EvaluateTargetHealth: true };
        change([{ Action: 'UPSERT', ResourceRecordSet: { ...simple, AliasTarget } }]);
        return 'yes';
      }),
    'do not match the current values',
  ],
])('adopt-record leaves the record unchanged if %s', async (_, run, why) => {
  const at = await beforeAdoption('1');
  await expect(run(at)).rejects.toThrow(why);
  expect(at.readSets().map(({ SetIdentifier }) => SetIdentifier)).toEqual([undefined]);
});

describe('the `Stop` stack', () => {
  async function askAwaitCheck({ world, config, play }: Before, RequestType: string, HealthCheckId: string) {
    const source = (await loadArtifacts(config, 'direct')).bundles[AWAIT_HEALTH_CHECK_FUNCTION.bundle] ?? '';
    const { constants = {} } = await loadArtifacts(config, 'direct');
    const { maxRetries: retries, maxEventAge_s: maximumAge_s, ...spec } = AWAIT_HEALTH_CHECK_FUNCTION;
    world.lambda.define(REGION, { ...spec, retries, maximumAge_s, source, constants, handler: 'index.handler' });
    const answers: unknown[] = [];
    world.updates.respond = ({ body }) => {
      answers.push(JSON.parse(new TextDecoder().decode(body)));
      return { status: 200, headers: {}, body: new Uint8Array() };
    };
    const event = { RequestType, ResponseURL: `https://${world.updates.host}/1`, LogicalResourceId: 'CheckHasData' };
    await play(() =>
      world.lambda.invoke(REGION, AWAIT_HEALTH_CHECK_FUNCTION.name, {
        ...event,
        ResourceProperties: { HealthCheckId },
      }),
    );
    return answers;
  }

  test('the `Stop` stack waits for health check data before it creates the failover records', async () => {
    const at = await beforeAdoption('1');
    const { traffic, change, readSets, failed_s } = at;
    const answers = await askAwaitCheck(at, 'Create', traffic.healthCheckId);
    expect(answers).toMatchObject([{ Status: 'SUCCESS', PhysicalResourceId: 'CheckHasData' }]);
    change(diffRecordSets(readSets(), buildFailoverPairSets(traffic, traffic.healthCheckId)));
    expect(await failed_s()).toBe(0);
  });

  test('the `Stop` stack fails to deploy while the S3 flag’s endpoint returns 403', async () => {
    const at = await beforeAdoption('1');
    at.world.flag.respond = () => ({ status: 403, headers: {}, body: new Uint8Array() });
    expect(await askAwaitCheck(at, 'Create', at.traffic.healthCheckId)).toMatchObject([
      { Status: 'FAILED', Reason: expect.stringMatching(/does not answer 404.*403/) },
    ]);
  });

  test('the `Stop` stack and adopt-record fail if the S3 flag’s API Gateway route is missing', async () => {
    const at = await beforeAdoption('1', {}, (config) => ({
      ...config,
      deployment: { ...config.deployment, entrance: 'api-gateway' },
    }));
    expect(await askAwaitCheck(at, 'Create', at.traffic.healthCheckId)).toMatchObject([{ Status: 'SUCCESS' }]);
    at.world.flag.refuse('route-missing');
    const why = '404 without the flag’s own body';
    expect(await askAwaitCheck(at, 'Create', at.traffic.healthCheckId)).toMatchObject([
      { Status: 'FAILED', Reason: expect.stringContaining(why) },
    ]);
    await expect(
      at.adopt(undefined, at.traffic, async () => ({ status: 404, body: '{"message":"Not Found"}' })),
    ).rejects.toThrow(why);
  });

  test('the `Stop` stack can be deployed while its health check is disabled', async () => {
    const at = await beforeAdoption('1', { Disabled: true });
    expect(await askAwaitCheck(at, 'Create', at.traffic.healthCheckId)).toMatchObject([{ Status: 'SUCCESS' }]);
    expect(await askAwaitCheck(at, 'Delete', 'gone')).toMatchObject([{ Status: 'SUCCESS' }]);
    expect(await askAwaitCheck(at, 'Create', 'gone')).toMatchObject([
      { Status: 'FAILED', Reason: expect.stringContaining('NoSuchHealthCheck') },
    ]);
  });
});

test('with a zoneRole, adopt-record changes nothing, and its batch for the owner makes the pair', async () => {
  const { traffic, readSets, change, adopt, lines, failed_s } = await beforeAdoption('1');
  const foreign = { ...traffic, zoneRole: 'arn:aws:iam::444455556666:role/read-zone' };
  const before = readSets();
  expect(await adopt(undefined, foreign)).toBe(1);
  expect(readSets()).toEqual(before);
  change(JSON.parse(/--change-batch '(.*)'/.exec(lines.join('\n'))?.[1] ?? '').Changes);
  expect(await failed_s()).toBe(0);
  expect(await adopt(undefined, foreign)).toBe(0);
  expect(await adopt(undefined, { ...foreign, hostedZoneId: 'Z0UNREAD' })).toBe(1);
  expect(lines.at(-1)).toContain('must first add a DELETE');
});
