import { describe, expect, test } from 'vitest';
import { checkCommandLineQuorum } from '../../../cli/doctor/approval-rules.ts';
import type { DoctorFinding } from '../../../cli/doctor/finding.ts';
import { createDoctorReport } from '../../../cli/doctor/report.ts';
import { formatDoctorReport } from '../../../cli/doctor/report-text.ts';
import { findSecretProblem } from '../../../cli/doctor/secret.ts';
import { evaluateSelfTests } from '../../../cli/doctor/self-test.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { buildTestConfig } from '../../core/fixture.ts';

describe('findSecretProblem', () => {
  test.each<readonly ['signing' | 'botToken', string, RegExp]>([
    ['signing', '{"signing_secret": "x"}', /not one bare word/],
    ['signing', '', /not one bare word/],
    ['signing', 'a'.repeat(40), /still the placeholder/],
    ['signing', 'short', /not a signing secret/],
    ['signing', 'xoxb-0123456789', /not a signing secret/],
    ['botToken', '"xoxb-0123456789"', /not one bare word/],
    ['botToken', 'xoxe.xoxb-1-0123456789', /is a rotating token/],
    ['botToken', 'xoxe-1-0123456789', /is a rotating token/],
    ['botToken', 'xoxp-0123456789', /not a bot token/],
    ['botToken', 'a'.repeat(32), /not a bot token/],
  ])('doctor rejects the %s secret if it is %s', (secret, text, what) => {
    expect(findSecretProblem(secret, text, 'do')?.what).toMatch(what);
  });

  test('doctor accepts a secret with a trailing line break', () => {
    expect(findSecretProblem('signing', `${'a'.repeat(32)}\n`, 'do')).toBeUndefined();
    expect(findSecretProblem('botToken', 'xoxb-0123456789\n', 'do')).toBeUndefined();
  });
});

describe('evaluateSelfTests', () => {
  const NOW_MS = Date.parse('2026-11-21T12:00:00Z');
  const tested = (hours: number, outcome: 'succeeded' | 'failed'): Operation => {
    const at = new Date(NOW_MS - hours * 3_600_000).toISOString();
    return { ended: { outcome, why: 'no message in Slack', at, report: undefined } } as Operation;
  };
  const running = { ended: undefined } as Operation;

  test.each<readonly [string, readonly Operation[], DoctorFinding['status'], RegExp]>([
    ['none yet', [], 'warn', /no self-test has run/],
    ['only one that runs', [running], 'warn', /no self-test has run/],
    ['passed', [running, tested(20, 'succeeded')], 'ok', /passed/],
    ['failed', [tested(2, 'failed'), tested(26, 'succeeded')], 'bad', /failed: no message in Slack/],
    ['silent', [tested(30, 'succeeded')], 'unknown', /passed for 30 hours/],
  ])('doctor rates the recent self-tests: %s', (_, recent, status, what) => {
    expect(evaluateSelfTests(recent, NOW_MS, 'do')).toMatchObject({ status, what: expect.stringMatching(what) });
  });
});

test('doctor does not capitalise a next step that begins with a command', () => {
  const finding: DoctorFinding = {
    area: 'Slack',
    status: 'bad',
    what: 'the app changed.',
    means: 'a promote would fail',
    todo: 'npx cdk deploy Muster',
  };
  const text = formatDoctorReport(createDoctorReport([finding], ''), { isVerbose: true });
  expect(text.split('\n').at(-1)).toBe('NOT READY. Next: the app changed. What to do: npx cdk deploy Muster');
});

test('doctor warns that approvers without an AWS identity cannot approve while Slack is down', () => {
  expect(checkCommandLineQuorum(buildTestConfig())).toEqual([]);
  const { bo, ...others } = buildTestConfig().people;
  if (bo === undefined) throw new Error('the example has bo');
  const { aws: _, ...unknown } = bo;
  expect(checkCommandLineQuorum({ ...buildTestConfig(), people: { ...others, bo: unknown } })).toMatchObject([
    { status: 'warn', what: '1 of 3 approvers can approve without Slack, and a promote needs 2' },
  ]);
});
