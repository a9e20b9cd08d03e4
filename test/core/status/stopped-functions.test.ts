import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { known } from '../../../core/base/observed.ts';
import type { Note } from '../../../core/events/notes.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import type { Placement } from '../../../core/plan/placement/placement.ts';
import { type FunctionRecords, withStoppedFunctions } from '../../../core/status/stopped-functions.ts';
import { approvedOperation, getShop, HOME, STANDBY, timeAt } from '../fixture.ts';

const place = { functions: ['list', 'pay'] };
const counts = { min: 2, desired: 2, max: 2 };
const app: ApplicationConfig = {
  ...getShop(),
  services: [{ kind: 'lambda', name: 'api', home: place, standby: place, active: counts, idle: counts }],
};

const STOPPED: Note = { kind: 'functions-read', service: 'api', hasStopped: true, words: '' };
const STARTED: Note = { kind: 'capacity-reached', service: 'api', running: 2 };

/** The move ends at second 50. Its notes are at seconds 0 and 100. */
const buildMove = (...notes: readonly Note[]): Operation =>
  ({
    ...approvedOperation(),
    ended: { at: timeAt(50) },
    notes: notes.map((note, index) => ({ step: 'scale-out', note, at: timeAt(index * 100) })),
  }) as unknown as Operation;

const checkAt = (seconds: number, ...ids: readonly string[]) => ({
  readinessCheckedAt: timeAt(seconds),
  readiness: { findings: ids.map((id) => ({ id, verdict: 'fail' })) },
});

const FINDING = 'stopped api standby';

test.each<[string, boolean | undefined, FunctionRecords, 'all' | 'some']>([
  ['nothing is known to be stopped', undefined, { move: buildMove(), ...checkAt(70) }, 'all'],
  ['the view itself reads one', true, { move: undefined }, 'some'],
  ['the view itself reads that all run', false, { move: buildMove(STOPPED), ...checkAt(70, FINDING) }, 'all'],
  ['the move has read one', undefined, { move: buildMove(STOPPED), ...checkAt(10) }, 'some'],
  ['readiness has found none since the move', undefined, { move: buildMove(STOPPED), ...checkAt(70) }, 'all'],
  ['readiness has found one', undefined, { move: undefined, ...checkAt(70, FINDING) }, 'some'],
  [
    'readiness has found one in the other region',
    undefined,
    { move: undefined, ...checkAt(70, 'stopped api home') },
    'all',
  ],
  [
    'a move away from that region is only requested',
    undefined,
    { move: { ...approvedOperation(), plan: { ...approvedOperation().plan, to: HOME } }, ...checkAt(70, FINDING) },
    'some',
  ],
  ['a move has followed that finding', undefined, { move: buildMove(), ...checkAt(10, FINDING) }, 'all'],
  [
    'the reconciler has started it since',
    undefined,
    { move: buildMove(STOPPED, STARTED), ...checkAt(70, FINDING) },
    'all',
  ],
])('the latest reading of the functions decides: %s', (_, hasStoppedParts, records, expected) => {
  const services = { api: known({ desired: 2, running: 2, hasStoppedParts }) };
  const placement = { regions: { [STANDBY]: { services } } } as unknown as Placement;
  const users = { at: timeAt(200), canWrite: 'all', regions: [STANDBY], routedTo: [STANDBY], writer: null } as const;

  expect(withStoppedFunctions(users, placement, app, records).canWrite).toBe(expected);
});
