import { expect, test } from 'vitest';
import { formatLockoutId, getSafeFix } from '../../../core/checks/withheld-deployments.ts';

const LOCKOUT = { id: formatLockoutId('us-west-2', 'shop/db'), fix: 'restore it' };
const RISK = { id: 'rotates shop/db', fix: 'turn it off', lockoutRisk: { region: 'us-west-2', secretName: 'shop/db' } };

test.each([
  [{ deploysTo: 'us-west-2' }, true],
  [{ deploysTo: 'us-east-1' }, false],
  [{}, false],
])('during a lockout or the risk of one, the fix of %j is withheld: %s', (mark, isWithheld) => {
  const finding = { id: 'other', fix: 'repair it', ...mark };
  expect(getSafeFix(finding, [finding])).toBe(finding.fix);
  for (const causes of [[LOCKOUT], [RISK], [LOCKOUT, RISK]])
    expect(getSafeFix(finding, [finding, ...causes])).toEqual(
      isWithheld ? expect.stringMatching(/value of shop\/db$/) : finding.fix,
    );
});
