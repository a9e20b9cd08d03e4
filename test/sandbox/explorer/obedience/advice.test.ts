import { expect, test } from 'vitest';
import { listAdvisedCommands } from '../../../../sandbox/explorer/obedience/advice.ts';

test.each([
  ['If it lasts, wait. Stop them: `/dr promote shop`.', ['/dr promote shop']],
  ['To stop it, type `/dr abort take-out-shop-20261120-0301-bd67`.', ['/dr abort take-out-shop-20261120-0301-bd67']],
  ['Type `/dr take-out shop us-west-2`.', ['/dr take-out shop us-west-2']],
  ['Compare them, then type `/dr failback shop keep shop-a`.', ['/dr failback shop keep shop-a']],
  ['When us-east-2 is healthy, run `/dr failback shop`.', []],
  ['Patch both clusters, then type `/dr promote shop` again.', []],
  ['Type `/dr promote shop-admin`, `/dr promote web-shop` or `/dr unlock shop`.', []],
])('obedient people of shop read "%s" as %j', (text, commands) => {
  expect(listAdvisedCommands(text, 'shop').map(({ action }) => action)).toEqual(commands);
});
