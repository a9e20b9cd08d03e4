import { expect, test } from 'vitest';
import type { ReadRequest } from '../../../../../core/checks/check.ts';
import { parametersCheck } from '../../../../../core/compute/ecs/checks/parameters.ts';
import { HEALTHY_ANSWERS } from '../../../readiness/healthy.ts';
import { runCheckWith } from '../../../readiness/world.ts';

test('names that miss their first page share one list of the store', async () => {
  const references = ['/shop/mode:3', 'arn:aws:ssm:us-west-2:111122223333:parameter/top', 'gone'];
  const secrets = references.map((valueFrom) => ({ name: 'V', valueFrom }));
  const pagedInputs = new Set<string>();
  const outcomes = await runCheckWith(parametersCheck, {
    ...HEALTHY_ANSWERS,
    'ecs:DescribeTaskDefinition': {
      taskDefinition: { containerDefinitions: [{ name: 'web', image: 'web', secrets }] },
    },
    'ssm:DescribeParameters': ({ input, isFirstPageOnly }: ReadRequest<unknown>) => {
      if (isFirstPageOnly) return { Parameters: [], NextToken: 'more' };
      pagedInputs.add(JSON.stringify(input));
      return { Parameters: [{ Name: '/shop/mode' }, { Name: '/top' }] };
    },
  });
  expect(new Set(outcomes.flatMap((one) => (one.verdict === 'pass' ? [] : one.id)))).toEqual(new Set(['absent gone']));
  expect(pagedInputs.size).toBe(1);
});
