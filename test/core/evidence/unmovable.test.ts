import { expect, test } from 'vitest';
import type { ReadinessFinding } from '../../../core/events/readiness.ts';
import { listUnmovableFindings } from '../../../core/evidence/unmovable.ts';

test.each([
  ['not-movable', ['record-sets']],
  ['not-movable regional-names', ['regional-names']],
  ['private-zone', ['outside-sets']],
  ['not-inverted 1234', ['outside-sets']],
  ['not-calculated 1234', ['outside-sets']],
  ['dead-address', []],
])('the failure `%s` keeps users in place for the causes %j, but only in the main entrance', (id, causes) => {
  const main: ReadinessFinding = { id, verdict: 'fail', checks: ['record-sets'], what: '', fix: '', since: '' };
  const further = { ...main, id: `${id} for api.example.com`, entrance: 'api.example.com' };
  expect(listUnmovableFindings([further, main, { ...main, verdict: 'warn' }]).map(({ cause }) => cause)).toEqual(
    causes,
  );
});
