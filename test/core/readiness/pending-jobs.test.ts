import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { MAX_QUEUES } from '../../../core/base/config/workers.ts';
import { type CheckContext, listNotChecked } from '../../../core/checks/check.ts';
import { listUnlistedQueues } from '../../../core/checks/finding-ids.ts';
import { EMPTY_READINESS, type Readiness } from '../../../core/events/readiness.ts';
import { formatCrossedId } from '../../../core/plan/standby-jobs.ts';
import { findReadinessChanges, markChangesNotified } from '../../../core/readiness/changes.ts';
import { applyCheckResults } from '../../../core/readiness/ready.ts';
import { parseConfigOrThrow } from '../../sim/small-file.ts';
import { formatShape } from '../../sim/stories/shape.ts';
import {
  type Account,
  ANY_TOPIC,
  AWAY,
  BACK,
  HOME,
  LISTED,
  listFindings,
  MAPPING,
  naming,
  ONE_TOPIC,
  OWN_TOPICS,
  PAIR,
  reading,
  runCheck,
  STANDBY,
  toArn,
  toUrl,
  WITH_MAPPING,
  withApp,
} from './queue-account.ts';
import { NOW } from './world.ts';

const LINE = `- { home: ${PAIR.home}, standby: ${PAIR.standby} }`;

/** Returns a function that runs both checks of queues, and returns the ids that the channel would get. */
function followChannel(first: Readiness = EMPTY_READINESS) {
  let state = first;
  const post = async (context: Partial<CheckContext>, account?: Account): Promise<readonly string[]> => {
    const results = new Map([
      ['queues', await runCheck(context, account, 'queues')],
      ['pending-jobs', await runCheck(context, account)],
    ] as const);
    state = applyCheckResults(state, results, NOW, NOW);
    const changes = findReadinessChanges(state, [], NOW);
    state = markChangesNotified(state, changes);
    return [...changes.added.map(({ id }) => id), ...changes.resolved.map(({ id }) => `solved ${id}`)];
  };
  return { post, listQueues: () => listUnlistedQueues(state.findings) };
}

