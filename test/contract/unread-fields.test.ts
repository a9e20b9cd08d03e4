import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isInSource, listSdkCalls } from './sdk-fields.ts';

const CALLS = listSdkCalls();
const READS = CALLS.filter(({ name }) => /^(Describe|Get|List|BatchGet|Head|Simulate)/.test(name));
const SIGN_OF_TROUBLE = /(status(es|infos)?|state|health|errors?|failures?|mode)$|^(pending|ActionsEnabled)/i;

/** Returns `rds SecretStatus` for each field of a line that has a reason. */
const listExplainedFields = (): readonly string[] =>
  readFileSync(new URL('unread-fields.md', import.meta.url), 'utf8')
    .split('\n## ')
    .flatMap((section) =>
      [...section.matchAll(/^- (.+?): \S/gm)]
        .flatMap(([, names = '']) => names.match(/\w+/g) ?? [])
        .map((field) => `${section.split('\n')[0]} ${field}`),
    );

test('the SDK declares a response type for each read call', () => {
  expect(READS.length).toBeGreaterThan(80);
  expect(READS.filter(({ answerFields }) => answerFields.length === 0)).toEqual([]);
});

// A field counts as read if any source names it. So this cannot tell which answer's `Status` is read.
test('every status, health or error field of AWS responses is read or listed in unread-fields.md', () => {
  const unread = READS.flatMap(({ service, answerFields }) =>
    answerFields
      .filter(({ name }) => SIGN_OF_TROUBLE.test(name) && !isInSource(name))
      .map(({ name }) => `${service} ${name}`),
  );
  expect([...new Set(unread)].toSorted()).toEqual(listExplainedFields().toSorted());
});

test('the code uses no parameter that AWS marks as unsupported, apart from known exceptions', () => {
  const named = CALLS.filter((call) => !READS.includes(call)).flatMap((call) =>
    call.parameters
      .filter(
        ({ name, documentation }) => /(isn't|is not) (currently )?supported\./.test(documentation) && isInSource(name),
      )
      .map(({ name }) => `${call.name} ${name}`),
  );
  expect(named).toEqual([
    // For CreateDBCluster. The simulator refuses it for a replica.
    'CreateDBInstanceReadReplica DatabaseInsightsMode',
    // For CreateGlobalCluster.
    'CreateDBInstanceReadReplica SourceDBClusterIdentifier',
  ]);
});
