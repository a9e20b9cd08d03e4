import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { SUCCESSOR_TAG } from '../../core/data/newest-data.ts';
import { listReplaceStandbyCommands } from '../../core/data/rds-replica/replace-standby.ts';
import { toReplicaShape } from '../../core/data/rds-replica/shape.ts';
import { BO, promoteByTwo } from '../../sandbox/rehearsal/actions.ts';
import { ended, lastOf } from '../../sandbox/rehearsal/scenarios/failback.ts';
import { teamOf } from '../../sandbox/rehearsal/scenarios/own-team.ts';
import { listReprotectScenarios } from '../../sandbox/rehearsal/scenarios/reprotect.ts';
import { ROOT } from '../contract/sources.ts';
import { hasCli } from '../sim/aws-terminal.ts';
import { keepAwsLoaded } from '../warm-aws.ts';
import { hasDig } from './runbook-dig.ts';
import { openTerminal } from './runbook-terminal.ts';

keepAwsLoaded();

/** Optional on a developer's machine: without them, runbook-answers.ts plays the scripts with answers that are written down. */
const hasTools = hasCli && hasDig;

const EXAMPLE = readFileSync(join(ROOT, 'muster.yaml'), 'utf8');
const WITH_PAIR = EXAMPLE.replace('strategy: stop', 'strategy: record\n      routing: failover').replace(
  /^ {6}(flag|healthCheckId|interval_s|threshold):.*\n/gm,
  '',
);

const WITH_REPLICA = EXAMPLE.replace('kind: aurora-global\n      globalCluster: shop', 'kind: rds-replica').replace(
  /^ {6}writesThrough:.*\n/m,
  '',
);

const WITH_SAME_NAMES = EXAMPLE.replace(/(home|standby): shop-us\w+/g, '$1: shop-db');

const toArn = (region: string, name: string): string => `arn:aws:rds:${region}:111122223333:db:${name}`;

/** The end states of Muster's own promote and failback, too (test/sim). */
const away = { writer: 'us-west-2', users: 'us-west-2', running: { web: { standby: 6 }, orders: { standby: 3 } } };
const home = { writer: 'us-east-1', users: 'us-east-1', running: { web: { home: 6 }, orders: { home: 3 } } };

test.runIf(hasTools)(
  'the runbook scripts complete a forced promote, a failback and a planned promote of two clusters with one name',
  async () => {
    const { world, run, state, pass } = await openTerminal(
      WITH_SAME_NAMES.replace('name: orders', '$&\n        worker: true'),
    );
    world.lose('us-east-1');
    expect(await run('promote-dr.sh', [], ['us-west-2'])).toEqual({
      code: 0,
      said: expect.stringMatching(/== DONE.*NO STANDBY/s),
    });
    expect(state()).toMatchObject(away);

    world.wake('us-east-1');
    for (const call of [/AWS took it/, /the writer is in us-east-1 already/]) {
      const { code, said } = await run('failback.sh', [], ['shop']);
      expect([code, said]).toEqual([0, expect.stringContaining('== DONE')]);
      expect(said).toMatch(call);
      expect(state()).toMatchObject(home);
    }

    const { code, said } = await run('promote-dr.sh', [], ['shop']);
    expect([code, said]).toEqual([0, expect.stringContaining('A SWITCHOVER of shop')]);
    // ECS counts no task as running at the first of these two polls.
    expect(said).toMatch(/us-east-1: +orders 3\n.*us-east-1: +orders 0\n+== Move the writer/);
    expect((await run('promote-dr.sh', ['idle'], [])).code).toBe(0);
    await pass(60);
    expect(state()).toMatchObject({
      ...away,
      running: { web: { home: 1, standby: 6 }, orders: { home: 0, standby: 3 } },
    });
  },
  900_000,
);

