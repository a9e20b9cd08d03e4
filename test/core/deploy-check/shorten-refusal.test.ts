import { expect, test } from 'vitest';
import { formatDeployCheckFailure } from '../../../core/deploy-check/deploys.ts';
import { shortenRefusal } from '../../../core/deploy-check/shorten-refusal.ts';

const TARGET = { region: 'us-west-2' };

test('a long error of AWS leaves its cause, the advice and the command whole', () => {
  const refusal = formatDeployCheckFailure(`AccessDeniedException: ${'word '.repeat(300)}with an explicit deny`);
  const reason = shortenRefusal(refusal, TARGET);
  expect(reason.length).toBeLessThanOrEqual(900);
  expect(reason).toMatch(
    /^Nothing was deployed.*AccessDenied.*explicit deny.*when none is running.*: npx cdk deploy Muster -c deployDuringOperation=unchecked$/,
  );
});

test('a short refusal stays as it is', () => {
  const refusal = formatDeployCheckFailure('no answer');
  expect(shortenRefusal(refusal, TARGET)).toBe(refusal);
});
