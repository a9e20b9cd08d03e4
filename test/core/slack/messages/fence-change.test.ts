import { expect, test } from 'vitest';
import type { LedgerEvent } from '../../../../core/events/events.ts';
import { formatFenceChange } from '../../../../core/slack/messages/fence-change.ts';
import { HOME, timeAt } from '../../fixture.ts';

type FenceEvent = Extract<LedgerEvent, { type: 'fence-observed' }>;

/** Returns the last line about a fence that is confirmed and unknown in turn, at these seconds. */
function formatLastChange(times_s: readonly number[]): string | undefined {
  const events = times_s.map((time_s, index) => {
    const data = { fence: index % 2 === 0 ? 'fenced' : 'unknown', detail: 'throttled', atWork: [] };
    return { type: 'fence-observed', seq: index + 1, at: timeAt(time_s), data } as unknown as FenceEvent;
  });
  return formatFenceChange(events.at(-1) ?? expect.unreachable(), HOME, events);
}

test('a fence that becomes unknown again is reported only after 30 minutes', () => {
  expect(formatLastChange([0, 60])).toContain('NOT fenced (unknown)');
  expect(formatLastChange([0, 60, 120, 1_799])).toBeUndefined();
  expect(formatLastChange([0, 60, 120, 1_800])).toContain('NOT fenced (unknown)');
});
