import { describe, expect, test } from 'vitest';
import { getOperationConfig, SELF_TEST_USER } from '../../../core/operation/self-test.ts';
import { parseSelfTestRequest } from '../../../core/slack/self-test-request.ts';
import { buildTestConfig } from '../fixture.ts';

const CONFIG = buildTestConfig();

describe('the requests that the self-test’s key allows', () => {
  const id = 'self-test-20261121-0917-7f3a';
  const approval = (operation: string) => ({ callbackId: 'confirm', choice: 'approve', operation });
  test('the self-test user can start and approve a self-test', () => {
    expect(parseSelfTestRequest(SELF_TEST_USER, { commandText: 'self-test', triggerId: 't' })).toEqual({
      kind: 'start',
      triggerId: 't',
    });
    expect(parseSelfTestRequest(SELF_TEST_USER, { callbackId: 'confirm', choice: 'approve', operation: id })).toEqual({
      kind: 'approve',
      operation: id,
    });
  });

  test.each([
    ['another command', SELF_TEST_USER, { commandText: 'promote shop', triggerId: 't' }],
    ['more words', SELF_TEST_USER, { commandText: 'self-test now', triggerId: 't' }],
    ['a person', 'U0ANA', { commandText: 'self-test', triggerId: 't' }],
    ['another dialog', SELF_TEST_USER, { callbackId: 'reason', choice: 'approve', operation: id }],
    ['another choice', SELF_TEST_USER, { callbackId: 'confirm', choice: 'decline', operation: id }],
    ['another operation', SELF_TEST_USER, approval('promote-shop-20261121-0917-7f3a')],
    ['an operation that begins like it', SELF_TEST_USER, approval('self-tests-1')],
    ['no operation', SELF_TEST_USER, approval('')],
  ])('rejects a self-test request with %s', (_, user, sent) => {
    expect(parseSelfTestRequest(user, sent)).toBeUndefined();
  });
});

test('the self-test’s configuration has no application, and only the self-test user', () => {
  const rules = getOperationConfig(CONFIG, 'self-test-20261121-0917-7f3a');
  expect(rules.applications).toEqual({});
  expect(Object.values(rules.people).flatMap((person) => person.slack)).toEqual([SELF_TEST_USER]);
  expect(getOperationConfig(CONFIG, 'promote-shop-20261121-0917-7f3a')).toBe(CONFIG);
});

test('the self-test’s message goes to the configured channel', () => {
  const id = 'self-test-20261121-0917-7f3a';
  const quiet = { ...CONFIG, slack: { ...CONFIG.slack, selfTestChannel: 'C0QUIET' } };
  expect(getOperationConfig(quiet, id).slack.channel).toBe('C0QUIET');
  expect(getOperationConfig(CONFIG, id).slack.channel).toBe(CONFIG.slack.channel);
});
