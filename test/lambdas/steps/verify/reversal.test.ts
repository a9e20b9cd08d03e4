import { expect, test } from 'vitest';
import type { Operation } from '../../../../core/operation/operation.ts';
import { EMPTY_GOAL_OBSERVATION as goal } from '../../../../lambdas/steps/goal-state.ts';
import { findReversal } from '../../../../lambdas/steps/verify/reversal.ts';

const buildMove = (outcome: string): Operation =>
  ({
    plan: { from: 'eu-west-1', to: 'eu-central-1', traffic: { record: 'shop.example.com' } },
    request: { readiness: { controllers: [{ tool: 'external-dns', part: 'record', name: 'shop.example.com' }] } },
    steps: new Map([['switch-traffic', { status: 'done', outcome }]]),
    notes: [{ note: { kind: 'record-change-accepted' } }],
  }) as unknown as Operation;

test('verify names the tool that manages a reverted DNS record', () => {
  expect(findReversal({ goal, isRoutedBack: true }, buildMove('done'))).toMatch(
    /eu-west-1 again.*set back.*external-dns/,
  );
  expect(findReversal({ goal, isRoutedBack: true }, buildMove('skipped'))).toBeUndefined();
  expect(findReversal({ goal }, buildMove('done'))).toBeUndefined();
});

test('verify does not blame a reverted listener on the tool that manages the record', () => {
  expect(findReversal({ goal: { ...goal, undonePart: 'listener' } }, buildMove('done'))).toMatch(
    /^a listener was set back. If a tool/,
  );
});
