import { expect, test } from 'vitest';
import { listTakeoverSpans } from '../../../../sandbox/explorer/rules/takeovers.ts';
import { MINUTE_MS } from '../../../../sandbox/explorer/stage.ts';
import type { Truth } from '../../../../sandbox/explorer/truth/truth.ts';

test.each([
  { name: 'covers the outage that follows it', downAt: 2, spans: ['0-30'] },
  { name: 'ends when Muster removes people’s capacity', downAt: 2, removedAt: [4], spans: ['0-4'] },
  { name: 'ends with an outage that begins out of calm', downAt: 10, spans: ['0-10'] },
  { name: 'covers what a later fault makes of it', downAt: 10, faultAt: [9], spans: ['0-9', '9-30'] },
  { name: 'covers the fence of an old database', downAt: 10, committedIn: ['old'], spans: ['0-30'] },
])('the excuse of a change by hand $name', ({ downAt, removedAt = [], faultAt = [], committedIn = ['new'], spans }) => {
  const history = Array.from(
    { length: 30 },
    (_, minute): Partial<Truth> => ({ at_ms: minute * MINUTE_MS, isWell: minute < downAt, writer: 'new', committedIn }),
  ) as Truth[];
  const faults = faultAt.map((minute) => ({ at_ms: minute * MINUTE_MS, text: '', kind: 'trouble' as const }));
  const stage = {
    diary: [{ at_ms: 0, text: '', kind: 'hand' as const }, ...faults],
    capacityRemovedAt_ms: removedAt.map((minute) => minute * MINUTE_MS),
  };
  const found = listTakeoverSpans(stage, history, { from_ms: 0, to_ms: 30 * MINUTE_MS });
  expect(found.map(({ from_ms, to_ms }) => `${from_ms / MINUTE_MS}-${to_ms / MINUTE_MS}`)).toEqual(spans);
});
