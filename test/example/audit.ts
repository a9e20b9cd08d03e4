import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SecretsManager } from '@aws-sdk/client-secrets-manager';
import type { Audit, Finding } from '../../cli/audit/result.ts';
import { openTeam } from '../cli/team.ts';
import { HOME, STANDBY } from './account.ts';
import type { Trial } from './example.ts';

/** A line of calls.jsonl, which serve.py writes. */
interface RecordedCall {
  readonly method: string;
  readonly action: string;
}

const isRead = ({ method, action }: RecordedCall): boolean =>
  action === '' ? method === 'GET' || method === 'HEAD' : /^(Describe|Get|List|Simulate)/.test(action);

const readCalls = (folder: string): readonly RecordedCall[] =>
  readFileSync(join(folder, 'calls.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

/** Audits the account without Terraform's state, and returns what fails. Throws if moto has seen anything but reads. */
async function listFailures({ folder, execute }: Trial, muster: string, status: number): Promise<readonly Finding[]> {
  writeFileSync(join(folder, 'calls.jsonl'), '');
  await execute(
    status,
    'bash',
    '-c',
    `${muster} audit --home ${HOME} --standby ${STANDBY} --html audit.html --json >audit.json`,
  );
  const calls = readCalls(folder);
  assert.ok(calls.length > 50, `moto has recorded only ${calls.length} calls`);
  assert.deepEqual(
    calls.filter((call) => !isRead(call)),
    [],
  );
  const { applications }: Audit = JSON.parse(readFileSync(join(folder, 'audit.json'), 'utf8'));
  assert.deepEqual(
    applications.map(({ name }) => name),
    ['shop'],
  );
  return applications.flatMap(({ findings }) => findings).filter(({ verdict }) => verdict === 'fail');
}

/** Audits the shop with the installed archive, before and after the standby loses its copy of the password. */
export async function checkAudit(trial: Trial): Promise<void> {
  const team = await openTeam();
  try {
    const node = (await team.type('command -v node')).said.trim();
    const muster = `'${node}' '${join(team.folder, 'node_modules/.bin/muster')}'`;
    console.log(`The audit runs on Node ${team.node}`);
    // moto has no metric of the lag and starts no task, so the shop is at best unknown.
    assert.deepEqual(await listFailures(trial, muster, 1), []);
    const secrets = new SecretsManager(trial.account.getOptions(HOME));
    const SecretId = 'shop/database-password';
    await secrets.removeRegionsFromReplication({ SecretId, RemoveReplicaRegions: [STANDBY] });
    assert.equal(readCalls(trial.folder).filter((call) => !isRead(call)).length, 1, 'the record misses a write');
    const failures = await listFailures(trial, muster, 3).finally(() =>
      secrets.replicateSecretToRegions({ SecretId, AddReplicaRegions: [{ Region: STANDBY }] }),
    );
    assert.deepEqual(
      failures.map(({ check }) => check),
      ['secrets'],
    );
    assert.ok(readFileSync(join(trial.folder, 'audit.html'), 'utf8').includes(SecretId));
  } finally {
    await team.close();
  }
}
