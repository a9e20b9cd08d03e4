import { expect, test, vi } from 'vitest';
import { decideDeploy } from '../../../core/deploy-check/deploys.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { previewDeploy } from '../../../lambdas/deploy-check/preview.ts';
import { endedPromote, runningPromote } from '../../core/messages-world.ts';
import { EXAMPLE, openAccount } from './account.ts';

vi.mock('../../../lambdas/deploy-check/preview.ts', () => ({ previewDeploy: vi.fn() }));

/** Every stack has the tags. */
const TAGGED = EXAMPLE.replace('deployment:\n', 'deployment:\n  tags: { team: shop }\n');
const [RUNNING, AWAY] = [runningPromote().operation(), endedPromote().operation()];

function setOperations(...operations: readonly Operation[]): void {
  const running = operations.filter(({ ended }) => ended === undefined);
  const decision = decideDeploy(running, [], [], '');
  const histories = [{ operations, newApp: undefined }];
  vi.mocked(previewDeploy).mockResolvedValue({ decision, running, histories, abandoned: [] });
}

/** Says yes just after `operation` has appeared in the ledger. */
const agreeAfter = (operation: Operation) => (): string => {
  setOperations(operation);
  return 'y';
};

test('during an operation, setup neither asks nor writes nor deploys', async () => {
  setOperations(RUNNING);
  const account = openAccount(EXAMPLE, EXAMPLE);
  const said = expect.stringMatching(/^setup stops here: .*promote-shop/);
  const run = await account.setUp({ mode: ['drill', 'blog'], answer: 'y' });
  expect([run, account.readFile()]).toMatchObject([{ status: 1, runs: [], said }, EXAMPLE]);
});

test('an operation that begins after the plan keeps Stop, which has no deploy check, from being deployed', async () => {
  setOperations();
  const account = openAccount(TAGGED, EXAMPLE);
  account.setStack('Muster', TAGGED);
  expect(await account.setUp({ answer: agreeAfter(RUNNING) })).toMatchObject({ status: 1, runs: [] });
});

test('an operation that begins after Muster was deployed leaves the other stacks, and setup says so', async () => {
  setOperations();
  const said = expect.stringMatching(/\nan operation is open, so Stop, Home-us-east-1, Home-us-east-2 must wait: .*$/);
  const run = await openAccount(TAGGED, EXAMPLE).setUp({ answer: agreeAfter(RUNNING) });
  expect(run).toMatchObject({ status: 3, runs: ['deploy Muster'], said });
});

test.each([
  ['before the plan', [AWAY]],
  ['after the plan', []],
])('if users have moved %s, Stop waits for the failback, and the other stacks do not', async (_, operations) => {
  setOperations(...operations);
  expect(await openAccount(TAGGED, EXAMPLE).setUp({ answer: agreeAfter(AWAY) })).toMatchObject({
    status: 3,
    runs: ['deploy Muster', 'deploy Home-us-east-1', 'deploy Home-us-east-2'],
    said: expect.stringContaining('left: Stop: run setup again after the failback of shop'),
  });
});

test.each([
  ['before the plan', [AWAY]],
  ['after the plan', []],
])('if users have moved %s, Muster is not deployed without the id that Stop would create', async (_, operations) => {
  setOperations(...operations);
  const account = openAccount(EXAMPLE.replace(/healthCheckId: \S+/, 'healthCheckId: pending-shop'), EXAMPLE);
  account.setStack('Stop');
  const said = expect.stringContaining('needs an id from the stack Stop: run setup again after the failback of shop');
  expect(await account.setUp({ answer: agreeAfter(AWAY) })).toMatchObject({ status: 3, runs: [], said });
});

test('an operation does not hold the stack of a home', async () => {
  setOperations(RUNNING);
  const account = openAccount(EXAMPLE, EXAMPLE);
  account.setStack('Home-us-east-2');
  expect(await account.setUp({ answer: 'y' })).toMatchObject({ status: 0, runs: ['deploy Home-us-east-2'] });
});
