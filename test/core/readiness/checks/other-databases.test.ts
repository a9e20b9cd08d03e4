import { describe, expect, test } from 'vitest';
import { runChecks as runAuditChecks } from '../../../../cli/audit/checks.ts';
import { runReadinessChecks as runDoctorChecks } from '../../../../cli/doctor/checks.ts';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { ReadError } from '../../../../core/checks/check.ts';
import { runCheck } from '../../../../core/checks/run.ts';
import { EMPTY_READINESS, listStandbyFindings } from '../../../../core/events/readiness.ts';
import { otherDatabasesCheck } from '../../../../core/readiness/checks/other-databases.ts';
import { applyCheckResults } from '../../../../core/readiness/ready.ts';
import { fileOf, TILL } from '../../../sim/small-file.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { fakeAnswers, gone, NOW } from '../world.ts';

const END = 'c0example.eu-central-1.rds.amazonaws.com';
const HOME_END = END.replace('central', 'west');
const toApp = (change: object = {}) => fileOf({ ...TILL, ...change }).applications['till'] as ApplicationConfig;
const INSTANCES: Readonly<Record<string, object>> = {
  'till-1': { DBClusterIdentifier: 'till-b' },
  'ledger-1': { DBClusterIdentifier: 'ledger' },
  single: {},
  copy: { ReadReplicaSourceDBInstanceIdentifier: 'arn:aws:rds:eu-west-1:111122223333:db:till-a' },
};

/** Returns the context for one application of a fleet in which every task has the variable DB. */
function createContext(value: string, fleet: Record<string, ApplicationConfig> = { till: toApp() }, appName = 'till') {
  const read = fakeAnswers({
    'ecs:DescribeServices': HEALTHY_ANSWERS['ecs:DescribeServices'] ?? {},
    'ecs:DescribeTaskDefinition': {
      taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web:1', environment: [{ name: 'DB', value }] }] },
    },
    'rds:DescribeDBInstances': ({ input }) => {
      const id = String(input['DBInstanceIdentifier']);
      if (id === 'silent') throw new ReadError('silent', 'rds', 'no answer', 'wait');
      if (INSTANCES[id] === undefined) throw gone(id);
      return { DBInstances: [INSTANCES[id]] };
    },
    'rds:DescribeDBProxyEndpoints': ({ input }) => {
      const TargetRole = input['DBProxyEndpointName'] === 'reader' ? 'READ_ONLY' : 'READ_WRITE';
      return { DBProxyEndpoints: [{ Status: 'available', DBProxyName: 'other', TargetRole }] };
    },
    'rds:DescribeDBProxyTargets': ({ input }) => ({
      Targets: [
        { Type: 'RDS_INSTANCE', RdsResourceId: 'member' },
        { Type: 'TRACKED_CLUSTER', RdsResourceId: input['DBProxyName'] === 'pool' ? 'till-b' : 'ledger' },
      ],
    }),
  });
  return { appName, app: fleet[appName] as ApplicationConfig, fleet, read, now: NOW };
}
const check = (...input: Parameters<typeof createContext>) => runCheck(otherDatabasesCheck, createContext(...input));
const listLeft = async (...input: Parameters<typeof check>) =>
  (await check(...input)).flatMap((one) => (one.verdict === 'pass' ? [] : [one.leftBehind ?? one.what]));

test.each([
  `Host=TILL-B.cluster-${END};Port=5432`,
  'till.global-g0example.global.rds.amazonaws.com',
  `till-1.${END}`,
  `mongodb://till-1.${END.replace('rds', 'docdb')}:27017`,
  `copy.${END}`,
  `pool.proxy-${END}`,
  `reader.endpoint.proxy-${END}`,
  `ledger.cluster-ro-${END}`,
  `reports.cluster-custom-${END}`,
  `till-$(STAGE)b.cluster-${END}`,
  `single.${HOME_END}`,
  'https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem',
  'https://rds.eu-central-1.amazonaws.com',
])('%s is no other database', async (value) => {
  expect(await listLeft(value)).toEqual([]);
});

