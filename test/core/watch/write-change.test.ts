import { expect, test } from 'vitest';
import type { LedgerEvent } from '../../../core/events/events.ts';
import type { RecordedPlacement } from '../../../core/evidence/placement-history.ts';
import { MAX_WATCH_SAMPLES } from '../../../core/watch/debounce.ts';
import { decideChange, getWatchFacts } from '../../../core/watch/decide.ts';
import { findLastingWriteFailure, findWriteChange } from '../../../core/watch/write-change.ts';
import { getShop, timeAt } from '../fixture.ts';
import { buildPlacement, HOME, type PlacementScene } from '../placements.ts';

const WARNING = { writeWarning: 'HTTP 500' };

const buildAlert = (change: object = {}): readonly LedgerEvent[] =>
  [
    {
      type: 'service-changed',
      at: timeAt(0),
      data: { service: 'at-risk', was: 'served', since: timeAt(0), users: { canWrite: 'all', ...WARNING }, ...change },
    },
    { type: 'watch-told', at: timeAt(0) },
  ] as LedgerEvent[];

const buildSample = (scene: PlacementScene = {}, warning: object = WARNING): RecordedPlacement => ({
  placement: { ...buildPlacement({ seconds: 180, ...scene }), ...warning },
  lostSince: {},
});

const OTHER_ALERT = buildAlert({ users: { canWrite: 'all' } });
const OTHER_RISK = buildSample({ home: 'failing', users: 'ok' }, {});

test('test writes that have failed for three minutes become urgent, unless the application is muted', () => {
  const sample = buildSample();
  const facts = getWatchFacts(getShop(), buildAlert(), sample.placement, {
    intendedRegion: HOME,
    isMoveAffectingUsers: false,
  });
  const mute = { by: 'ana', at: timeAt(0), until: timeAt(900), reason: 'a migration' };

  const [unmuted, muted] = [undefined, mute].map((mute) =>
    decideChange(facts, { changeInRun: undefined, recordedFailures: [], maintenance: { hasLostRegion: false, mute } }, [
      sample,
    ]),
  );
  expect(unmuted).toMatchObject({ isLasting: true, since: timeAt(0), users: WARNING });
  expect(muted).not.toHaveProperty('isLasting');
});

test.each([
  ['before three minutes', buildAlert(), buildSample({ seconds: 179 })],
  ['a second time', buildAlert({ isLasting: true }), buildSample()],
  ['by the age of an alert about another part', OTHER_ALERT, buildSample()],
  ['once they pass, although another risk remains', buildAlert(), OTHER_RISK],
  ['in place of an outage', buildAlert(), buildSample({ home: 'lost' })],
])('test writes do not become urgent %s', (_, history, sample) => {
  expect(findLastingWriteFailure(history, [sample], getShop(), HOME)).toBeUndefined();
});

test('an alert about another part names failing writes only if all samples of a run agree', () => {
  const failing = Array.from({ length: MAX_WATCH_SAMPLES - 1 }, () => buildSample());
  const decide = (...last: readonly RecordedPlacement[]) =>
    findWriteChange(OTHER_ALERT, [...failing, ...last], getShop(), HOME);

  expect(decide()).toBe('again');
  expect(decide(OTHER_RISK)).toBeUndefined();
  expect(decide(buildSample())).toMatchObject({ users: WARNING });
});
