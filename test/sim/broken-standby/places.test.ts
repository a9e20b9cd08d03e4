import { expect, test } from 'vitest';
import { runChecks } from '../../../cli/audit/checks.ts';
import { listParts, locateProblem } from '../../../cli/audit/parts.ts';
import { READINESS_CHECK_IDS, type ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { buildPart } from '../../cli/audit-results.ts';
import { type Break, checkAccount } from './account.ts';
import { CHANGED_PARTS } from './changed-parts.ts';
import { DIFFERENCES } from './differences.ts';
import { LEFT_BEHIND } from './left-behind.ts';
import { MISSING_PARTS } from './missing-parts.ts';
import { UNLIKE_TWINS } from './twins.ts';
import { WRONG_VARIABLES } from './variables.ts';

const BREAKS = [...WRONG_VARIABLES, ...MISSING_PARTS, ...CHANGED_PARTS, ...DIFFERENCES, ...UNLIKE_TWINS];
/** With a second service and store, the audit cannot take the only part of a kind. */
const OTHER_PARTS = [buildPart('service', 'shop'), buildPart('store', 'shop')];

const audit = (id: ReadinessCheckId, setup: Break[2], isDiscovered = false) =>
  checkAccount(setup, async (context) => {
    const skippedChecks = READINESS_CHECK_IDS.filter((other) => other !== id);
    const { problems } = await runChecks(context, { skippedChecks, isDiscovered });
    return problems.map((problem) => locateProblem(problem, [...OTHER_PARTS, ...listParts(context.app)], context.app));
  });

test.each<[ReadinessCheckId, string]>([
  ['images', 'service web'],
  ['secrets', 'service web'],
  ['roles', 'service web'],
  ['service-settings', 'service web'],
  ['zones', 'service web'],
  ['database-names', 'service web'],
  ['bucket-names', 'service web'],
  ['tables', 'store carts'],
  ['kms-keys', 'database'],
  ['instance-class', 'database'],
  ['certificates', 'traffic'],
  ['web-acls', 'traffic'],
])('the check `%s` tells the audit that its fault is in the standby’s %s', async (check, part) => {
  const findings = await audit(check, BREAKS.find(([id]) => id === check)?.[2]);
  expect(findings).toContainEqual(expect.objectContaining({ check, part, side: 'standby' }));
});

test.each([
  [false, 'no name of muster.yaml'],
  [true, 'no name in this account'],
])('if `isDiscovered` is %s, a load balancer has %s', async (isDiscovered, text) => {
  const setup = LEFT_BEHIND.find(([, finds]) => finds.includes('serves the application'))?.[2];
  expect(await audit('entrances', setup, isDiscovered)).toMatchObject([
    { what: expect.stringContaining(text), side: 'home' },
  ]);
});
