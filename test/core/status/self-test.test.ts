import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../core/operation/operation.ts';
import { formatSelfTestLine } from '../../../core/status/self-test/self-test-message.ts';
import { buildSelfTestStatus } from '../../../core/status/self-test.ts';

const NOW = '2026-11-21T12:00:00.000Z';
const hoursAgo = (hours: number): string => new Date(Date.parse(NOW) - hours * 3_600_000).toISOString();
const ended = (hours: number, outcome: 'succeeded' | 'failed', why = ''): Operation =>
  ({ ended: { outcome, why, at: hoursAgo(hours), report: undefined } }) as Operation;
const running = { ended: undefined } as Operation;

describe('the self-test line of /dr status', () => {
  test.each<readonly [string, readonly Operation[], RegExp]>([
    ['none yet', [], /none has run yet/],
    ['the first runs', [running], /first one is running/],
    ['one passed', [ended(3, 'succeeded')], /^\*Self-test:\* passed <!date/],
    ['one passed and another runs', [running, ended(24, 'succeeded')], /\*Self-test:\* passed/],
    ['silent for long', [ended(27, 'succeeded')], /\*NO SELF-TEST since\*.*operate/],
    [
      'failed after a success',
      [ended(1, 'failed', 'no way'), ended(25, 'succeeded')],
      /FAILED.*no way.*last that passed/,
    ],
    ['failed ever since', [ended(1, 'failed', 'no way'), ended(25, 'failed')], /FAILED.*no way.*none of the last few/],
    ['fixed since', [ended(1, 'succeeded'), ended(25, 'failed')], /passed/],
  ])('status summarizes the self-test history: %s', (_, recent, line) => {
    expect(formatSelfTestLine(buildSelfTestStatus(recent, NOW, null))).toMatch(line);
  });
});
