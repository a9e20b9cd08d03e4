import { checkBuckets } from '../steps/check-buckets/definition.ts';
import { checkDatabase } from '../steps/check-database/definition.ts';
import { checkTables } from '../steps/check-tables/definition.ts';
import { cleanUp } from '../steps/clean-up/definition.ts';
import { healthChecks } from '../steps/health-checks/definition.ts';
import { scaleTest } from '../steps/scale-test/definition.ts';
import { smokeTests } from '../steps/smoke-tests/definition.ts';
import { testRecord } from '../steps/test-record/definition.ts';
import { defineOperation } from './definition.ts';
import { listDrillLeftovers } from './drill-leftovers.ts';
import { parallel, step } from './flow.ts';
import { NOT_MOVED } from './wording.ts';

/**
 * The drill, which checks whether the standby could take over now and moves no users. A live drill does not use this
 * flow, because it is a real promote or failback.
 */
export const drillOperation = defineOperation({
  kind: 'drill',
  comment: 'Looks whether the standby could take over, and moves nothing. Compiled from core/flows/drill.ts.',
  // Covers the time limits of all the drill's steps, plus retries of the clean-up.
  timeout_s: 2 * 60 * 60,
  flow: [
    parallel(
      'look',
      'None of these needs the others; only the test name comes before the requests that use it.',
      [step(testRecord), step(healthChecks), step(smokeTests)],
      [step(checkDatabase)],
      [step(checkTables)],
      [step(checkBuckets)],
      [step(scaleTest)],
    ),
  ],
  close: cleanUp,
  wording: {
    question: ({ application, to }) => `Run a drill of ${application} in ${to}? No users are moved.`,
    afterDecline: () => 'Nothing changes',
    afterSuccess: null,
    report: {
      scope: () => ({ database: NOT_MOVED, services: [NOT_MOVED], traffic: NOT_MOVED }),
      expectedLoss: () => 'none: a drill moves no data',
      result: (operation) => {
        const leftovers = listDrillLeftovers(operation);
        const standby = leftovers.length === 0 ? 'as it was found' : `left behind: ${leftovers.join('; ')}`;
        return { writer: NOT_MOVED, traffic: NOT_MOVED, fence: 'none was needed', standby };
      },
    },
  },
});
