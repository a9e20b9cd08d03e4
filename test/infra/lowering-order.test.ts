import { App, Stack } from 'aws-cdk-lib';
import { expect, test } from 'vitest';
import { LOWERING_ORDER_NOTE, orderAfterDeployCheck } from '../../infra/lowering-order.ts';

test('a stack of Muster’s account waits for the deploy check, and one of another account gets a note', () => {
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