test.runIf(hasTools).each([
  ['the strategy stop', EXAMPLE],
  ['a failover pair', WITH_PAIR],
])(
  'with %s, users stay home after force-home.sh when the standby recovers',
  async (_, yaml) => {
    const { world, run, state, play } = await openTerminal(yaml);
    const script = { pause: (low_s: number) => world.clock.sleep(low_s * 1000), commandGiven() {}, leave() {} };
    await play(promoteByTwo(world, script, { reason: 'maintenance' }).then(() => ended(world, 'promote', 1)));
    expect(lastOf(world, 'promote')?.ended?.outcome).toBe('succeeded');
    world.lose('us-west-2');
    for (const words of ['AWS took it', 'Nothing to do']) {
      const { code, said } = await run('force-home.sh', [], ['us-east-1']);
      expect([code, said]).toEqual([0, expect.stringContaining(words)]);
      expect(state()).toMatchObject(home);
    }
    world.wake('us-west-2');
    const message = await play(world.person(BO).waitForMessage('outside Muster', { timeout_s: 600 }));
    expect(message).toMatchObject({ text: expect.stringContaining('shop was moved to us-east-1') });
    expect(state()).toMatchObject(home);
  },
  900_000,
);

test.runIf(hasTools)(
  'the runbook scripts promote a read replica only in a forced move',
  async () => {
    const { world, run, state, pass } = await openTerminal(WITH_REPLICA);
    const expectStop = async (script: string, args: readonly string[], words: string): Promise<void> => {
      const { code, said } = await run(script, args, ['shop', 'us-west-2']);
      expect([code, said.split('STOPPED:')[1]]).toEqual([1, expect.stringContaining(words)]);
    };
    for (const args of [[], ['switchover']]) await expectStop('promote-dr.sh', args, '"By hand, planned"');
    expect(state()).toMatchObject({ writer: 'us-east-1', users: 'us-east-1' });

    world.lose('us-east-1');
    const { code, said } = await run('promote-dr.sh', [], ['us-west-2']);
    expect([code, said]).toEqual([0, expect.stringContaining('== DONE')]);
    expect(said).toMatch(
      /replication lag .* in ms \(None: unknown\): \d+\n.*home stays writable.*A promotion of shop.*NO STANDBY/s,
    );
    expect(state()).toMatchObject(away);

    world.wake('us-east-1');
    // The first run could not pin the health check, and asked for a second one.
    const again = await run('promote-dr.sh', [], ['us-west-2', 'us-east-1']);
    expect([again.code, again.said]).toEqual([0, expect.not.stringContaining('NOT PINNED')]);
    expect((await run('promote-dr.sh', ['fence'], [])).code).toBe(0);
    const fenced = { ...away, running: { web: { home: 0, standby: 6 }, orders: { home: 0, standby: 3 } } };
    await pass(60);
    expect(state()).toMatchObject(fenced);
    await expectStop('failback.sh', [], "section 'The way home'");

    const tag = `--resource-name ${toArn('us-west-2', 'shop-usw2')} --tags Key=${SUCCESSOR_TAG},Value=${toArn('us-east-1', 'shop-use1')}`;
    await run('-c', [`aws rds add-tags-to-resource --endpoint-url "$AWS_ENDPOINT_URL" --region us-west-2 ${tag}`], []);
    await expectStop('promote-dr.sh', ['detach'], 'shop-usw2 is STALE');

    world.lose('us-west-2');
    await expectStop('force-home.sh', [], 'DELETE NOTHING: the database in us-east-1');
  },
  900_000,
);

test.runIf(hasTools)(
  'force-home.sh promotes the read replica that a reprotect created at home',
  async () => {
    const { world, run, state, pass, play } = await openTerminal(WITH_REPLICA);
    const script = { pause: (low_s: number) => world.clock.sleep(low_s * 1000), commandGiven() {}, leave() {} };
    const stayAway = listReprotectScenarios(world.config, 'shop').find(({ name }) => name === 'stay-away');
    world.lose('us-east-1');
    const story = Promise.resolve(stayAway?.people(world, script));
    // It takes longer than `play` waits.
    await pass(3_000);
    await play(story);
    expect(lastOf(world, 'reprotect')?.ended?.outcome).toBe('succeeded');

    world.lose('us-west-2');
    for (const words of ['== DONE', 'Nothing to do']) {
      const { code, said } = await run('force-home.sh', [], ['us-east-1']);
      expect([code, said]).toEqual([0, expect.stringContaining(words)]);
      expect(state()).toMatchObject(home);
    }

    world.wake('us-west-2');
    const { code, said } = await run('force-home.sh', ['fence'], []);
    expect([code, said]).toEqual([0, expect.stringContaining('shop-usw2 is tagged as stale')]);
    const asked = {
      command: 'failback',
      application: 'shop',
      region: 'us-east-1',
      reason: 'it was forced home',
    } as const;
    expect(await play(teamOf(world.config).move(world, script, asked))).toBe(true);
    expect(lastOf(world, 'failback')?.plan.database.method).toBe('adopt');
  },
  900_000,
);

