import { describe, expect, test } from 'vitest';
import type { CheckOutcome } from '../../../core/checks/check.ts';
import { EMPTY_READINESS, type Readiness, type ReadinessSnapshot } from '../../../core/events/readiness.ts';
import { findReadinessChanges, markChangesNotified } from '../../../core/readiness/changes.ts';
import { applyCheckResults, type CheckRunResults, isSameReadiness } from '../../../core/readiness/ready.ts';

const at = (hours: number): string => new Date(Date.UTC(2026, 10, 20) + hours * 3600_000).toISOString();
const fault: CheckOutcome = { verdict: 'fail', id: 'Disabled k', what: 'the key is Disabled', fix: 'enable it' };
const blind: CheckOutcome = { verdict: 'unknown', id: 'silent kms', what: 'kms does not answer', fix: 'wait' };
const warning: CheckOutcome = { verdict: 'warn', id: 'under-way web', what: 'web is being deployed', fix: 'wait' };
const PASS: CheckOutcome = { verdict: 'pass' };

/** Plays looks at one check, an hour apart, as the function does; what was told after each, in short. */
function play(
  judged: readonly CheckOutcome[],
  posted: (hour: number) => boolean = () => true,
  check: 'kms-keys' | 'deployments' | 'images' | 'service-settings' = 'kms-keys',
) {
  const written: ReadinessSnapshot[] = [];
  let state: Readiness = EMPTY_READINESS;
  const told = judged.map((one, hour) => {
    const look: CheckRunResults = new Map([[check, [one]]]);
    const next = applyCheckResults(state, look, at(hour), at(hour - 1));
    const news = findReadinessChanges(next, written, at(hour));
    const kept = posted(hour) ? markChangesNotified(next, news) : next;
    if (!isSameReadiness(state, kept)) written.push({ at: at(hour), state: kept });
    state = written.at(-1)?.state ?? EMPTY_READINESS;
    return posted(hour) ? [...news.added.map(({ verdict }) => verdict), ...news.resolved.map(() => 'gone')].join() : '';
  });
  return { told, state, writes: written.length };
}

describe('readiness notifications', () => {
  test('notifies once when a finding appears and once when it is resolved', () => {
    const { told, writes } = play([PASS, fault, fault, fault, PASS, PASS]);
    expect(told).toEqual(['', 'fail', '', '', 'gone', '']);
    expect(writes).toBe(3);
  });

  test('stores a reworded fix, but does not notify again', () => {
    const reworded = { ...fault, what: 'KMS key k is disabled', fix: 'aws kms enable-key' };
    expect(play([fault, reworded, fault, PASS])).toMatchObject({ told: ['fail', '', '', 'gone'], writes: 4 });
  });

  test('does not notify about a finding that appeared and cleared while Slack was down', () => {
    expect(play([PASS, fault, PASS, PASS], (hour) => hour !== 1).told).toEqual(['', '', '', '']);
    expect(play([PASS, fault, fault, PASS], (hour) => hour !== 1).told).toEqual(['', '', 'fail', 'gone']);
  });

  test('stops notifying about a flapping finding until it is stable', () => {
    const flapping = Array.from({ length: 30 }, (_, hour) => (hour % 2 === 0 ? PASS : fault));
    const { told } = play([...flapping, ...Array.from({ length: 10 }, () => fault)]);
    expect(told.slice(0, 6)).toEqual(['', 'fail', 'gone', 'fail', '', '']);
    expect(told.slice(4, 30).join('')).toBe('');
    // It ended as it was last reported.
    expect(told.slice(30).join('')).toBe('');
    const { told: other } = play([...flapping, ...Array.from({ length: 10 }, () => PASS)]);
    expect(other.slice(30).filter((one) => one !== '')).toEqual(['gone']);
  });

  test('notifies about an `unknown` result only after two consecutive checks', () => {
    expect(play([PASS, blind, PASS, blind, blind, blind]).told).toEqual(['', '', '', '', 'unknown', '']);
  });

  test('does not notify about two `unknown` results within the same minute', () => {
    const look: CheckRunResults = new Map([['kms-keys', [blind]]]);
    const first = applyCheckResults(EMPTY_READINESS, look, at(0), at(-1));
    const second = applyCheckResults(first, look, at(0.01), at(0));
    expect(findReadinessChanges(second, [{ at: at(0), state: first }], at(0.01)).added).toEqual([]);
  });
});

describe.each(['deployments', 'images', 'service-settings'] as const)('a release, as `%s` sees it', (check) => {
  const listPosts = (...outcomes: CheckOutcome[]) => play(outcomes, undefined, check).told;
  const busyDay = [PASS, warning, PASS, warning, PASS, warning, PASS];

  test('is recorded at once, but not posted', () => {
    expect(play([warning], undefined, check).state.findings).toMatchObject([warning]);
    expect(listPosts(...busyDay).join('')).toBe('');
  });

  test('is posted by the next check if it is stuck, also on a busy day', () => {
    expect(listPosts(...busyDay, warning, warning, PASS).slice(-3)).toEqual(['', 'warn', 'gone']);
  });

  test('is posted at once if it fails', () => {
    expect(listPosts(fault)).toEqual(['fail']);
  });
});

test('a warning of another check is posted at once', () => {
  expect(play([warning]).told).toEqual(['warn']);
});

test('a finding keeps its original timestamp while its check returns `unknown`', () => {
  const { state, told } = play([fault, blind, blind]);
  expect(state.findings.map(({ verdict, seen, since }) => [verdict, since, seen])).toEqual([
    ['fail', at(0), at(0)],
    ['unknown', at(1), undefined],
  ]);
  expect(state.passed).toEqual([]);
  expect(told).toEqual(['fail', '', 'unknown']);
});

test('one cause that prevents several checks gives one finding', () => {
  const look: CheckRunResults = new Map([
    ['kms-keys', [blind]],
    ['engine-versions', [blind, blind]],
    ['ttl', [PASS]],
  ]);
  const { findings, passed } = applyCheckResults(EMPTY_READINESS, look, at(0), at(0));
  expect(findings.map(({ checks }) => checks)).toEqual([['kms-keys', 'engine-versions']]);
  expect(passed).toEqual(['ttl']);
});
