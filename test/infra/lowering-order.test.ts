import { App, Stack } from 'aws-cdk-lib';
import { expect, test } from 'vitest';
import { LOWERING_ORDER_NOTE, orderAfterDeployCheck } from '../../infra/lowering-order.ts';

test('same-account stacks depend on the main stack, and cross-account stacks get a note on deployment order', () => {
  const app = new App();
  const muster = new Stack(app, 'Muster', { env: { region: 'us-west-2' } });
  const eks = new Stack(app, 'Eks', { env: { region: 'us-east-1' } });
  const access = new Stack(app, 'Access', { env: { region: 'us-west-2', account: '444455556666' } });
  for (const stack of [eks, access]) orderAfterDeployCheck(stack, muster);
  expect([eks, access].map(({ dependencies }) => dependencies.map(({ stackName }) => stackName))).toEqual([
    ['Muster'],
    [],
  ]);
  expect(access.node.metadata.map(({ data }) => data)).toContain(LOWERING_ORDER_NOTE);
});
