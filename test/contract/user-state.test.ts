import { expect, test } from 'vitest';
import { listSources, stripComments } from './sources.ts';

const DECIDING_FOLDERS = /^(core|lambdas)\/(runner|reconciler|steps)\//;
const DECIDING_FILES = [
  'core/approvals/gate.ts',
  'core/base/step-rules.ts',
  'core/events/notes.ts',
  'core/operation/after-abort.ts',
  'core/operation/entrances.ts',
  'core/operation/folds/abort.ts',
  'core/operation/folds/no-return.ts',
  'core/operation/folds/recorded-acts.ts',
  'core/operation/home-recovery.ts',
  'core/operation/stall.ts',
  'core/operation/stopped-call.ts',
  'core/operation/waiting.ts',
];
const RAW_READ = /\b(canWrite|isDoubted|isOutage|hasPassedChecks|mayUsersFail)\b/g;

/** Code that asks something else than whether users are served, with the names that it may use. */
const EXCEPTIONS: Record<string, readonly string[]> = {
  // These two produce the observation that is classified: one samples and records it, and the other corrects it.
  'lambdas/reconciler/record-placement.ts': ['canWrite', 'isDoubted', 'isOutage'],
  'core/steps/diagnosis/doubts.ts': ['canWrite'],
  // The report's timeline decides nothing.
  'core/steps/diagnosis/readings.ts': ['canWrite'],
  // The bound of a loss counts every write that may have reached home, however doubtful.
  'core/steps/fence/writes-stopped.ts': ['canWrite'],
  // A flap is a matter of the health check alone.
  'core/steps/preflight/gate-assessment.ts': ['hasPassedChecks'],
};

test('the runner, the reconciler and the steps ask classifyUsers whether users are served', () => {
  const rawReads = listSources()
    .filter(({ path }) => DECIDING_FOLDERS.test(path) || DECIDING_FILES.includes(path))
    .map(({ path, text }) => [path, [...new Set(stripComments(text).match(RAW_READ))].toSorted()] as const)
    .filter(([, names]) => names.length > 0);

  expect(Object.fromEntries(rawReads), 'use core/plan/placement/user-state.ts').toEqual(EXCEPTIONS);
});

test('each deciding file exists', () => {
  expect(listSources().map(({ path }) => path)).toEqual(expect.arrayContaining(DECIDING_FILES));
});
