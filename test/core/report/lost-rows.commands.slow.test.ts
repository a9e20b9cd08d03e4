import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { RDS } from '@aws-sdk/client-rds';
import { beforeAll, describe, expect, test } from 'vitest';
import { listLostRowsInstructions } from '../../../core/report/lost-rows.ts';
import { TOOLS } from '../../../scripts/tools.ts';
import { keepAwsLoaded } from '../../warm-aws.ts';
import { buildPromote, type PromoteSetup } from './lost-rows-promote.ts';

keepAwsLoaded();

const [HOME, STANDBY] = ['us-east-1', 'us-west-2'] as const;
const LOGIN = { MasterUsername: 'app', MasterUserPassword: 'not-a-secret' };
const groupsByRegion = new Map<string, string[]>();
let endpoint = '';

const rds = (region: string): RDS =>
  new RDS({ region, endpoint, credentials: { accessKeyId: 'test', secretAccessKey: 'test' } });
const getNetwork = (region: string) => ({
  DBSubnetGroupName: `private-${region}`,
  VpcSecurityGroupIds: groupsByRegion.get(region),
});

async function createNetwork(region: string): Promise<void> {
  const listIds = async (query: string, pattern: RegExp): Promise<string[]> => {
    const headers = { authorization: `AWS4-HMAC-SHA256 Credential=test/20260101/${region}/ec2/aws4_request` };
    const answer = await fetch(endpoint, {
      method: 'POST',
      headers,
      body: new URLSearchParams(`Version=2016-11-15&${query}`),
    });
    return [...new Set((await answer.text()).match(pattern))];
  };
  const createGroup = (name: string) =>
    listIds(`Action=CreateSecurityGroup&GroupName=${name}&GroupDescription=test`, /sg-\w+/g);
  groupsByRegion.set(region, [...(await createGroup('one')), ...(await createGroup('two'))]);
  const SubnetIds = await listIds('Action=DescribeSubnets', /subnet-\w+/g);
  await rds(region).createDBSubnetGroup({
    DBSubnetGroupName: `private-${region}`,
    DBSubnetGroupDescription: 'test',
    SubnetIds,
  });
}

const createCluster = (region: string, DBClusterIdentifier: string) =>
  rds(region).createDBCluster({
    DBClusterIdentifier,
    Engine: 'aurora-postgresql',
    DBClusterParameterGroupName: 'own',
    ...LOGIN,
    ...getNetwork(region),
  });
const createInstance = (region: string, DBInstanceIdentifier: string, Engine = 'postgres') =>
  rds(region).createDBInstance({
    DBInstanceIdentifier,
    Engine,
    DBInstanceClass: 'db.m6g.large',
    AllocatedStorage: 20,
    ...LOGIN,
    ...getNetwork(region),
  });
const snapshotCluster = (DBClusterIdentifier: string, DBClusterSnapshotIdentifier: string) =>
  rds(HOME).createDBClusterSnapshot({ DBClusterIdentifier, DBClusterSnapshotIdentifier });

async function listDatabases(): Promise<readonly (string | undefined)[]> {
  const lists = [HOME, STANDBY].map(async (region) => [
    ...((await rds(region).describeDBClusters()).DBClusters ?? []).map((one) => one.DBClusterArn),
    ...((await rds(region).describeDBInstances()).DBInstances ?? []).map((one) => one.DBInstanceArn),
  ]);
  return (await Promise.all(lists)).flat();
}

const STEPS = ['base', 'old', 'compare', 'clean-up'] as const;

