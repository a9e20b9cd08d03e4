import { describe, expect, test } from 'vitest';
import {
  FLAG_ENDPOINT_FUNCTION,
  type FunctionSpec,
  MAIN_FUNCTIONS,
  WEBHOOK_FUNCTION,
} from '../../../core/flows/functions.ts';
import { ALL_STEPS } from '../step-ids.ts';

/**
 * Written out, not derived: how late a call may still start, how many may run at once and who is told of what was given
 * up. The other tests compare what is built and deployed with the table; this one says what the table must be.
 */
type Limits = Pick<FunctionSpec, 'timeout_s' | 'maxRetries' | 'maxEventAge_s'> & Partial<FunctionSpec>;
const OURS: Readonly<Record<string, Limits>> = {
  slack: { timeout_s: 10, maxRetries: 0, maxEventAge_s: 60, reservedConcurrency: 60 },
  api: { timeout_s: 65, maxRetries: 0, maxEventAge_s: 60 },
  command: { timeout_s: 60, maxRetries: 0, maxEventAge_s: 60, onFailureFunction: 'undelivered' },
  approve: { timeout_s: 60, maxRetries: 1, maxEventAge_s: 180, onFailureFunction: 'undelivered' },
  undelivered: { timeout_s: 30, maxRetries: 2, maxEventAge_s: 3600 },
  reconciler: { timeout_s: 60, maxRetries: 0, maxEventAge_s: 180, reservedConcurrency: 1, schedule: 'rate(1 minute)' },
  released: {
    timeout_s: 60,
    maxRetries: 2,
    maxEventAge_s: 3600,
    onExecutionStatuses: ['FAILED', 'TIMED_OUT', 'ABORTED'],
  },
  notify: { timeout_s: 120, maxRetries: 0, maxEventAge_s: 60, reservedConcurrency: 1 },
  archive: { timeout_s: 900, maxRetries: 2, maxEventAge_s: 3600, schedule: 'cron(47 9 * * ? *)' },
  'self-test': { timeout_s: 900, maxRetries: 0, maxEventAge_s: 3600, schedule: 'cron(17 9 * * ? *)' },
  watch: {
    timeout_s: 60,
    maxRetries: 0,
    maxEventAge_s: 180,
    reservedConcurrency: 1,
    schedule: 'rate(1 minute)',
    environment: { MUSTER_MAX_CPU_MS: '60000' },
  },
  readiness: {
    timeout_s: 900,
    maxRetries: 0,
    maxEventAge_s: 1200,
    reservedConcurrency: 1,
    schedule: 'cron(52 * * * ? *)',
  },
  reminders: { timeout_s: 60, maxRetries: 0, maxEventAge_s: 60, schedule: 'rate(1 hour)' },
  'deploy-guard': { timeout_s: 60, maxRetries: 0, maxEventAge_s: 60 },
  crashed: { timeout_s: 30, maxRetries: 0, maxEventAge_s: 60 },
};

/** All of a row but its bundle and its memory, which nothing hangs on but speed. */
const limitsOf = ({ name: _name, bundle: _bundle, memory_mb: _memory, environment, ...limits }: FunctionSpec) => ({
  ...limits,
  environment,
});

describe('the table of functions', () => {
  test('defines the expected Lambda functions, including one for each step', () => {
    const names = [...Object.keys(OURS), ...ALL_STEPS.map((id) => `step-${id}`)];
    expect(MAIN_FUNCTIONS.map(({ name }) => name).sort()).toEqual(names.sort());
  });

  test.each(Object.entries(OURS))(
    'the function %s has the expected limits and no extra environment variables',
    (name, limits) => {
      const [spec, ...more] = MAIN_FUNCTIONS.filter((one) => one.name === name);
      expect(more).toEqual([]);
      expect(spec && limitsOf(spec)).toEqual({ environment: {}, ...limits });
    },
  );

  test.each(ALL_STEPS)('the function for the step %s has a 110 s timeout and no Lambda retries', (id) => {
    const spec = MAIN_FUNCTIONS.find(({ name }) => name === `step-${id}`);
    const environment = { MUSTER_STEP: id };
    expect(spec && limitsOf(spec)).toEqual({ timeout_s: 110, maxRetries: 0, maxEventAge_s: 60, environment });
    expect(spec?.bundle).toBe('step');
  });

  test('the S3 flag endpoint is a separate function with a 3 s timeout and a concurrency of 5', () => {
    expect(MAIN_FUNCTIONS).not.toContain(FLAG_ENDPOINT_FUNCTION);
    expect(limitsOf(FLAG_ENDPOINT_FUNCTION)).toEqual({
      timeout_s: 3,
      maxRetries: 0,
      maxEventAge_s: 60,
      reservedConcurrency: 5,
      environment: {},
    });
  });

  test('the webhook is a separate function with a concurrency of 2', () => {
    expect(MAIN_FUNCTIONS).not.toContain(WEBHOOK_FUNCTION);
    expect(limitsOf(WEBHOOK_FUNCTION)).toEqual({
      timeout_s: 10,
      maxRetries: 0,
      maxEventAge_s: 60,
      reservedConcurrency: 2,
      environment: {},
    });
  });
});
