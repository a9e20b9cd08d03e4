import { expect, test } from 'vitest';
import { readConfig } from '../../../cli/config-file.ts';
import { known } from '../../../core/base/observed.ts';
import { listReasons } from '../../../sandbox/outages/reasons.ts';
import { PAST_OUTAGES } from '../../../sandbox/world/past-outages.ts';

const move = { plan: { forced: false }, facts: { expectedLoss_s: known(0) }, ended: { outcome: 'succeeded' } };
const COSTLY = { hits: 'home', move, failed_min: 14, waiting_min: 10, down_min: 8, isServedInOutage: true };
const SILENT = { hits: 'standby', failed_min: 0, told_s: null };

test.each([
  ['replica', '2026-05', /costs more than waiting.* 8\.0 minutes.* over 42 minutes\.$/, COSTLY],
  ['aurora', '2025-10', /assumes that Route 53 accepts changes.*strategy: stop/, { ...COSTLY, failed_min: 5 }],
  ['both', '2024-07', /8\.0 minutes\. Without a move, a health check/, { ...COSTLY, isServedByStandby: true }],
  [
    'database-name',
    '2021-12',
    /ends before the move.*strategy: stop.*The switch/,
    { ...COSTLY, isServedInOutage: false },
  ],
  ['eks', '2024-07', /^Users are not touched.*"idle.desired: 1"/, SILENT],
  ['eks', '2023-06', /own functions fail, so it can move nothing\.$/, SILENT],
])('the row of %s.yaml in %s says %s', async (file, name, says, outcome) => {
  const [app] = Object.values((await readConfig(`examples/configs/${file}.yaml`)).applications);
  const played = { app, outage: PAST_OUTAGES.find((one) => one.name === name), ...outcome };
  const reasons = listReasons(played as unknown as Parameters<typeof listReasons>[0]);
  expect(reasons.flatMap(({ why, setting = [] }) => [why, setting].flat()).join(' ')).toMatch(says);
});
