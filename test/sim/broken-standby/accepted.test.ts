import { expect, test } from 'vitest';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import type { CheckContext } from '../../../core/checks/check.ts';
import { runCheck } from '../../../core/checks/run.ts';
import { getReadinessCheck } from '../../../core/features/readiness/checks.ts';
import { checkAccount } from './account.ts';
import { LEFT_BEHIND } from './left-behind.ts';
import { UNSERVED_REQUESTS } from './requests.ts';

const BREAKS = [...UNSERVED_REQUESTS, ...LEFT_BEHIND.filter(([id]) => id === 'other-services')];

async function listFixes(id: ReadinessCheckId, context: CheckContext): Promise<readonly string[]> {
  const outcomes = await runCheck(getReadinessCheck(id), context);
  return outcomes.flatMap((outcome) => (outcome.verdict === 'pass' ? [] : outcome.fix));
}

test.each(BREAKS)('the name in the fix of `%s` accepts "%s", and counts as used', (id, _, setup) =>
  checkAccount(setup, async (context) => {
    const names = (await listFixes(id, context)).map((fix) => /add (\S+) to readiness\.accept/.exec(fix)?.[1] ?? fix);
    expect(names).not.toEqual([]);

    const accept = names.map((name) => ({ name, why: 'agreed' }));
    const accepting = { ...context, app: { ...context.app, readiness: { leaveOut: [], accept } } };
    expect(await listFixes(id, accepting)).toEqual([]);
    expect(await listFixes('accepted-findings', accepting)).toEqual([]);
  }),
);
