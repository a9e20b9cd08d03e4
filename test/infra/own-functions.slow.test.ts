import { beforeEach, describe, expect, test } from 'vitest';
import { loadArtifacts, loadConfigOrExample } from '../../cli/artifacts.ts';
import { FLAG_ENDPOINT_FUNCTION } from '../../core/flows/functions.ts';
import { createWorld, type World } from '../../sandbox/world/world.ts';
import { VirtualClock } from '../../simulator/clock.ts';

/** The functions that only the deployment knows, as built, in the sandbox. */
const REGION = 'us-west-2';
const START_MS = Date.UTC(2026, 10, 20, 3);
const FLAG = { bucket: 'muster-flag-usw2', key: 'shop/standby-is-active' };

let world: World;
let clock: VirtualClock;

beforeEach(async () => {
  const config = await loadConfigOrExample();
  const artifacts = await loadArtifacts(config);
  clock = new VirtualClock(START_MS);
  world = createWorld({ config, seed: 'own-functions', clock, artifacts });
  world.lambda.define(REGION, {
    name: 'flag',
    source: artifacts.bundles[FLAG_ENDPOINT_FUNCTION.bundle] ?? '',
    handler: 'index.handler',
    timeout_s: FLAG_ENDPOINT_FUNCTION.timeout_s,
    memory_mb: FLAG_ENDPOINT_FUNCTION.memory_mb,
    retries: 0,
    maximumAge_s: 60,
    environment: { FLAG_BUCKET: FLAG.bucket, FLAG_KEY: FLAG.key },
  });
});

async function invoke(name: string, event: unknown = {}): Promise<{ error: boolean; value: unknown }> {
  const pending = world.lambda.invoke(REGION, name, event);
  let settled = false;
  const done = pending.finally(() => {
    settled = true;
  });
  await clock.run({ until: () => settled, limit_ms: clock.now_ms() + 120_000 });
  const answer = await done;
  return { error: answer.functionError !== undefined, value: JSON.parse(answer.payload) };
}

const said = (): string => world.lambda.logs.map((line) => JSON.stringify(line)).join('\n');

const ASKED = { rawPath: `/${FLAG.key}` };

describe('the S3 flag’s endpoint', () => {
  test('the S3 flag’s endpoint returns 404 for a wrong path without calling S3', async () => {
    world.services.s3.seedObject(FLAG.bucket, FLAG.key, 'promote-shop-20261120-2314-7f3a');
    let asked = 0;
    world.rules.push(() => {
      asked += 1;
      return undefined;
    });
    for (const rawPath of ['/', '/favicon.ico', `${ASKED.rawPath}/`, '']) {
      expect(await invoke('flag', { rawPath })).toMatchObject({ error: false, value: { statusCode: 404 } });
    }
    expect(asked).toBe(0);
  });

  test('the S3 flag’s endpoint returns 200 when the object exists and 404 otherwise', async () => {
    expect(await invoke('flag', ASKED)).toMatchObject({ error: false, value: { statusCode: 404 } });
    world.services.s3.seedObject(FLAG.bucket, FLAG.key, 'promote-shop-20261120-2314-7f3a');
    expect(await invoke('flag', ASKED)).toMatchObject({ error: false, value: { statusCode: 200 } });
  });

  test.each([
    [
      'is denied access',
      { kind: 'error', code: 'AccessDenied', message: 'Access Denied', status: 403, latency_ms: 20 },
    ],
    ['is throttled', { kind: 'error', code: 'SlowDown', message: 'Slow', status: 503, latency_ms: 20 }],
    ['gets no answer', { kind: 'hang', latency_ms: 0 }],
  ] as const)('the S3 flag’s endpoint returns 503 within 2.5 s when it %s', async (_, fault) => {
    world.services.s3.seedObject(FLAG.bucket, FLAG.key, 'promote-shop-20261120-2314-7f3a');
    world.rules.push((at) => (at.service === 's3' ? fault : undefined));
    const before_ms = clock.now_ms();
    expect(await invoke('flag', ASKED)).toMatchObject({ error: false, value: { statusCode: 503 } });
    expect(clock.now_ms() - before_ms).toBeLessThan(2_500);
    expect(said()).toContain('in doubt');
  });
});