describe('a queue that muster.yaml lacks', () => {
  test.each<[string, Partial<CheckContext>, Account]>([
    ['a URL', {}, {}],
    ['an ARN', {}, naming((region) => toArn('sqs', region, `jobs-${region}`))],
    ['a legacy URL', {}, naming((region) => toUrl(region).replace(`sqs.${region}`, `${region}.queue`))],
    ['the legacy URL of us-east-1', {}, naming((region) => toUrl(region).replace(`sqs.${HOME}`, 'queue'))],
    ['a FIPS URL', {}, naming((region) => toUrl(region).replace('sqs.', 'sqs-fips.'))],
    ['a dual-stack URL', {}, naming((region) => toUrl(region).replace('amazonaws.com', 'api.aws'))],
    ['two variables', {}, { variables: (region) => ({ IN: toUrl(region), OUT: toUrl(region) }) }],
    ['only a mapping', WITH_MAPPING, reading((region) => toArn('sqs', region, `jobs-${region}`))],
    [
      'a mapping, although both regions send to it',
      WITH_MAPPING,
      { ...reading((region) => toArn('sqs', region, `jobs-${region}`)), ...naming(() => toUrl(HOME)) },
    ],
    ['a topic in each region', {}, OWN_TOPICS],
    ['policies that admit the topic of any region', {}, ANY_TOPIC],
  ])('gets one warning with its line: %s', async (_, context, account) => {
    expect(await listFindings(context, account)).toMatchObject([
      { verdict: 'warn', what: expect.stringContaining('a move would leave'), fix: expect.stringContaining(LINE) },
    ]);
  });

  test.each<[string, Partial<CheckContext>, Account]>([
    ['a listed pair', LISTED, {}],
    ['a listed pair after a move', { ...LISTED, ...AWAY }, {}],
    ['a pair that its consumer’s application lists', { fleet: { mailer: LISTED.app } }, {}],
    ['a listed queue that only home names', LISTED, naming((region) => (region === HOME ? toUrl(HOME) : ''))],
    ['an application that an audit has discovered', { isDiscovered: true }, {}],
    ['home’s queue, which both regions use', AWAY, naming(() => toUrl(HOME))],
    ['the standby’s queue, which both use', BACK, { variables: (region) => ({ [region]: toUrl(STANDBY) }) }],
    ['two queues that both regions name', {}, naming((region) => `${toUrl(region)},${toUrl(HOME)},${toUrl(STANDBY)}`)],
    ['a queue in a third region', {}, naming(() => toUrl('eu-north-1'))],
    ['a queue in another account', withApp({ account: { id: '444455556666', externalId: 'muster' } }), {}],
    ['a dead-letter queue by its name', {}, naming((region) => toUrl(region, 'jobs-dlq'))],
    ['a dead-letter queue by its variable', {}, { variables: (region) => ({ DEAD_LETTERS: toUrl(region) }) }],
    ['a name with a placeholder', {}, naming((region) => `${toUrl(region)}-$(STAGE)`)],
    ['a host that is not SQS', {}, naming((region) => toUrl(region).replace('sqs.', ''))],
    ['a queue that does not exist', {}, { missing: PAIR.home }],
    ['two queues that one topic feeds', {}, ONE_TOPIC],
  ])('there is no warning for %s', async (_, context, account) => {
    expect(await listFindings(context, account)).toEqual([]);
  });

  test.each([
    [{}, ['jobs']],
    [withApp({ queues: [{ home: 'jobs', standby: 'jobs' }] }), []],
  ])('a dead-letter queue is known by a redrive policy (%#)', async (context, expected) => {
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: toArn('sqs', HOME, 'jobs-failed') });
    const findings = await listFindings(context, {
      variables: (region) => ({ JOBS: toUrl(region, 'jobs'), FAILED: toUrl(region, 'jobs-failed') }),
      attributes: (url) => (url.endsWith('jobs') ? { RedrivePolicy } : {}),
    });
    expect(listUnlistedQueues(findings)).toEqual(expected);
  });

  test.each([HOME, STANDBY])(
    'a queue that only %s names gets a line whose other name must be checked',
    async (only) => {
      const account = { variables: (region: string) => (region === only ? { JOBS: toUrl(region, 'jobs') } : {}) };
      expect(await listFindings({}, account)).toMatchObject([
        { fix: expect.stringMatching(`saw only the queue in ${only}.* { home: jobs, standby: jobs }$`) },
      ]);
    },
  );

  test.each<[string, Partial<CheckContext>]>([
    [`left any jobs of the queue ${PAIR.home} in ${HOME}`, AWAY],
    [`left any jobs of the queue ${PAIR.standby} in ${STANDBY}`, BACK],
    ['a move would leave', { ...BACK, ...withApp({ serves: 'both' }) }],
  ])('after a move, the warning says "%s"', async (text, context) => {
    expect(await listFindings(context)).toMatchObject([{ what: expect.stringContaining(text) }]);
  });

  test.each([
    [['jobs', 'in', 'a_b-c', 'jobs.fifo'], 4],
    [['123', '1e3', '0x1F', '0o7', 'true', 'False', 'NULL', 'no', '-', '---', '_', '-1', '1_000'], 13],
    [Array.from({ length: MAX_QUEUES + 2 }, (_, index) => `jobs-${index}`), MAX_QUEUES],
  ])('the pasted lines give a valid file, and end their warnings (%#)', async (names, lineCount) => {
    const account = naming((region) => names.map((name) => toUrl(region, name)).join(','));
    const lines = (await listFindings({}, account)).flatMap(({ fix }) => /: (- .+)$/.exec(fix)?.[1] ?? []);
    const file = JSON.parse(formatShape(['ecs']));
    Object.assign(file.applications.shop, parse(['queues:', ...lines].join('\n  ')));

    const { queues = [] } = parseConfigOrThrow(JSON.stringify(file)).applications['shop'] ?? {};
    expect(queues).toEqual(names.slice(0, lineCount).map((name) => ({ home: name, standby: name })));
    expect(listUnlistedQueues(await listFindings(withApp({ queues }), account))).toEqual(names.slice(lineCount));
  });

  test('a FIFO queue with a standard twin gets no line, because the file would be refused', async () => {
    const findings = await listFindings(
      {},
      naming((region) => toUrl(region, region === HOME ? 'jobs.fifo' : 'jobs')),
    );
    expect(findings).toMatchObject([{ fix: expect.stringMatching(/^only one of jobs.fifo and jobs is a FIFO queue/) }]);
  });

  test('each move names it once, it survives the loss of home, and the pasted line ends it', async () => {
    const { post, listQueues } = followChannel();
    const lost = { failing: { region: HOME } };
    const formatId = (move: string): string => `unlisted-queue ${PAIR.home}/${move}`;

    expect(await post({})).toEqual([formatId('at-rest')]);
    expect(await post(AWAY)).toEqual([formatId('promote-1')]);
    expect(await post(AWAY)).toEqual([]);
    expect(await post(BACK)).toEqual([formatId('failback-1')]);

    expect(await post(AWAY, lost)).toEqual([]);
    expect(listQueues()).toEqual([PAIR.home]);
    expect(await post({ ...AWAY, ...LISTED }, lost)).toEqual([`solved ${formatId('failback-1')}`]);
    expect(listQueues()).toEqual([]);
  });

  test('the finding that version 0.12.0 has stored is replaced, and not called solved', async () => {
    const stored = { verdict: 'warn', id: `stranded promote-1 ${PAIR.home}@${HOME}`, what: 'it has messages' } as const;
    const findings = [{ ...stored, checks: ['queues'], fix: 'send them on', since: NOW }] as const;
    const { post } = followChannel({ passed: [], findings, told: [stored] });
    expect(await post(AWAY)).toEqual([`unlisted-queue ${PAIR.home}/promote-1`]);
  });
});

