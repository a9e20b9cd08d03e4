import { expect, test } from 'vitest';
import { formatFailedLines } from '../../../core/watch/probe-text.ts';

const USERS = 'users at shop.example.com: no answer';
const PARTS = ['application at a.example.com', 'RDS', 'ECS (web)', 'ECS (orders)'].map(
  (part) => `${part} in us-east-1: no answer in 3 s`,
);

test.each([
  [[USERS, ...PARTS], [], 'No answer from the application, RDS or ECS.'],
  [[USERS], [], 'No answer from the application.'],
  [[USERS], ['application at a.example.com'], '*Failed:* users: no answer'],
])('an alert has one sentence for its checks only if none answers (%#)', (fails, works, line) => {
  expect(formatFailedLines({ fails, works }, false)).toEqual([line]);
});
