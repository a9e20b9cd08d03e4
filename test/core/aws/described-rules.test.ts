import { expect, test } from 'vitest';
import { isMusterBlockRule } from '../../../core/aws/described-rules.ts';
import { listHomeFenceCommands } from '../../../core/runbook/commands.ts';
import { getShop } from '../fixture.ts';

const isOwnRule = (MessageBody: string | undefined): boolean =>
  isMusterBlockRule({ Actions: [{ FixedResponseConfig: { MessageBody } }] }, 'shop.example.com');

test.each([
  ['closed (muster-fence shop.example.com)', true],
  ['closed (muster-fence)', true],
  ['closed (muster-fence blog.example.com)', false],
  ['Back soon', false],
])('a rule that answers "%s" is the fence of shop: %s', (body, isOwn) => {
  expect(isOwnRule(body)).toBe(isOwn);
});

test('the runbook’s rule names no application, and is recognised, so that a failback opens home', () => {
  const listener = 'arn:aws:elasticloadbalancing:us-east-1:111122223333:listener/app/shop/1/2';
  const commands = listHomeFenceCommands({ ...getShop(), fence: { listeners: [listener] } }, 'forced');
  const [, body] = /create-rule .*MessageBody=([^}]*)\}/.exec(commands.join('\n')) ?? [];

  expect(body).not.toContain('shop');
  expect(isOwnRule(body)).toBe(true);
});