test.each(
  [HOME, STANDBY].flatMap((region) =>
    ['ecs', 'lambda', 'sqs'].flatMap((service) => [{ region, service }, { region, service, why: 'denied' } as const]),
  ),
)('a failed read is only listed as not checked, so that it holds no failover: %j', async (failing) => {
  const context = { ...AWAY, ...withApp({ workers: [MAPPING], queues: [{ home: 'mails', standby: 'mails' }] }) };
  const outcomes = await runCheck(context, { failing });
  expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
  expect(listNotChecked(outcomes)).toContain('queues that muster.yaml lacks, because a read failed');
});

describe('a listed queue', () => {
  test.each<[string, Account]>([
    [`there is no queue ${PAIR.home} in ${HOME}`, { missing: PAIR.home }],
    [`there is no queue ${PAIR.standby} in ${STANDBY}`, { missing: PAIR.standby }],
    [`the topic ${toArn('sns', HOME, 'orders')} may feed both queues`, ONE_TOPIC],
    ['may feed both queues', ANY_TOPIC],
    [
      `the application uses ${PAIR.home} and mails`,
      naming((region) => (region === HOME ? toUrl(HOME) : toUrl(STANDBY, 'mails'))),
    ],
  ])('gets the warning "%s", which survives the loss of home', async (text, account) => {
    const findings = await listFindings(LISTED, account);
    expect(findings).toMatchObject([{ verdict: 'warn', what: expect.stringContaining(text) }]);

    const { post } = followChannel();
    await post(LISTED, account);
    expect(await post(LISTED, { failing: { region: HOME } })).toEqual([]);
    expect(await post(LISTED)).toContain(`solved ${findings[0]?.id}`);
  });

  test('may have a topic in each region', async () => {
    expect(await listFindings(LISTED, OWN_TOPICS)).toEqual([]);
  });
});

