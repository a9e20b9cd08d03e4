import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known } from '../../../core/base/observed.ts';
import { EMPTY_READINESS } from '../../../core/events/readiness.ts';
import { addVisitNote } from '../../../core/jobs/standby-visit.ts';
import { NO_FINDINGS } from '../../../core/plan/assessment/watch-findings.ts';
import { toStatusBoardFacts } from '../../../core/status/board-facts.ts';
import { toJobsField } from '../../../core/status/jobs.ts';
import type { ListRecords } from '../../../core/status/ledger-records.ts';
import { SHOP_WITH_QUEUE } from '../jobs.ts';
import { buildPlacement, STANDBY } from '../placements.ts';
import { observeShop } from '../status-world.ts';

const observed = observeShop({ scene: { verdict: 'healthy' } });
const { now } = observed.observation;
const visitJobs = addVisitNote(
  { since: now, queues: {} },
  {
    kind: 'jobs',
    queue: 'orders',
    region: STANDBY,
    state: 'blocked',
    sent: 0,
    waiting: 3,
    cause: 'the key is off',
    mayLackJobs: false,
    isNews: true,
    words: '3 jobs could not follow.',
    at: now,
  },
);
const RECORDS: ListRecords = {
  readiness: EMPTY_READINESS,
  findings: NO_FINDINGS,
  watched: { placement: buildPlacement(), lostSince: {}, standbyVisit: { since: now, lastSeenAt: now } },
  visitJobs,
};

test.each<[string, ApplicationConfig, boolean]>([
  ['a listed queue', SHOP_WITH_QUEUE, true],
  ['no queue that people have removed since', { ...SHOP_WITH_QUEUE, queues: [{ home: 'a', standby: 'b' }] }, false],
])('after DNS alone, the list and the status show the block of %s', (_, app, isShown) => {
  const observation = { ...observed.observation, verdictRecords: known(RECORDS) };
  const { faults } = toStatusBoardFacts({ ...observed, app, observation });

  expect(faults.join().includes(`Jobs in ${STANDBY} cannot follow home`)).toBe(isShown);
  expect((toJobsField([], app, RECORDS, now).jobs ?? '').includes('could not follow')).toBe(isShown);
});