test.each([
  [`till-b-audit.cluster-${END}`, 'till-b-audit'],
  [`till-b.cluster-${HOME_END}`, 'till-b'],
  ['ledger.global-g0example.global.rds.amazonaws.com', 'ledger'],
  [`ledger-1.${END}`, 'ledger'],
  [`single.${END}`, 'single'],
  [`other.proxy-${END}`, 'ledger'],
  [`second-vpc.endpoint.proxy-${END}`, 'ledger'],
  ['notes-111122223333.eu-central-1.docdb-elastic.amazonaws.com', 'notes'],
  [`mongodb://notes.cluster-${END.replace('rds', 'docdb')}:27017`, 'notes'],
])('%s is the other database %s', async (value, name) => {
  expect(await listLeft(value)).toEqual([{ part: 'database', name }]);
});

test('an unread database is not checked, and only a failed read keeps earlier findings', async () => {
  const outcome = { verdict: 'pass', notChecked: 'the database in the variable DB' };
  expect(await check(`gone.${END}`)).toEqual([outcome]);
  expect(await check(`silent.${END}`)).toEqual([{ ...outcome, skippedIdPrefix: 'other-database ' }]);
});

test('an own switch may move the other database', async () => {
  const till = toApp({ switches: [{ kind: 'function', name: 'db', function: { observe: 'look', set: 'set' } }] });
  expect(await listLeft(`single.${END}`, { till })).toEqual([{ part: 'database', name: 'single', mayBeMoved: true }]);
});

test('the owner and the user of a database each name the other, within one account', async () => {
  const value = `till-b.cluster-${END}`;
  const inAccount = (app: ApplicationConfig, id: string) => ({ ...app, account: { id } }) as ApplicationConfig;
  const admin = inAccount(toApp({ database: 'none' }), '1');
  const reader = { ...admin, readiness: { leaveOut: [{ check: 'other-databases' }] } } as ApplicationConfig;
  const fleet = { till: inAccount(toApp(), '1'), admin, reader, far: inAccount(admin, '2') };
  expect(await listLeft(value, fleet)).toEqual([{ part: 'application', name: 'admin', isOwner: false }]);
  expect(await listLeft(value, fleet, 'admin')).toEqual([{ part: 'application', name: 'till', isOwner: true }]);
  expect(await listLeft(value, fleet, 'far')).toEqual([{ part: 'database', name: 'till-b' }]);
});

describe.each(['till', 'admin'])('%s, of two applications that share a database', (appName) => {
  const ARMED = { armed: { veto_s: 60, maxLoss_s: 300 } };
  const REPLICA = { database: { kind: 'rds-replica', home: 'till-a', standby: 'till-b' } };
  const share = ({ till = {}, admin = {}, waveMates = ['till', 'admin'] }) => {
    const fleet = { till: { ...toApp(), ...till }, admin: { ...toApp({ database: 'none' }), ...admin } };
    return { ...createContext(`till-b.cluster-${END}`, fleet, appName), waveMates };
  };

  test.each([{}, { mode: 'observe' }])('in one wave with %j, no view warns, and the link is recorded', async (both) => {
    const context = share({ till: both, admin: both });
    const outcomes = await runCheck(otherDatabasesCheck, context);
    const state = applyCheckResults(EMPTY_READINESS, new Map([['other-databases', outcomes]]), NOW, NOW);
    expect(state).toMatchObject({ passed: ['other-databases'], findings: [{ leftBehind: { part: 'application' } }] });
    expect(listStandbyFindings(state)).toEqual([]);
    expect(await runDoctorChecks('', context, [otherDatabasesCheck])).toMatchObject([{ status: 'ok' }]);
    const audit = await runAuditChecks(context, { skippedChecks: [] });
    expect(audit.passed).toContain('other-databases');
    expect(audit.problems.map(({ check }) => check)).not.toContain('other-databases');
  });

  test.each([
    [{ waveMates: [] }, 'in one wave of a group'],
    [{ till: REPLICA }, 'one fence must stop all writers'],
    [{ till: REPLICA, waveMates: [] }, 'one fence must stop all writers'],
    [{ till: ARMED }, 'arm neither'],
    [{ admin: ARMED }, 'arm neither'],
    [{ till: { mode: 'drill' } }, 'the same mode'],
    [{ admin: { mode: 'observe' } }, 'the same mode'],
  ])('with %j, the warning stays and says "%s"', async (changes, fix) => {
    expect(await runDoctorChecks('', share(changes), [otherDatabasesCheck])).toContainEqual(
      expect.objectContaining({ status: 'warn', todo: expect.stringContaining(fix) }),
    );
  });
});
