import { afterEach, expect, test, vi } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { formatCrossedId } from '../../../core/plan/standby-jobs.ts';
import { withCurrentJobEvidence } from '../../../lambdas/jobs/evidence.ts';
import { getShop } from '../../core/fixture.ts';
import { answerInTurn, clientError, fakeAws, timeoutError } from '../aws.ts';

afterEach(() => vi.restoreAllMocks());

const CONSUMER: ApplicationConfig = {
  ...getShop(),
  data: [{ kind: 'dynamodb-table', name: 'carts' }],
  workers: [{ kind: 'event-source-mapping', name: 'mailer', home: { uuid: 'a' }, standby: { uuid: 'b' } }],
};
const reading = (table: string) => ({
  EventSourceArn: `arn:aws:dynamodb:us-west-2:111122223333:table/${table}/stream/1`,
});

test.each([
  ['Lambda shows the table, and readiness has not run', reading('carts'), [], true],
  ['Lambda shows another table since readiness ran', reading('carts-local'), ['mailer'], false],
  ['Lambda is silent, and readiness saw the table', timeoutError(), ['other', 'mailer'], true],
  ['the read is denied, and readiness saw the table', clientError('AccessDeniedException'), ['mailer'], true],
  ['Lambda is silent, and readiness saw only a former worker', timeoutError(), ['other'], false],
])('the fresher source decides on a replay: %s', async (_, answer, replayingWorkers, isWarned) => {
  fakeAws({ GetEventSourceMapping: answerInTurn(answer) });
  expect(await withCurrentJobEvidence(CONSUMER, Promise.resolve({ replayingWorkers }))).toEqual(
    isWarned ? { replayWarning: expect.stringContaining('after a move, mailer may') } : {},
  );
});

test.each<[string, Partial<ApplicationConfig>]>([
  ['declares it safe', { readiness: { leaveOut: [{ check: 'stream-workers', why: 'it is safe' }] } }],
  ['takes it out of workers', { workers: [] }],
])('a file that %s ends readiness’s finding at once, without a call', async (_, keys) => {
  const GetEventSourceMapping = vi.fn(() => reading('carts'));
  fakeAws({ GetEventSourceMapping });
  const found = Promise.resolve({ replayingWorkers: ['mailer'] });
  expect(await withCurrentJobEvidence({ ...CONSUMER, ...keys }, found)).toEqual({});
  expect(GetEventSourceMapping).not.toHaveBeenCalled();
});

test.each<[Partial<ApplicationConfig>, readonly string[] | undefined]>([
  [{}, ['jobs', 'mails']],
  [{ queues: [{ home: 'jobs', standby: 'jobs-b' }] }, ['mails']],
  [{ readiness: { leaveOut: [{ check: 'pending-jobs', why: 'they may expire' }] } }, undefined],
])('with %j, the plan names the queues %j', async (keys, expected) => {
  const found = Promise.resolve({ unlistedQueues: ['jobs', 'mails'] });
  expect((await withCurrentJobEvidence({ ...getShop(), ...keys }, found)).unlistedQueues).toEqual(expected);
});

const LISTED: ApplicationConfig = { ...getShop(), queues: [{ home: 'mail', standby: 'mail-b' }] };
const accepting = (name: string) => ({ readiness: { leaveOut: [], accept: [{ name, why: 'they may run' }] } });
const LEFT_OUT: Partial<ApplicationConfig> = { readiness: { leaveOut: [{ check: 'stream-workers', why: 'safe' }] } };

test.each<[Partial<ApplicationConfig>, string | undefined]>([
  [{}, 'mail'],
  [accepting('mai'), 'mail'],
  [accepting('mail'), 'orders'],
  [LEFT_OUT, undefined],
])('with %j, the shared sender of %s refuses, before readiness has run again', async (keys, expected) => {
  const unsafeFindings = ['mail', 'orders'].map((what) => ({
    id: `unsafe-move twin-queues ${what}`,
    checks: ['stream-workers'],
    what,
    fix: 'correct it',
  }));
  const evidence = await withCurrentJobEvidence({ ...LISTED, ...keys }, Promise.resolve({ unsafeFindings }));
  expect(evidence).toEqual(expected ? { unsafeMove: { what: expected, fix: expect.stringContaining('hourly') } } : {});
});

test.each<[string, Partial<ApplicationConfig>, boolean]>([
  ['is still in the file', {}, true],
  ['has its waiting jobs accepted', accepting('mail'), true],
  ['has been corrected', { queues: [{ home: 'mail', standby: 'mail-b2' }] }, false],
])('the plan’s verdict on a crossed entry that %s', async (_, keys, isUnsafe) => {
  const id = formatCrossedId({ home: 'mail', standby: 'mail-b' });
  const unsafeFindings = [{ id, checks: ['pending-jobs'], what: 'it is crossed', fix: 'correct it' }];
  const evidence = await withCurrentJobEvidence({ ...LISTED, ...keys }, Promise.resolve({ unsafeFindings }));
  expect('unsafeMove' in evidence).toBe(isUnsafe);
});
