import { expect, test } from 'vitest';
import { listStepLinkTexts } from '../../../../core/slack/messages/console-links.ts';
import { OperationStreams } from '../../messages-world.ts';

test('the links follow the order in which a pause names the services', () => {
  const pause = { why: 'jobs: 0 of 3 running; web: 1 of 6 running', deadline: '2027', nonce: 'n' };
  const started = new OperationStreams().draft().request().ask().approve().start('scale-out');
  const operation = started.op('step-paused', { step: 'scale-out', ...pause }).operation();
  expect(listStepLinkTexts(operation, operation.steps.get('scale-out'))[0]).toMatch(/\|jobs>, .*\|web>$/);
});