describe('a variable that lists several queues', () => {
  const listing = (home: string, standby: string): Account =>
    naming((region) => (region === HOME ? home : standby).replace(/[\w-]+/g, (name) => toUrl(region, name)));
  const withPairs = (...pairs: readonly string[]) =>
    withApp({ queues: pairs.map((pair) => pair.split('>')).map(([home = '', standby = '']) => ({ home, standby })) });
  const BOTH = 'mail-use1,orders-use1';

  test.each<[string, Account, readonly string[], readonly string[]]>([
    [
      'each is paired by its name, in any order',
      listing(BOTH, 'orders-usw2,mail-usw2'),
      [],
      ['unlisted-queue mail-use1>mail-usw2', 'unlisted-queue orders-use1>orders-usw2'],
    ],
    [
      'one without a counterpart gets a warning, and no other’s counterpart',
      listing(BOTH, 'orders-usw2'),
      ['orders-use1>orders-usw2'],
      ['unlisted-queue mail-use1>mail-use1'],
    ],
    [
      'so does one that only the standby has',
      listing('orders-use1', 'mail-usw2,orders-usw2'),
      ['orders-use1>orders-usw2'],
      ['unlisted-queue mail-usw2>mail-usw2'],
    ],
    [
      'a file that crosses two pairs gets a correction for each',
      listing(BOTH, 'mail-usw2,orders-usw2'),
      ['mail-use1>orders-usw2', 'orders-use1>mail-usw2'],
      ['unsafe-move mail-use1>mail-usw2', 'unsafe-move orders-use1>orders-usw2'],
    ],
    [
      'an entry whose other queue is unknown stops no job',
      listing('mail-use1', 'mail-usw2'),
      ['mail-use1>other'],
      ['wrong-twin mail-use1>mail-usw2'],
    ],
    ['the order does not contradict the file', listing('a,b', 'x,y'), ['a>y', 'b>x'], []],
    ['the order pairs those that the file has left', listing('a,b', 'x,y'), ['a>y'], ['unlisted-queue b>x']],
    [
      'the last two of a list are only a guess too',
      listing('a,orders-use1', 'x,orders-usw2'),
      ['a>y', 'orders-use1>orders-usw2'],
      ['unlisted-queue x>x'],
    ],
    ['a repeated queue counts once', listing('a,a', 'x'), [], ['unlisted-queue a>x']],
  ])('%s', async (_, account, pairs, expected) => {
    const findings = await listFindings(withPairs(...pairs), account);
    const advised = findings.map(
      ({ id, fix }) => `${id.split(' ')[0]} ${fix.replace(/.*home: (\S+), standby: (\S+) }$/, '$1>$2')}`,
    );
    expect(advised).toEqual(expected);
  });

  test('each crossed entry is named in its own finding', async () => {
    const context = withPairs('mail-use1>orders-usw2', 'orders-use1>mail-usw2');
    expect(await listFindings(context, listing(BOTH, 'mail-usw2,orders-usw2'))).toMatchObject([
      {
        verdict: 'warn',
        id: formatCrossedId({ home: 'mail-use1', standby: 'orders-usw2' }),
        what: expect.stringContaining('pairs the queue mail-use1 with orders-usw2'),
      },
      {
        verdict: 'warn',
        id: formatCrossedId({ home: 'orders-use1', standby: 'mail-usw2' }),
        what: expect.stringContaining('pairs the queue orders-use1 with mail-usw2'),
      },
    ]);
  });

  test('each of the standby’s queues must exist', async () => {
    const account = { ...listing(BOTH, 'orders-usw2,mail-usw2'), missing: 'mail-usw2' };
    const findings = await listFindings({}, account, 'queues');
    expect(new Set(findings.map(({ verdict, id }) => `${verdict} ${id}`))).toEqual(
      new Set(['fail absent mail-usw2 JOBS']),
    );
  });
});

describe('home’s backlog', () => {
  const backlog = { attributes: () => ({ ApproximateNumberOfMessages: '5000' }) };

  test.each([
    ['would stay there', {}],
    ['would wait there while home is lost', LISTED],
  ])('"%s", and doctor does not advise starting consumers beside a standby that serves', async (text, context) => {
    expect((await listFindings(context, backlog, 'queues'))[0]).toMatchObject({
      what: expect.stringContaining(text),
      fix: expect.stringMatching(/^if users are in us-west-2, start no consumer in us-east-1/),
    });
  });

  test('is only listed as not checked if its read is denied, so that it holds no failover', async () => {
    const outcomes = await runCheck(LISTED, { failing: { region: HOME, service: 'sqs', why: 'denied' } }, 'queues');
    expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toEqual([]);
    expect(listNotChecked(outcomes)).toEqual([`the backlog of ${PAIR.home}, because a read failed`]);
  });

  test('is not called solved by a move', async () => {
    const { post } = followChannel();
    expect(await post({ ...LISTED, isIntendedInStandby: false }, backlog)).toEqual([`waiting ${PAIR.home}`]);
    expect(await post({ ...LISTED, ...AWAY }, backlog)).toEqual([]);
  });
});