test.runIf(hasTools)(
  'a script that promotes a read replica moves no user to a proxy without a target',
  async () => {
    const { world, run, pass } = await openTerminal(WITH_REPLICA);
    const { rds } = world.services;
    rds.seedProxy('us-west-2', 'pool', 'available');
    rds.seedProxy('us-west-2', 'other', 'available', [], [{ RdsResourceId: 'wiki' }]);
    world.lose('us-east-1');
    await pass(60);

    const { code, said } = await run('promote-dr.sh', ['failover'], ['us-west-2']);
    expect([code, said]).toEqual([1, expect.stringContaining('STOPPED: pool was not typed')]);
    expect(said).toContain('--db-proxy-name pool --db-instance-identifiers shop-usw2');
    expect(said).not.toContain('The proxy other');
  },
  900_000,
);

test.runIf(hasTools)(
  'the printed AWS CLI commands recreate a standby replica with the same settings',
  async () => {
    const { world, run, pass } = await openTerminal(WITH_REPLICA);
    const type = async (command: string): Promise<string> => {
      const { code, said } = await run('-c', [`set -o pipefail; ${command}`], []);
      expect(code, `${command}\n${said}`).toBe(0);
      return said;
    };
    const describeStandby = async () =>
      JSON.parse(await type('aws rds describe-db-instances --region us-west-2 --db-instance-identifier shop-usw2'))
        .DBInstances[0];
    world.services.rds.changeSettings('us-west-2', 'shop-usw2', {
      ...{ MultiAZ: true, IAMDatabaseAuthenticationEnabled: true, EnabledCloudwatchLogsExports: ['error', 'audit'] },
      ...{ StorageType: 'io2', Iops: 40_000, StorageThroughput: 0, MaxAllocatedStorage: 500 },
      ...{ PerformanceInsightsEnabled: true, PerformanceInsightsKMSKeyId: 'key', PreferredBackupWindow: '01:00-01:30' },
    });
    const tags = `'Key=team,Value=the shop' Key=${SUCCESSOR_TAG},Value=home`;
    await type(
      `aws rds add-tags-to-resource --region us-west-2 --resource-name ${toArn('us-west-2', 'shop-usw2')} --tags ${tags}`,
    );
    const before = await describeStandby();
    // A stale standby is a former writer. RDS takes no final snapshot of a replica.
    await type('aws rds promote-read-replica --region us-west-2 --db-instance-identifier shop-usw2');
    await pass(1_800);
    const commands = listReplaceStandbyCommands(await describeStandby(), toArn('us-east-1', 'shop-use1'));
    expect(commands.join('\n')).toMatch(/--no-deletion-protection.*reboot-db-instance/s);
    for (const command of commands) {
      await type(command);
      await pass(command.includes('read-replica') ? 2_400 : 600);
    }
    const after = await describeStandby();
    expect(after.DbiResourceId).not.toBe(before.DbiResourceId);
    expect(world.services.rds.snapshotsOf('us-west-2', 'shop-usw2')).toEqual([expect.stringMatching(/^stale-/)]);
    // With another name for the snapshot, only the check of the instance stops a repeated deletion.
    const deletion = commands.find((command) => command.includes('delete-db-instance'));
    await type(`${deletion?.replace('identifier stale-', 'identifier again-')} || true`);
    expect((await describeStandby()).DBInstanceStatus).not.toBe('deleting');
    expect(toReplicaShape(after)).toEqual(toReplicaShape(before));
    expect(after).toMatchObject({ DBParameterGroups: before.DBParameterGroups, TagList: [{ Key: 'team' }] });
  },
  900_000,
);
