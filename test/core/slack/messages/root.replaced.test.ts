import { expect, test } from 'vitest';
import { renderRootMessage } from '../../../../core/slack/messages/root.ts';
import { runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

test('a paused move offers no Retry once another operation replaces it', () => {
  const streams = runningPromote().op('step-paused', {
    step: 'verify',
    why: 'it is lost',
    deadline: '2027',
    nonce: 'n',
  });
  const draw = () => JSON.stringify(renderRootMessage(streams.operation(), TEAM_CONFIG, streams.now).blocks);
  expect(draw()).toContain('Retry');
  streams.op('operation-ended', { outcome: 'failed', why: 'it was paused', replacedBy: 'failback-shop-1' });
  expect(draw()).not.toMatch(/Retry|dr promote/);
});
