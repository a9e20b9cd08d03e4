import { describe, expect, test } from 'vitest';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { renderRunbook } from '../../core/runbook/runbook.ts';
import { type Answers, config, HOME, play, playWithSameNames, SILENT, STANDBY, shop } from './runbook-answers.ts';

describe('promote-dr.sh', () => {
  const lost = { 'describe-db-clusters.us-east-1': SILENT, 'describe-services.us-east-1': SILENT };

  test('promote-dr.sh proposes a switchover if home’s database responds', () => {
    const { code, said, changes } = play('promote-dr.sh', [], 'yes', {});
    expect([code, said]).toEqual([1, expect.stringContaining('A SWITCHOVER of shop from us-east-1 to us-west-2')]);
    expect(said).toContain('shop was not typed, so this was not done');
    expect(changes).toEqual([]);
  });

  test('promote-dr.sh proposes a forced failover if home does not respond', () => {
    const { code, said, changes } = play('promote-dr.sh', [], 'shop', lost);
    expect([code, said]).toEqual([1, expect.stringContaining('BY FORCE. What was not copied from us-east-1 is lost')]);
    expect(changes).toEqual([]);
  });

  test.each([
    ['echo 503', 'BY FORCE'],
    ['exit 28', 'BY FORCE'],
    ['echo 403', 'No write is confirmed'],
    ['echo 200', 'users are served from us-east-1'],
  ])('promote-dr.sh decides by a test write if the RDS API times out: %s', (answer, expected) => {
    const curl = `case "$*" in *POST*) ${answer} ;; *) echo 200 ;; esac`;
    expect(play('promote-dr.sh', [], 'shop', { ...lost, 'curl.sh': curl }).said).toContain(expected);
  });

  test.each([
    [200, 'Add capacity in us-west-2'],
    [503, 'BY FORCE'],
  ])('promote-dr.sh decides by a test write if DNS already points to the standby: HTTP %i', (status, expected) => {
    const curl = `case "$*" in *use1*) echo 503 ;; *POST*) echo ${status} ;; *) echo 200 ;; esac`;
    expect(play('promote-dr.sh', [], 'shop', { ...lost, 'curl.sh': curl }).said).toContain(expected);
  });

  test.each([
    ['users are served at home and only APIs fail', [], { ...lost, curl: '200' }, 'DO NOT MOVE'],
    [
      'home refuses the credentials',
      [],
      { 'describe-db-clusters.us-east-1': '!An error occurred (AccessDenied) when calling' },
      'Home answers and refuses you',
    ],
    [
      'the standby has no instance',
      [],
      { 'describe-db-clusters.us-west-2': `${STANDBY}\tavailable\tshop-usw2.example\taurora-mysql\tNone` },
      '--db-instance-identifier shop-usw2-1 --engine aurora-mysql',
    ],
    [
      'the caller cannot reach Identity Center',
      [],
      {
        'get-caller-identity':
          '!Connect timeout on endpoint URL: "https://portal.sso.us-east-1.amazonaws.com/federation"',
      },
      'set AWS_PROFILE to a sign-in that does not need it',
    ],
    ['the caller is not signed in', [], { 'get-caller-identity': '!The SSO session has expired' }, 'sign in again'],
    [
      'a Muster operation is running',
      [],
      { 'list-executions': 'arn:aws:states:us-west-2:111122223333:execution:muster-promote:promote-shop-1' },
      'Muster itself is at work',
    ],
    [
      'the standby follows no cluster',
      [],
      { 'describe-global-clusters': `available\tNone\t${HOME}\tNone\tNone` },
      'may be an old copy',
    ],
    [
      'the standby resynchronises',
      ['switchover'],
      { 'describe-global-clusters': `available\tNone\t${HOME}\t${STANDBY}\tpending-resync` },
      'wait until it is connected',
    ],
    ['home would be fenced while it is the writer', ['fence'], {}, 'what runs in us-east-1 may be what serves users'],
  ] satisfies readonly (readonly [string, string[], Answers, string])[])(
    'promote-dr.sh changes nothing if %s',
    (_, args, answers, words) => {
      const { code, said, changes } = play('promote-dr.sh', args, 'us-west-2', answers);
      expect([code, said]).toEqual([1, expect.stringContaining(words)]);
      expect(changes).toEqual([]);
    },
  );

  test.each([
    ['detach', 'tagged as STALE'],
    ['fence', 'may be what serves users'],
  ])('promote-dr.sh refuses to %s if the standby is tagged as stale', (action, words) => {
    const { code, said, changes } = play('promote-dr.sh', [action], 'us-west-2', {
      'describe-db-clusters.us-west-2': `${STANDBY}\tavailable\tshop-usw2.example\taurora-mysql\tshop-usw2-1\t${HOME}`,
      'describe-global-clusters': `available\tNone\t${HOME}\tNone\tNone`,
    });
    expect([code, said, changes]).toEqual([1, expect.stringContaining(words), []]);
  });

  test('promote-dr.sh stops a reachable home’s services before it calls the failover', () => {
    const { code, said, changes } = play('promote-dr.sh', ['failover'], 'us-west-2', {});
    expect(code).toBe(1);
    expect(said).toMatch(/AWS gave the move up|has not moved/);
    const call = changes.indexOf('failover-global-cluster us-west-2');
    expect(changes.slice(0, call)).toEqual([
      'register-scalable-target us-east-1',
      'update-service us-east-1',
      'register-scalable-target us-east-1',
      'update-service us-east-1',
    ]);
    expect(changes.filter((one) => one.startsWith('failover-'))).toHaveLength(1);
    expect(changes).not.toContain('put-object us-west-2');
  });

  test.each([
    ['still runs', shop],
    ['runs nothing that muster.yaml names', { ...shop, services: [] }],
  ])('promote-dr.sh warns of two writers before a detach if home %s', (_, app) => {
    const { said, changes } = play('promote-dr.sh', ['detach'], 'us-west-2', {}, app);
    expect(said).toContain('TWO REGIONS MAY WRITE');
    expect(changes).not.toContain('remove-from-global-cluster us-west-2');
  });

  test('with equal names, promote-dr.sh detaches the standby’s cluster, unless that is the writer', () => {
    const run = (writer: string) =>
      playWithSameNames('promote-dr.sh', ['detach'], 'us-west-2\nus-west-2', {
        ...lost,
        'describe-global-clusters': `available\tNone\t${writer}\t${STANDBY}\tconnected`,
      });

    expect(run(HOME).calls.match(/remove-from-global-cluster .*/g)).toEqual([
      expect.stringMatching(/--region us-west-2 .*identifier arn:aws:rds:us-west-2:\d+:cluster:shop-db /),
    ]);

    const { said, calls } = run(STANDBY);
    expect(said).toContain('only what remains is done');
    expect(calls).not.toContain('remove-from-global-cluster');
  });

  test('promote-dr.sh skips the database call if the writer has already moved', () => {
    const there = { 'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone` };
    const { code, said, changes } = play('promote-dr.sh', [], 'us-west-2', { ...there, ...lost });
    expect([code, said]).toEqual([1, expect.stringContaining('only what remains is done')]);
    expect(changes.filter((one) => one.includes('global-cluster'))).toEqual([]);
    expect(changes).toContain('put-object us-west-2');
  });

  test('promote-dr.sh reports a DAEMON service instead of scaling it', () => {
    const there = { 'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone` };
    const daemons = { 'describe-services': '2\t2\tACTIVE\tDAEMON' };
    const { said, changes, calls } = play('promote-dr.sh', [], 'us-west-2', { ...there, ...daemons });
    expect(calls).not.toContain('--desired-count');
    expect(said).toContain('us-east-1 is a DAEMON service');
    expect(changes).toContain('put-object us-west-2');
  });

  test('promote-dr.sh keeps home’s capacity after a switchover', () => {
    const there = { 'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone\tconnected` };
    const { said, changes } = play('promote-dr.sh', [], 'shop', there);
    expect(said).toContain('A SWITCHOVER of shop');
    expect(changes).toContain('put-object us-west-2');
    expect(changes.filter((one) => one.endsWith('us-east-1') && !one.startsWith('update-health-check'))).toEqual([]);
  });

  test('promote-dr.sh stops home before it moves users if a table has `writes: one-region`', () => {
    const app: ApplicationConfig = {
      ...shop,
      data: [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' }],
    };
    const there = { 'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone\tconnected` };
    const still = { 'describe-services.us-east-1': '0\t0\tACTIVE' };
    const { said, changes, calls } = play('promote-dr.sh', [], 'shop', { ...there, ...still }, app);
    expect(said).toContain('waits 11 s');
    expect(calls).toContain('Name=TableName,Value=carts');
    const stopped = changes.lastIndexOf('update-service us-east-1');
    expect(stopped).toBeGreaterThan(-1);
    expect(changes.indexOf('put-object us-west-2')).toBeGreaterThan(stopped);
  });

  describe('a `one-region` table without configured services', () => {
    const app: ApplicationConfig = {
      ...shop,
      services: [],
      workers: [],
      data: [{ kind: 'dynamodb-table', name: 'carts', writes: 'one-region' }],
    };
    const there = { 'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone\tconnected` };

    test('promote-dr.sh moves no users until the operator confirms that table writes have stopped', () => {
      const { code, said, changes } = play('promote-dr.sh', [], 'shop', there, app);
      expect([code, said]).toEqual([1, expect.stringContaining('STOP BY HAND everything that writes to carts there')]);
      expect(said).toContain('us-east-1 was not typed, so this was not done');
      expect(changes).toEqual([]);
    });

    test('promote-dr.sh waits for a table’s last writes to replicate before it moves users', () => {
      const { said, changes, calls } = play('promote-dr.sh', [], 'shop\nus-east-1', there, app);
      expect(said).toContain('waits 11 s: then the last writes are copied');
      expect(calls).toContain('Name=TableName,Value=carts');
      expect(changes).toContain('put-object us-west-2');
    });

    test.each([
      ['proposes a forced move if home is lost', '000', 'BY FORCE'],
      ['proposes a switchover if home responds', '503', 'A SWITCHOVER'],
    ])('without a database, promote-dr.sh %s', (_, curl, words) => {
      const { said, changes } = play('promote-dr.sh', [], 'no', { curl }, { ...app, database: { kind: 'none' } });
      expect(said).toContain(words);
      expect(changes).toEqual([]);
    });

    test('the manual runbook has a step to stop table writes only for a planned move', () => {
      const [page] = renderRunbook({ ...config, applications: { shop: app } }, 'shop');
      const [, forced = '', planned = ''] = page?.text.split(/^## By hand.*$/m) ?? [];
      expect(planned).toContain('# Stop everything that writes to carts in us-east-1.');
      expect(planned.indexOf('Stop writes')).toBeLessThan(planned.indexOf('Move the traffic'));
      expect(forced).not.toContain('carts');
    });
  });

  test('promote-dr.sh keeps a schedule’s existing settings when it enables the schedule', () => {
    const place = (name: string) => ({ name, group: 'default', roleName: 'jobs' });
    const app: ApplicationConfig = {
      ...shop,
      workers: [{ kind: 'schedule', name: 'hourly', home: place('h1'), standby: place('h2') }],
    };
    const schedule = {
      Arn: 'arn:x',
      CreationDate: 1,
      GroupName: 'default',
      Name: 'h2',
      State: 'DISABLED',
      Target: { Arn: 'arn:y', Input: '{"a": [1]}' },
    };
    const there = { 'describe-global-clusters': `available\tNone\t${STANDBY}\t${STANDBY}\tNone` };
    const { calls } = play(
      'promote-dr.sh',
      [],
      'us-west-2',
      { ...there, 'get-schedule': JSON.stringify(schedule, null, 4) },
      app,
    );
    const sent = /update-schedule us-west-2 .*--cli-input-json (.*) --query/.exec(calls)?.[1] ?? '';
    const { Arn: _, CreationDate: __, ...kept } = schedule;
    expect(JSON.parse(sent)).toEqual({ ...kept, State: 'ENABLED' });
  });
});

describe('failback.sh', () => {
  const away = {
    'describe-db-clusters.us-east-1': `${HOME}\tavailable\tshop-use1.example\taurora-postgresql`,
    'describe-db-clusters.us-west-2': STANDBY,
    'describe-global-clusters.us-west-2': STANDBY,
    'describe-global-clusters.us-east-1': `available\tNone\t${STANDBY}\t${HOME}\tconnected`,
  };

  const homeWrites = `available\tNone\t${HOME}\t${HOME}\tconnected`;

  test('failback.sh skips the switchover if both regions report home as the writer', () => {
    const agreed = {
      'describe-global-clusters.us-east-1': homeWrites,
      'describe-global-clusters.us-west-2.then': HOME,
    };
    const { said, changes } = play('failback.sh', [], 'shop', { ...away, ...agreed });
    expect(said).toContain('the writer is in us-east-1 already');
    expect(changes).toContain('delete-object us-west-2');
  });

  test.each([
    ['False', 'COULD NOT WRITE after the move'],
    ['True', 'A SWITCHOVER of shop'],
  ])(
    'if both regions serve users, failback.sh warns unless write forwarding is enabled: %s',
    (isRequested, expected) => {
      const app = {
        ...shop,
        serves: 'both',
        database: { ...shop.database, writesThrough: 'cluster' },
      } as ApplicationConfig;
      const answers = { ...away, 'describe-db-clusters.us-west-2.then': isRequested };
      expect(play('failback.sh', [], 'no', answers, app).said).toContain(expected);
    },
  );

  test('failback.sh asks for confirmation before it moves the writer home', () => {
    const { said, changes } = play('failback.sh', [], 'no', away);
    expect(said).toContain('A SWITCHOVER of shop brings writer and users home');
    expect(changes.filter((one) => !/us-east-1$/.test(one) || one.includes('cluster'))).toEqual([]);
  });

  test.each([
    ['home’s database has diverged', { 'describe-global-clusters.us-west-2': 'None' }, 'is STALE'],
    [
      'home woke up and names itself as the writer, as the standby does',
      { 'describe-global-clusters.us-east-1': homeWrites },
      `RDS in us-west-2 does not agree (${STANDBY})`,
    ],
    [
      'home names itself as the writer, and the standby names none',
      { 'describe-global-clusters.us-east-1': homeWrites, 'describe-global-clusters.us-west-2.then': SILENT },
      'does not agree (no answer)',
    ],
    ['the lag is not measured', { 'get-metric-statistics': 'None' }, 'After a day it is not in step'],
    ['home lags behind', { 'get-metric-statistics': '5000.0' }, 'After a day it is not in step'],
  ])('failback.sh changes nothing if %s', (_, answers, words) => {
    const { code, said, changes } = play('failback.sh', [], 'shop', { ...away, ...answers });
    expect([code, said]).toEqual([1, expect.stringContaining(words)]);
    expect(changes).toEqual([]);
  });
});
