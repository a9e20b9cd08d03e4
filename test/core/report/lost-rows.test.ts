import { expect, test } from 'vitest';
import { renderReportHtml } from '../../../core/report/html.ts';
import { listLostRowsInstructions } from '../../../core/report/lost-rows.ts';
import { renderReportMarkdown } from '../../../core/report/markdown.ts';
import { buildReport } from '../../../core/report/report.ts';
import { listForeignParameters } from '../../../simulator/aws/services/rds/foreign-parameters.ts';
import { TEAM_CONFIG } from '../messages-world.ts';
import { buildPromote, type PromoteSetup } from './lost-rows-promote.ts';

const print = (setup: PromoteSetup): string =>
  listLostRowsInstructions(buildPromote(setup))
    .flatMap(({ text, commands }) => [text, ...commands])
    .join('\n');

test.each<[string, PromoteSetup, RegExp]>([
  ['the call, rounded down', {}, /--restore-to-time 2026-11-20T23:15:30Z/],
  [
    'the accepted try',
    { call: { refusedAt: '2026-11-20T23:15:31.000Z', acceptedAt: '2026-11-20T23:17:00.100Z' } },
    /--restore-to-time 2026-11-20T23:17:00Z/,
  ],
  [
    'the last measurement without an accepted call',
    { call: { refusedAt: '2026-11-20T23:15:31.000Z' } },
    /inexact.*--restore-to-time 2026-11-20T23:13:00Z/s,
  ],
  [
    'the reader after a failover by hand',
    { data: { by: null, copiedUntil: null } },
    /base now.*CloudTrail.*BASE_TIME:\?/s,
  ],
])('the restore time of the Aurora baseline copy comes from %s', (_, setup, expected) => {
  expect(print(setup)).toMatch(expected);
});

test('the deadline for recovering lost rows follows the backup retention, which defaults to one day', () => {
  expect(print({ data: { backupRetention_days: 7 } })).toContain('before 2026-11-27 23:13');
  expect(print({})).toContain('before 2026-11-21 23:13');
});

test('Aurora MySQL gets the standby at the call as its base, and URLs of MySQL', () => {
  const text = print({ data: { engine: 'aurora-mysql' } });
  expect(text).toMatch(/event_scheduler.*--restore-to-time 2026-11-20T23:15:30Z.*export MYSQL_PWD.*--old "mysql:/s);
  expect(text).not.toMatch(/PG|postgres|inexact/);
  expect(print({ data: { engine: undefined } })).toContain('start the URLs with mysql://');
});

test.each(['mysql', 'mariadb'])('the base of a %s replica is two minutes early, and is called inexact', (engine) => {
  const database = { kind: 'rds-replica' } as const;
  const text = print({ database, data: { engine, by: 'detach' } });
  expect(text).toMatch(/before 2026-11-21 23:11.*inexact.*to 2026-11-20T23:15:30Z.*BASE_TIME=2026-11-20T23:11:00Z/s);
  expect(text).not.toMatch(/PG|postgres|log-file/);
  expect(print({ database, data: { engine, by: 'detach', copiedUntil: null } })).toMatch(/base now.*Set BASE_TIME/);
});

test.each([
  ['mysql', /If \S+ in us-west-2 had its own automated backups/],
  ['postgres', /in the log of \S+ in us-west-2,/],
])('the base of a %s replica names the standby’s region, because both names may be equal', (engine, expected) => {
  expect(print({ database: { kind: 'rds-replica' }, data: { engine, by: 'detach' } })).toMatch(expected);
});

test.each(['aurora-global', 'rds-replica'] as const)('each restore of %s names the parameter group', (kind) => {
  const setup = { database: { kind }, data: { by: 'detach' } } as const;
  for (const command of print(setup).match(/rds restore-.*/g) ?? expect.unreachable())
    expect(command).toContain('-parameter-group-name');
});

test.each<[string, PromoteSetup]>([
  ['both copies', {}],
  ['the only copy', { data: { engine: 'docdb' } }],
])('the step that deletes %s puts the recovery first', (_, setup) => {
  const deleting = listLostRowsInstructions(buildPromote(setup)).filter(({ commands }) =>
    commands.some((command) => command.includes('rds delete-')),
  );
  expect(deleting.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^Recover the .* Delete .* only afterwards/),
  ]);
});

test('a switchover produces no instructions for finding lost rows', () => {
  expect(print({ data: { by: 'switchover' } })).toBe('');
});

test('the report includes the lost-row commands without changing its content hash', () => {
  const build = (setup: PromoteSetup) =>
    buildReport(
      buildPromote(setup),
      { events: [], votes: [], headMac: 'MAC' },
      TEAM_CONFIG,
      { findings: [], pastRuns: [] },
      String,
    );
  expect(renderReportMarkdown(build({}))).toMatch(
    /## Find the lost rows.*```sh\n\( set -e\n.*\nnpx --no-install muster lost-rows /s,
  );
  expect(renderReportHtml(build({}))).toMatch(/<pre>\( set -e\n.*&gt;\/dev\/null/s);
  expect(build({}).contentHash).toBe(build({ data: { by: 'switchover' } }).contentHash);
});

test.each([
  ['aurora-global', 'failover'],
  ['aurora-global', 'detach'],
  ['rds-replica', 'detach'],
] as const)('lost-row commands for %s after a %s delete only the copies', (kind, by) => {
  const database = { kind, home: 'h'.repeat(63), standby: 's'.repeat(63) };
  const operation = { ...buildPromote({ database, data: { by } }), application: `${'a'.repeat(27)}-long-name` };
  const script = listLostRowsInstructions(operation)
    .flatMap(({ commands }) => commands)
    .join('\n');
  const deletedNames = [...script.matchAll(/rds delete-\S+ --region \S+ \S+ (\S+)/g)].map(([, name]) => name);
  const prefix = `lost-rows-${'a'.repeat(27)}-20261120231800123`;
  expect([...new Set(deletedNames)]).toEqual([`${prefix}-base`, `${prefix}-old`]);
});

const toApiName = (words: string): string =>
  words.replace(/(?:^|-)(db\b|\w)/g, (_, letters: string) => letters.toUpperCase());

/** Returns the parameters of the printed calls that DocumentDB's API lacks. */
const listForeignOptions = (text: string): readonly string[] =>
  [...text.matchAll(/aws rds (?!wait)([\w-]+)((?:(?!aws rds).)*)/g)].flatMap(([, command = '', rest = '']) => {
    const options = [...rest.matchAll(/--(?:no-)?(?!region|query|output)([\w-]+)/g)];
    return listForeignParameters(
      toApiName(command),
      options.map(([, name = '']) => toApiName(name)),
    );
  });

test.each([
  ['failover', /DocumentDB only attempts.*'rds:docdb-unplanned-global-failover-'.*restore-db-cluster-from-snapshot/s],
  ['detach', /restore-db-cluster-to-point-in-time.*restore-db-cluster-from-snapshot/s],
] as const)('after a %s of DocumentDB, the report restores the old writer with options of that API', (by, restore) => {
  const text = print({ data: { engine: 'docdb', by } });
  expect(text).toMatch(restore);
  expect(text).toContain('documents that changed after 2026-11-20 23:13');
  expect(text).not.toMatch(/aurora|sql|\brows?\b|select|base/i);
  expect(listForeignOptions(text)).toEqual([]);
  expect(new Set(listForeignOptions(print({ data: { by } })))).toEqual(
    new Set(['DBClusterParameterGroupName', 'PubliclyAccessible', 'SkipFinalSnapshot']),
  );
});