test('a missing queue fails for a legacy URL, and not for an ARN', async () => {
  const find = (value: string) => listFindings({}, { ...naming(() => value), missing: 'jobs' }, 'queues');
  expect((await find('https://queue.amazonaws.com/111122223333/jobs'))[0]).toMatchObject({ verdict: 'fail' });
  expect(await find(toArn('sqs', HOME, 'jobs'))).toEqual([]);
});

describe('a stream whose consumer a move has switched off', () => {
  const MOVED = { ...WITH_MAPPING, ...AWAY };
  const KINESIS = reading((region) => toArn('kinesis', region, 'stream/orders'));
  const withMapping = (mapping: (region: string) => object): Account => ({
    ...KINESIS,
    mapping: (region) => ({ ...KINESIS.mapping?.(region), ...mapping(region) }),
  });
  const ownKafka = (format: (region: string) => string): Account =>
    withMapping((region) => ({
      EventSourceArn: undefined,
      SelfManagedEventSource: { Endpoints: { KAFKA_BOOTSTRAP_SERVERS: [format(region)] } },
      Topics: ['orders'],
    }));

  test.each<[string, Account]>([
    ['a regional table', reading((region) => toArn('dynamodb', region, 'table/orders/stream/2026-11-20T00:00:00.000'))],
    ['Kinesis', KINESIS],
    ['a consumer of Kinesis', reading((region) => toArn('kinesis', region, 'stream/orders/consumer/mailer:1'))],
    [
      'MSK',
      withMapping((region) => ({ EventSourceArn: toArn('kafka', region, 'cluster/main/1'), Topics: ['orders'] })),
    ],
    ['a team’s own Kafka', ownKafka((region) => `${region}.example.com:9092`)],
  ])('is named after a promote and after a failback: %s', async (_, account) => {
    for (const [region, move] of [
      [HOME, AWAY],
      [STANDBY, BACK],
    ] as const)
      expect(await listFindings({ ...WITH_MAPPING, ...move }, account)).toMatchObject([
        { verdict: 'warn', what: expect.stringMatching(`off mailer in ${region}, .* the stream orders stay`) },
      ]);
  });

  test.each<[string, Partial<CheckContext>, Account]>([
    ['before any move', WITH_MAPPING, KINESIS],
    ['while its consumer still runs', MOVED, withMapping(() => ({ State: 'Enabled' }))],
    ['for a global table', MOVED, reading((region) => toArn('dynamodb', region, 'table/carts/stream/1'))],
    ['for a broker', MOVED, reading((region) => toArn('mq', region, 'broker:orders:b-1'))],
    ['for a Kafka that both regions read', MOVED, ownKafka(() => 'kafka.example.com:9092')],
    [
      'for a listed queue',
      { ...AWAY, ...withApp({ workers: [MAPPING], queues: [PAIR] }) },
      reading((region) => toArn('sqs', region, `jobs-${region}`)),
    ],
  ])('is not named %s', async (_, context, account) => {
    expect(await listFindings(context, account)).toEqual([]);
  });

  test('is named once, and forgotten after a day', async () => {
    const { post } = followChannel();
    const later = { ...MOVED, now: new Date(Date.parse(NOW) + 25 * 3_600_000).toISOString() };

    expect(await post(MOVED, KINESIS)).toEqual(['stopped-stream mailer/promote-1']);
    expect(await post(MOVED, { ...KINESIS, failing: { region: HOME } })).toEqual([]);
    expect(await post(MOVED, KINESIS)).toEqual([]);
    expect(await post(later, KINESIS)).toEqual([]);
    expect(await listFindings(later, KINESIS)).toEqual([]);
  });
});
