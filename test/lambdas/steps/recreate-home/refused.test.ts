import { expect, test } from 'vitest';
import { handleCreationRefusal } from '../../../../lambdas/steps/recreate-home/refused.ts';
import { buildStepContext, stepActing } from '../fixture.ts';

const TAKEN = 'DBClusterAlreadyExistsFault';

test.each([
  ['shop', TAKEN, undefined, 'pause'],
  ['shop', TAKEN, 10, 'retry'],
  ['shop', TAKEN, 300, 'pause'],
  ['shop', 'InvalidParameterValue', undefined, 'pause'],
  ['shop', 'InvalidGlobalClusterStateFault', undefined, 'retry'],
  ['shop', 'KMSKeyNotAccessibleFault', undefined, undefined],
  ['shop-east', TAKEN, 300, 'retry'],
  ['shop-east', 'InvalidParameterValue', undefined, undefined],
])('creating %s beside the writer shop gets %s (first try %s s ago): %s', (cluster, code, age_s, expected) => {
  const act = { kind: 'create-cluster', cluster, source: 'shop' } as const;
  const events = age_s === undefined ? [] : [stepActing('recreate-home', act, 500 - age_s)];
  const context = buildStepContext('recreate-home', 500, { events });

  expect(handleCreationRefusal({ act }, { kind: 'refused', code, text: code }, context)?.do).toBe(expected);
});
