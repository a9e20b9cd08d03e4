import { afterEach, expect, test, vi } from 'vitest';
import { withLease } from '../../../lambdas/base/lease.ts';
import { sleep } from '../../../lambdas/base/wait-budget.ts';
import { fakeAws, SILENT, timeoutError } from '../aws.ts';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('while DynamoDB hangs, the check without the lease ends before the next run, and nothing else runs', async () => {
  vi.stubEnv('MUSTER_LEASE_TABLE', 'muster-leases');
  vi.stubEnv('AWS_REGION', 'us-west-2');
  vi.useFakeTimers({ now: 0 });
  fakeAws({ PutItem: () => sleep(40_000).then(() => timeoutError()) });
  const run = vi.fn();
  const handler = withLease(run, { whenBusy: 'fail', watchLeaseCall: () => sleep(45_000) });
  const end = handler({}, { functionName: 'muster-watch', getRemainingTimeInMillis: () => 120_000 }).catch(
    (error: unknown) => ({ error, at_ms: Date.now() }),
  );
  await vi.advanceTimersByTimeAsync(120_000);
  expect(await end).toMatchObject({ error: SILENT, at_ms: 45_000 });
  expect(run).not.toHaveBeenCalled();
});
