import { expect, test } from 'vitest';
import type { CheckContext } from '../../../core/checks/check.ts';
import { getReadinessCheck } from '../../../core/readiness/checks.ts';
import type { FunctionOptions } from '../../../simulator/lambda/spec.ts';
import { HOME } from '../../sandbox/world/bare-world.ts';
import { checkAccount } from './account.ts';
import { changeFunctions } from './functions.ts';

const MEANS = { askedBy: 'readiness', partition: 'aws', account: '111122223333' } as NonNullable<CheckContext['means']>;
const TAG = { 'muster:provisioned:live': '20' };
const SETTLED = 'settled: has-provisioned';
const buildTags = (count: number) => ({
  'aws:cloudformation:stack-name': 'shop',
  ...Object.fromEntries(Array.from({ length: count }, (_, index) => [`tag${index}`, ''])),
});

test.each<[string, Partial<FunctionOptions>, readonly string[], boolean?]>([
  ['no provisioned concurrency', { tags: buildTags(50) }, []],
  ['room for its tags', { provisioned: { live: 2, 7: 1 }, tags: buildTags(48) }, [SETTLED]],
  ['no room for its tags', { provisioned: { live: 2, 7: 1 }, tags: buildTags(49) }, [SETTLED, 'fail: remove 1 of']],
  ['a count that is not restored', { tags: TAG }, [SETTLED, 'warn: .*live --provisioned-concurrent-executions 20`']],
  ['a spoilt tag', { tags: { 'muster:provisioned:live': '$(x)' } }, [SETTLED, 'warn: .*executions COUNT`']],
  ['a restore that is still to come', { tags: TAG }, [SETTLED], true],
  ['a stop', { tags: TAG, reservedConcurrency: 0 }, [SETTLED]],
  ['a count that was deployed since', { tags: TAG, provisioned: { live: 5 } }, [SETTLED]],
])('a function with %s', (_, change, expected, mayLackProvisioned = false) =>
  checkAccount(changeFunctions(HOME, ['search'], change), async (context) => {
    const hourly = { ...context, means: MEANS, mayLackProvisioned, isMoveUnderWay: true };
    const texts = (await getReadinessCheck('functions').run(hourly)).flatMap((one) => {
      if (one.verdict === 'pass') return [];
      return one.isSettled ? `settled: ${one.id}` : `${one.verdict}: ${one.fix}`;
    });
    expect(texts).toEqual(expected.map((pattern) => expect.stringMatching(pattern)));
  }),
);
