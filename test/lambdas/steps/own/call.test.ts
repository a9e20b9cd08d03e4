import { expect, onTestFinished, test, vi } from 'vitest';
import type { OwnStepEvent } from '../../../../core/aws/changes.ts';
import { callOwnFunction, parseOwnFunctionAnswer } from '../../../../lambdas/steps/own/call.ts';
import { getShop } from '../../../core/fixture.ts';
import { clientError, fakeAws } from '../../aws.ts';

test.each([
  ['{"status":"done"}', 'done', 'pods is done'],
  ['{"status":"again","detail":"2 of\\n6\\u001b","more":1}', 'again', 'pods is still working: 2 of 6'],
  ['{"status":"failed","detail":null}', 'failed', 'pods failed'],
  [`{"status":"done","detail":"${'x'.repeat(100_000)}"}`, 'done', /^pods is done: x{297}\.\.\.$/],
  ...['', 'null', 'OK', '"done"', '{"status":"DONE"}', '{"statusCode":200}', '{"status":"done","detail":7}'].map(
    (body) => [body, 'failed', /^pods gave no valid answer\. It must return .* or "failed"$/] as const,
  ),
] as const)('parses a custom step’s response into a status and a description (%#)', (body, status, says) => {
  expect(parseOwnFunctionAnswer('pods', { body, hasThrown: false })).toEqual({
    status,
    description: typeof says === 'string' ? says : expect.stringMatching(says),
  });
});

test('a custom step fails when its function throws, regardless of the payload', () => {
  const body = '{"status":"done","errorMessage":"Task timed out"}';
  expect(parseOwnFunctionAnswer('pods', { body, hasThrown: true })).toEqual({
    status: 'failed',
    description: 'pods threw: Task timed out',
  });
});

test.each([
  ['CodeArtifactUserPendingException', 'again'],
  ['SnapStartNotReadyException', 'again'],
  ['CodeArtifactUserFailedException', 'failed'],
])('the Lambda error %s gives a custom step the status `%s`', async (code, status) => {
  onTestFinished(() => void vi.restoreAllMocks());
  fakeAws({ Invoke: clientError(code) });
  expect(await callOwnFunction(getShop(), 'pods', { to: 'us-west-2' } as OwnStepEvent)).toMatchObject({ status });
});
