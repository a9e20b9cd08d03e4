import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { findKeptLoss } from '../../../../core/steps/report/kept-loss.ts';
import { approvedOperation, HOME, STANDBY, timeAt } from '../../fixture.ts';

const promote = approvedOperation([]);
const database = { method: 'adopt', choice: { kept: 'shop-a', givenUp: 'shop-b' } };
const withStay = (usersStayed: object | undefined) => ({ facts: { lastWriter: { usersStayed } } });
const withOutcomes = (outcomes: Record<string, string>) => ({
  steps: new Map(Object.entries(outcomes).map(([step, outcome]) => [step, { status: 'done', outcome }])),
});
const createKeep = (changes: object = {}): Operation =>
  ({
    ...promote,
    plan: { ...promote.plan, kind: 'failback', from: STANDBY, to: HOME, database },
    users: [{ routedTo: [HOME] }],
    ...withStay({ workers: [] }),
    ...withOutcomes({ fence: 'done' }),
    ...changes,
  }) as unknown as Operation;

test('a keep loses nothing if no user wrote in the standby', () => {
  expect(findKeptLoss(createKeep())).toEqual({ rpo_s: 0, how: `no user wrote to shop-b in ${STANDBY}` });
  expect(findKeptLoss(promote)).toBeUndefined();
});

test.each([
  ['the dispute had another cause', withStay(undefined)],
  ['its plan named a risk', withStay({ workers: [], writeRisk: 'switch' })],
  ['a worker ran in the standby', withStay({ workers: ['mail'] })],
  ['users reached the standby later', { users: [{ routedTo: [STANDBY] }] }],
  ['the standby was not stopped', withOutcomes({ fence: 'skipped' })],
  ['a switch led to the standby', withOutcomes({ fence: 'done', 'set-switches': 'done' })],
  ['Muster stood still', { activity: { settledAt: timeAt(1) } }],
  ['it keeps the standby', { plan: { ...promote.plan, database } }],
])('the loss of a keep is unknown if %s', (_, changes) => {
  expect(findKeptLoss(createKeep(changes))).toEqual({ rpo_s: null, how: expect.stringContaining('only shop-b') });
});
