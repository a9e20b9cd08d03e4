import { expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { isDatabaseDown, isLastingFailure } from '../../../../core/data/database-state.ts';
import { isTestWriteSafe } from '../../../../core/evidence/test-write.ts';
import { describeRepairs } from '../../../../core/plan/assessment/repairs.ts';
import { findOldWriterUse } from '../../../../core/plan/placement/old-writer.ts';
import { isTargetOutdated, type Placement } from '../../../../core/plan/placement/placement.ts';
import { summarizeUsers } from '../../../../core/plan/placement/users.ts';
import { evaluateAvailability } from '../../../../core/watch/availability.ts';
import { getShop, timeAt } from '../../fixture.ts';
import { buildPlacement, HOME, type PlacementScene, STANDBY, withRegion } from '../../placements.ts';

const at = timeAt(0);
const withStatus = (status: string, scene?: PlacementScene): Placement =>
  withRegion(buildPlacement(scene), HOME, { cluster: { ...known({ status, isDown: isDatabaseDown(status) }), at } });
const withWrite = (placement: Placement, isAccepted: boolean): Placement => ({
  ...placement,
  write: known({ isAccepted, detail: '' }),
});
const withoutName = (scene: PlacementScene, region = HOME): Placement =>
  withRegion(buildPlacement({ dns: [], ...scene }), region, {
    frontDoor: { ...known({ result: 'failing', detail: '', hasNoAddress: true }), at },
  });
const evaluate = (placement: Placement) => evaluateAvailability(placement, getShop(), HOME);

test.each([
  ['incompatible-network', true],
  ['incompatible-parameters', true],
  ['upgrade-failed', true],
  ['upgrade_failed', true],
  ['incompatible-restore', false],
  ['failed', false],
  ['stopped', false],
])('a database that is %s needs repair, and may take writes: %s', (status, mayWrite) => {
  expect(isLastingFailure(status)).toBe(true);
  expect(evaluate(withStatus(status))).toBe('not-served');
  expect(evaluate(withWrite(withStatus(status), false))).toBe('not-served');
  expect(evaluate(withWrite(withStatus(status), true))).toBe(mayWrite ? 'at-risk' : 'not-served');
  const parted = withStatus(status, { writer: STANDBY, hasNoFollower: true, oldRegion: HOME });
  expect(findOldWriterUse(parted, getShop()) !== undefined).toBe(mayWrite);
  expect(isTestWriteSafe(parted, [], STANDBY)).toBe(!mayWrite);
});

test.each<[string, Placement]>([
  ['the public name fails too', withoutName({ users: 'failing' })],
  ['users reach the read-only standby', withoutName({ dns: [STANDBY] })],
  ['a test write fails', withWrite(withoutName({}), false)],
  [
    'a static page answers',
    { ...withoutName({}), users: { ...known({ result: 'ok', detail: '', signature: 'S3' }), at } },
  ],
])('a missing name of home is an outage if %s', (_, placement) => {
  expect([evaluate(placement), describeRepairs(placement, getShop())]).toEqual(['not-served', undefined]);
});

test('the public name speaks for the standby only while that has the writer', () => {
  expect(isTargetOutdated(withoutName({}, STANDBY), STANDBY)).toBe(false);
  expect(describeRepairs(withoutName({ writer: STANDBY }, STANDBY), getShop())).toContain('traffic.standby.target');
});

test('after the writer has moved, users may still be at home under its new name', () => {
  const placement = withoutName({ writer: STANDBY });
  expect(summarizeUsers(placement).canWrite).toBe('unknown');
  expect(summarizeUsers(withWrite(placement, true))).toMatchObject({ canWrite: 'all', regions: [] });
});

test.each([true, false])('a further entrance beside a silent main one may use the old writer: %s', (mayServe) => {
  const parted = buildPlacement({ home: 'lost', writer: STANDBY, hasNoFollower: true, oldRegion: HOME });
  const placement = withRegion(parted, HOME, { answeringEntrance: { record: 'api.example.org', mayServe } });
  expect(findOldWriterUse(placement, getShop()) !== undefined).toBe(mayServe);
});