describe('the archive function', () => {
  const record = (eventName: 'INSERT' | 'MODIFY' | 'REMOVE', seq: string, id: string) => ({
    eventID: id,
    eventName,
    dynamodb: {
      Keys: { stream: { S: 'op#us-west-2#promote-shop-20261120-2314-7f3a' }, seq: { N: seq } },
      ...(eventName === 'REMOVE' ? {} : { NewImage: { body: { S: `event ${seq}` }, mac: { S: 'mac' } } }),
      ...(eventName === 'INSERT' ? {} : { OldImage: { body: { S: `old ${seq}` } } }),
    },
  });
  const stored = (key: string): unknown => {
    const body = world.services.s3.read('muster-archive', key);
    return body === undefined ? undefined : JSON.parse(Buffer.from(body).toString('utf8'));
  };

  test('the archive stores each ledger event unchanged and ignores a second delivery', async () => {
    const event = { Records: [record('INSERT', '1', 'a'), record('INSERT', '12', 'b')] };
    expect((await invoke('muster-archive', event)).error).toBe(false);
    expect((await invoke('muster-archive', event)).error).toBe(false);
    expect(world.services.s3.keys('muster-archive').toSorted()).toEqual([
      'op/us-west-2/promote-shop-20261120-2314-7f3a/000001-insert.json',
      'op/us-west-2/promote-shop-20261120-2314-7f3a/000012-insert.json',
    ]);
    expect(stored('op/us-west-2/promote-shop-20261120-2314-7f3a/000012-insert.json')).toEqual({
      event: 'insert',
      new: { body: { S: 'event 12' }, mac: { S: 'mac' } },
      old: null,
    });
    expect(said()).not.toContain('LedgerChanged');
  });

  test('the daily archive run uploads the runbook and its scripts to both regions', async () => {
    expect((await invoke('muster-archive')).error).toBe(false);
    for (const region of ['us-west-2', 'us-east-1']) {
      const bucket = `muster-runbooks-111122223333-${region}`;
      const files = world.services.s3.keys(bucket).filter((key) => key.startsWith('shop/'));
      expect(files.toSorted()).toEqual([
        'shop/failback.sh',
        'shop/force-home.sh',
        'shop/promote-dr.sh',
        'shop/runbook.md',
      ]);
      expect(Buffer.from(world.services.s3.read(bucket, 'shop/promote-dr.sh') ?? '').toString()).toMatch(/^#!.*bash/);
    }
  });

  test('the archive skips another region’s new events but stores modifications to them', async () => {
    const elsewhere = (eventName: 'INSERT' | 'MODIFY', seq: string) => {
      const { dynamodb, ...rest } = record(eventName, seq, 'x');
      return { ...rest, dynamodb: { ...dynamodb, Keys: { stream: { S: 'op#us-east-1#promote-a' }, seq: { N: seq } } } };
    };
    await invoke('muster-archive', { Records: [elsewhere('INSERT', '1'), elsewhere('MODIFY', '2')] });
    expect(world.services.s3.keys('muster-archive')).toEqual(['op/us-east-1/promote-a/000002-modify-x.json']);
    expect(said()).toMatch(/LedgerChanged\\?\\?":1/);
  });

  test('the archive stores modified and removed events and emits the LedgerChanged metric', async () => {
    await invoke('muster-archive', { Records: [record('MODIFY', '3', 'c'), record('REMOVE', '4', 'd')] });
    expect(stored('op/us-west-2/promote-shop-20261120-2314-7f3a/000003-modify-c.json')).toMatchObject({
      new: { body: { S: 'event 3' } },
      old: { body: { S: 'old 3' } },
    });
    expect(stored('op/us-west-2/promote-shop-20261120-2314-7f3a/000004-remove-d.json')).toMatchObject({ new: null });
    expect(said()).toMatch(/LedgerChanged\\?\\?":2/);
    expect(said()).toContain('Prefix');
  });

  describe('ledger changes without a DynamoDB stream record', () => {
    const ID = 'promote-shop-20261120-2314-7f3a';
    /** Writes as `put` of the ledger does, but with a made-up MAC, which these tests do not verify. */
    const write = async (stream: string, seq: number, type: string, data: object): Promise<void> => {
      const event = { v: 1, stream, seq, id: `${seq}`, at: 'now', by: 'muster', type, data, prev: '' };
      const Item = {
        stream: { S: stream },
        seq: { N: String(seq) },
        type: { S: type },
        body: { S: JSON.stringify(event) },
        mac: { S: `mac ${seq}` },
      };
      world.deployment.table.put(Item);
      // The stream brings it to the archive.
      await clock.run({ until: () => false, limit_ms: clock.now_ms() + 10_000 });
    };
    const decided = { round: 1, decision: 'approved', by: [], votes: { seq: 1, mac: 'mac 1' } };

    test('the daily archive run detects events missing from the end of a ledger stream', async () => {
      await write(`op#us-west-2#${ID}`, 1, 'step-noted', {});
      await write('app#us-west-2#shop', 1, 'operation-started', {});
      await invoke('muster-archive', {});
      expect(said()).not.toContain('LedgerChanged');
      await invoke('muster-archive', { Records: [record('INSERT', '2', 'a')] });
      expect(said()).not.toContain('LedgerChanged');
      await invoke('muster-archive', {});
      expect(said()).toMatch(/LedgerChanged\\?\\?":1/);
      expect(said()).toContain(`op#us-west-2#${ID}: events after 1 are in the archive and not in the table`);
      expect(said()).not.toContain('app#us-west-2#shop: events');
    });

    test('the archive detects deleted votes when the operation ends', async () => {
      await write(`vote#us-west-2#${ID}`, 1, 'vote', {});
      await write(`op#us-west-2#${ID}`, 1, 'approval-decided', decided);
      await write(`op#us-west-2#${ID}`, 2, 'operation-ended', {});
      expect(said()).not.toContain('LedgerChanged');
      const { dynamodb, ...rest } = record('INSERT', '2', 'a');
      const cut = {
        ...rest,
        dynamodb: { ...dynamodb, Keys: { stream: { S: `vote#us-west-2#${ID}` }, seq: { N: '2' } } },
      };
      await invoke('muster-archive', { Records: [cut] });
      await write(`op#us-west-2#${ID}`, 3, 'operation-ended', {});
      expect(said()).toContain(`vote#us-west-2#${ID}: events after 1 are in the archive and not in the table`);
    });

    test('the archive detects a missing vote that an approval decision refers to', async () => {
      await write(`op#us-west-2#${ID}`, 1, 'approval-decided', decided);
      expect(said()).toContain(`vote#us-west-2#${ID}: event 1, the newest when round 1 was decided, is missing`);
      expect(said()).toMatch(/LedgerChanged\\?\\?":1/);
    });

    test('the archive reports a reused sequence number and keeps both events', async () => {
      await invoke('muster-archive', { Records: [record('INSERT', '1', 'a')] });
      const other = record('INSERT', '1', 'b');
      const NewImage = { body: { S: 'another event 1' }, mac: { S: 'mac' } };
      await invoke('muster-archive', { Records: [{ ...other, dynamodb: { ...other.dynamodb, NewImage } }] });
      expect(said()).toContain(`INSERT at a place that was taken: op/us-west-2/${ID}/000001-insert.json`);
      expect(stored(`op/us-west-2/${ID}/000001-insert.json`)).toMatchObject({ new: { body: { S: 'event 1' } } });
      expect(stored(`op/us-west-2/${ID}/000001-insert-again-b.json`)).toMatchObject({
        new: { body: { S: 'another event 1' } },
      });
    });
  });

  test('the archive function fails when S3 rejects a write, so that the stream retries', async () => {
    world.rules.push((at) =>
      at.service === 's3'
        ? { kind: 'error', code: 'AccessDenied', message: 'Access Denied', status: 403, latency_ms: 20 }
        : undefined,
    );
    expect((await invoke('muster-archive', { Records: [record('INSERT', '1', 'a')] })).error).toBe(true);
  });
});
