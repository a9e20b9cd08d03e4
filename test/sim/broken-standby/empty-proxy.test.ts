import { expect, test } from 'vitest';
import type { CheckContext } from '../../../core/checks/check.ts';
import { runCheck } from '../../../core/checks/run.ts';
import { databaseProxiesCheck } from '../../../core/readiness/checks/database-proxies.ts';
import { type AccountSetup, checkAccount } from './account.ts';
import { EMPTY_REPLICA_PROXY } from './dead-ends.ts';

test.each<[string, Partial<CheckContext>, string]>([
  ['readiness remembers it', { formerProxies: ['pool'] }, 'warn'],
  ['readiness does not remember it', { formerProxies: [] }, 'fail'],
  ['doctor has no ledger', {}, 'warn'],
  ['an audit has no Muster', { isAudit: true }, 'fail'],
])('the empty proxy of a read replica, if %s', async (_, facts, verdict) => {
  const outcomes = await checkAccount(EMPTY_REPLICA_PROXY, ({ formerProxies: _remembered, ...context }) =>
    runCheck(databaseProxiesCheck, { ...context, ...facts }),
  );
  expect(outcomes.filter((one) => one.verdict !== 'pass')).toMatchObject([{ verdict }]);
});

test.each([
  ['wiki', [expect.objectContaining({ verdict: 'warn', what: expect.stringContaining('waits for a Skip') })]],
  ['shop-usw2', []],
])('a remembered proxy that no variable names, and that points to %s', async (RdsResourceId, expected) => {
  const plant: AccountSetup['plant'] = ({ rds }) =>
    rds.seedProxy('us-west-2', 'pool', 'available', [], [{ Type: 'TRACKED_CLUSTER', RdsResourceId }]);
  const outcomes = await checkAccount({ plant }, (context) =>
    runCheck(databaseProxiesCheck, { ...context, formerProxies: ['pool', 'deleted'] }),
  );
  expect(outcomes.filter((one) => one.verdict !== 'pass')).toEqual(expected);
});

const MEMBER = { Type: 'RDS_INSTANCE', RdsResourceId: 'wiki-1' } as const;
test.each([
  ['--db-instance-identifiers wiki-1', [MEMBER]],
  ['--db-cluster-identifiers wiki', [MEMBER, { Type: 'TRACKED_CLUSTER', RdsResourceId: 'wiki' }]],
] as const)('the command that frees a remembered proxy ends with %s', async (flag, targets) => {
  const plant: AccountSetup['plant'] = ({ rds }) => rds.seedProxy('us-west-2', 'pool', 'available', [], targets);
  const outcomes = await checkAccount({ plant }, (context) =>
    runCheck(databaseProxiesCheck, { ...context, formerProxies: ['pool'] }),
  );
  const command = `aws rds deregister-db-proxy-targets --region us-west-2 --db-proxy-name pool ${flag}`;
  expect(outcomes).toContainEqual(expect.objectContaining({ fix: expect.stringMatching(`${command}$`) }));
});
