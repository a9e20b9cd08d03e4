import { describe, expect, test } from 'vitest';
import type { BuildObserved } from '../../../../core/aws/builds.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import {
  type CodePlanObservation,
  decideCodeRestore,
} from '../../../../lambdas/steps/restore-infrastructure-code/step.ts';
import { getShop, timeAt } from '../../../core/fixture.ts';
import { buildStepContext } from '../fixture.ts';

const built = (more: Partial<BuildObserved> = {}): BuildObserved => ({
  id: 'shop-plan:1',
  startedAt: timeAt(110),
  status: 'SUCCEEDED',
  isComplete: true,
  phase: 'COMPLETED',
  failureText: undefined,
  exitStatus: undefined,
  logLocation: { group: 'g', stream: 's' },
  ...more,
});
const failed = built({ status: 'FAILED', exitStatus: 2, failureText: 'exit status 2' });
const place = { project: 'shop-plan', region: 'us-east-1' };
const seen = (builds: readonly BuildObserved[], log: readonly string[] = []): CodePlanObservation => ({
  ...place,
  builds: known(builds),
  logTail: known(log),
});

const STATE = {
  step: 'restore-infrastructure-code',
  status: 'running',
  region: 'us-east-1',
  startedAt: timeAt(100),
  endedAt: undefined,
  outcome: undefined,
  detail: '',
  data: undefined,
  acts: [],
  lastCancellation: undefined,
  pause: undefined,
  progress: undefined,
  resumedAt: undefined,
  retryCount: 1,
} as const;
/** After a failback, whose plan leads home; `resumedAt`: when people said Retry. */
function decide(list: readonly CodePlanObservation[], resumedAt?: string) {
  const { operation } = buildStepContext('restore-infrastructure-code', 200);
  const { plan } = operation;
  return decideCodeRestore(list, {
    configuredApp: getShop(),
    operation: { ...operation, plan: { ...plan, from: plan.to, to: plan.from } },
    state: { ...STATE, resumedAt },
  });
}

describe('infrastructure plan builds', () => {
  test('starts the Terraform plan build and passes when it finds no changes', () => {
    expect(decide([seen([])])).toMatchObject({ do: 'change', changes: [{ action: { ...place, attempt: 1 } }] });
    expect(decide([seen([built({ isComplete: false, status: 'IN_PROGRESS' })])])).toMatchObject({ do: 'wait' });
    expect(decide([seen([built()], ['No changes. Your infrastructure matches the configuration.'])])).toMatchObject({
      do: 'done',
      outcome: 'done',
    });
  });
  test('pauses with the diff and required variables when the Terraform plan has changes', () => {
    const decision = decide([seen([failed], ['  ~ active_region', '[Container] Phase complete'])]);
    expect(decision).toMatchObject({ do: 'pause' });
    const { why } = decision as { readonly why: string };
    expect(why).toContain('~ active_region');
    expect(why).toContain('active_region: us-west-2 → us-east-1');
    expect(why).not.toContain('[Container]');
  });
  test('pauses when a successful build’s log shows Terraform changes', () => {
    const log = ['Terraform will perform the following actions:', 'Plan: 0 to add, 1 to change, 0 to destroy.'];
    expect(decide([seen([built()], log)])).toMatchObject({
      do: 'pause',
      why: expect.stringContaining('-detailed-exitcode'),
    });
  });
  test('a failed or unreadable Terraform plan build does not pass', () => {
    const broken = built({ status: 'FAILED', exitStatus: 1, failureText: 'exit status 1' });
    expect(decide([seen([broken], ['Error: no credentials'])])).toMatchObject({
      do: 'pause',
      why: expect.stringContaining('no credentials'),
    });
    expect(decide([{ ...place, builds: unknown('TimeoutError'), logTail: undefined }])).toMatchObject({ do: 'wait' });
  });
  test('Retry reruns only the Terraform plans that did not pass', () => {
    const passed = { ...seen([built()]), project: 'other' };
    expect(decide([seen([failed]), passed], timeAt(150))).toMatchObject({
      do: 'change',
      changes: [{ action: { project: 'shop-plan', attempt: 2 } }],
    });
    const second = built({ startedAt: timeAt(160) });
    expect(decide([seen([second, failed]), passed], timeAt(150))).toMatchObject({ do: 'done' });
  });
});

test('asks for manual confirmation when no infrastructure plan is configured', () => {
  expect(decide([])).toMatchObject({
    do: 'pause',
    why: expect.stringContaining('active_region: us-west-2 → us-east-1'),
  });
  expect(decide([], timeAt(150))).toMatchObject({ do: 'done', outcome: 'unconfirmed' });
});
