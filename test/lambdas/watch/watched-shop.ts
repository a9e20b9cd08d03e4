import { afterEach, beforeEach, vi } from 'vitest';
import { runWatch } from '../../../lambdas/watch/watch.ts';
import { buildTestConfig, timeAt } from '../../core/fixture.ts';
import { type FakeAwsAnswer, fakeAws, listInputs } from '../aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';
import { fakeNetwork, stubNetwork } from '../web.ts';

export const CONFIG = buildTestConfig(({ applications }) => void Reflect.deleteProperty(applications, 'blog'));
export const HOME = '192.0.2.1';
export const USERS = '192.0.2.2';
export const STANDBY = '192.0.2.3';
export const clusters = (Status: string) => ({
  DBClusters: ['shop-use1', 'shop-usw2'].map((id) => ({
    DBClusterIdentifier: id,
    DBClusterArn: id,
    GlobalClusterIdentifier: 'shop',
    Status,
    DBClusterMembers: [{ DBInstanceIdentifier: `${id}-1`, IsClusterWriter: true }],
  })),
});
export const writerIn = (writer: string, members = ['us-east-1', 'us-west-2']) => ({
  GlobalClusters: [
    {
      GlobalClusterIdentifier: 'shop',
      Status: 'available',
      GlobalClusterMembers: members.map((region) => ({
        DBClusterArn: `arn:aws:rds:${region}:1:cluster:c`,
        IsWriter: region === writer,
      })),
    },
  ],
});
const WELL: Readonly<Record<string, FakeAwsAnswer>> = {
  GetSecretValue: { SecretString: 'xoxb-1' },
  DescribeDBClusters: clusters('available'),
  DescribeGlobalClusters: writerIn('us-east-1'),
  DescribeDBInstances: {
    DBInstances: ['shop-use1', 'shop-usw2'].map((id) => ({
      DBInstanceIdentifier: `${id}-1`,
      DBClusterIdentifier: id,
      DBInstanceStatus: 'available',
    })),
  },
  DescribeServices: {
    services: ['web', 'orders'].map((serviceName) => ({
      serviceName,
      status: 'ACTIVE',
      desiredCount: 6,
      runningCount: 6,
    })),
  },
  DescribeScalableTargets: {},
  DescribeTargetHealth: { TargetHealthDescriptions: [] },
  Publish: {},
};

/** What Slack answers to each message, and the texts that it took. */
export let slack: { answer: object; readonly posted: string[] };
export let ledger: ReturnType<typeof createMemoryLedger>;
export function useLedger(other: typeof ledger): void {
  ledger = other;
}

/** Gives each test of the file a healthy shop, an empty ledger and a Slack. */
export function useWatchedShop(): void {
  beforeEach(() => {
    vi.spyOn(console, 'error').mockImplementation(() => undefined);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: new Date(timeAt(0)) });
    slack = { answer: { ok: true, channel: 'C0INCIDENT', ts: '1.2' }, posted: [] };
    vi.spyOn(globalThis, 'fetch').mockImplementation(async (_, init) => {
      slack.posted.push(String(init?.body));
      return new Response(JSON.stringify(slack.answer));
    });
    ledger = createMemoryLedger({ now: () => timeAt(0) });
    fakeNetwork.resolve = (_, name) =>
      name.includes('usw2') ? [STANDBY] : name.includes('elb') ? [HOME, USERS] : [USERS];
    fakeNetwork.ask = () => ({ status: 200 });
    stubNetwork();
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });
}

/** One run, in which all waiting is passed over. `until`: it is left as it is then. */
export async function watched(
  answers: Readonly<Record<string, FakeAwsAnswer>> = {},
  until: () => boolean = () => false,
  deployed = CONFIG,
) {
  const calls = fakeAws({ ...WELL, ...answers });
  const run = { isOver: false, failure: undefined as unknown };
  const isDone = runWatch({ config: deployed, environment: ENVIRONMENT, ledger })
    .catch((error: unknown) => {
      run.failure = error;
    })
    .finally(() => {
      run.isOver = true;
    });
  for (let turn = 0; !run.isOver && !until(); turn += 1) {
    await new Promise((resolve) => setImmediate(resolve));
    if (turn % 10 === 9) await vi.advanceTimersByTimeAsync(500);
  }
  return { run, isDone, pages: listInputs(calls, 'Publish') };
}
export const types = (): readonly string[] =>
  (ledger.streams.get(ledger.watch('shop')) ?? []).map(({ event }) => event.type);