/** Ends a promote now. The returned function runs one of its printed blocks, and returns the output with each call. */
async function promote(setup: PromoteSetup): Promise<(step: (typeof STEPS)[number]) => Promise<string>> {
  await sleep(1_100);
  const at = new Date().toISOString();
  await sleep(1_100);
  const instructions = listLostRowsInstructions(buildPromote({ ...setup, call: { at }, endedAt: at }));
  const prelude = `exec 3>&1; aws() { echo $* >&3; command aws --endpoint-url ${endpoint} "$@"; }; npx() { echo "$*"; }
    PGUSER=app PGDATABASE=shop MYSQL_USER=me MYSQL_DATABASE=blog LIVE=live:5432 RDS_CA=ca.pem`;
  const env = {
    ...process.env,
    AWS_ENDPOINT_URL: endpoint,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  return async (step) => {
    const { commands } = instructions[STEPS.indexOf(step)] ?? expect.unreachable();
    return (await promisify(execFile)('bash', ['-fc', [prelude, ...commands].join('\n')], { env })).stdout;
  };
}

const matchNetwork = (region: string): RegExp =>
  new RegExp(`rds restore-.* private-${region} .*${groupsByRegion.get(region)?.join('.*')}`);
const COMPARISON =
  /muster lost-rows --old \S+@lost-rows-\S+-old\.\S+:\d+\/shop\?sslrootcert=ca.pem --base \S+-base\.\S+ --live \S+@live:5432\//;

describe.skipIf(!existsSync(TOOLS.python))('the printed commands on moto', { timeout: 400_000 }, () => {
  beforeAll(async () => {
    const env = { ...process.env, MOTO_EC2_LOAD_DEFAULT_AMIS: 'false' };
    const moto = spawn(TOOLS.python, ['-B', join(import.meta.dirname, 'serve.py')], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    endpoint = `http://127.0.0.1:${String(await once(moto.stdout, 'data')).trim()}`;
    try {
      for (const region of [HOME, STANDBY]) {
        await createNetwork(region);
        await rds(region).createDBClusterParameterGroup({
          DBClusterParameterGroupName: 'own',
          DBParameterGroupFamily: 'aurora-postgresql16',
          Description: 'test',
        });
      }
      await rds(STANDBY).modifyDBClusterParameterGroup({
        DBClusterParameterGroupName: 'own',
        Parameters: [{ ParameterName: 'rds.global_db_rpo', ParameterValue: '20', ApplyMethod: 'immediate' }],
      });
    } catch (error) {
      moto.kill();
      throw error;
    }
    return () => void moto.kill();
  }, 200_000);

  test('the printed commands restore, compare and delete database copies using the failover’s own snapshot', async () => {
    await createCluster(HOME, 'shop-east');
    await createCluster(STANDBY, 'shop-west');
    await snapshotCluster('shop-east', 'muster-rescue-earlier');
    const production = await listDatabases();
    const run = await promote({});
    for (const name of ['nightly', 'muster-rescue-right', 'muster-rescue-later'])
      await snapshotCluster('shop-east', name);
    const base = await run('base');
    expect(base).toMatch(matchNetwork(STANDBY));
    expect(base).not.toMatch(/rds restore-.*parameter-group/);
    expect(await run('old')).toMatch(
      /--snapshot-identifier muster-rescue-right .*--db-cluster-parameter-group-name own /,
    );
    expect(await listDatabases()).toHaveLength(production.length + 4);
    expect(await run('compare')).toMatch(COMPARISON);
    await run('clean-up');
    expect(await listDatabases()).toEqual(production);
  });

  test('without a rescue snapshot, the printed commands restore the final snapshot of a deletion', async () => {
    await createCluster(HOME, 'deleted');
    const run = await promote({ database: { home: 'deleted' } });
    for (const name of ['muster-stale-first', 'muster-stale-final']) await snapshotCluster('deleted', name);
    expect(await run('old')).toContain('--snapshot-identifier muster-stale-final');
  });

  test('the printed commands copy the detached old cluster, not its replacement of the same name', async () => {
    const setup = { data: { by: 'detach' }, database: { home: 'detached' } } as const;
    await createCluster(HOME, 'detached');
    const [run, runAfterFailback] = [await promote(setup), await promote(setup)];
    expect(await run('old')).toMatch(/--source-db-cluster-identifier detached .*--use-latest-restorable-time/);
    await snapshotCluster('detached', 'muster-stale-right');
    await rds(HOME).deleteDBCluster({ DBClusterIdentifier: 'detached', SkipFinalSnapshot: true });
    await createCluster(HOME, 'detached');
    await snapshotCluster('detached', 'muster-stale-later');
    expect(await runAfterFailback('old')).toContain('--snapshot-identifier muster-stale-right');
  });

  test('the printed commands restore and compare the copies of a MySQL replica', async () => {
    await createInstance(HOME, 'blog', 'mysql');
    const run = await promote({
      data: { by: 'detach', engine: 'mysql' },
      database: { kind: 'rds-replica', home: 'blog' },
    });
    expect(await run('base')).toMatch(/inexact.*identifier blog --restore-time 2026-11-20T23:11:00Z/s);
    await run('old');
    expect(await run('compare')).toMatch(/--base mysql:\/\/me@\S+-base\.\S+\/blog\?sslrootcert=ca.pem .*-blog.jsonl/);
  });

  test('the printed commands restore a read replica’s copies before and after the failback', async () => {
    await createInstance(HOME, 'source');
    await createInstance(STANDBY, 'replica');
    const production = await listDatabases();
    const run = await promote({
      data: { by: 'detach' },
      database: { kind: 'rds-replica', home: 'source', standby: 'replica' },
    });
    expect(await run('base')).toContain(
      '--source-db-instance-identifier source --restore-time 2020-01-02T03:04:05Z --db-parameter-group-name default.postgres',
    );
    expect(await run('old')).toMatch(matchNetwork(HOME));
    expect(await run('compare')).toMatch(COMPARISON);
    await run('clean-up');
    expect(await listDatabases()).toEqual(production);

    await rds(HOME).deleteDBInstance({
      DBInstanceIdentifier: 'source',
      FinalDBSnapshotIdentifier: 'muster-stale-source',
    });
    await rds(STANDBY).deleteDBInstance({ DBInstanceIdentifier: 'replica', SkipFinalSnapshot: true });
    await createInstance(HOME, 'source');
    expect(await run('base')).toMatch(/inexact.*--source-dbi-resource-id db-\w+ --restore-time 2026-11-20T23:13:00Z/s);
    expect(await run('old')).toContain('--db-snapshot-identifier muster-stale-source');
  });
});
