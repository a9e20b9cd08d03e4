import { afterEach, expect, test, vi } from 'vitest';
import { getHostToResolve } from '../../../../core/aws/alias.ts';
import { FENCE_MARKER } from '../../../../core/aws/described-rules.ts';
import { liftFence } from '../../../../lambdas/steps/lift-fence/step.ts';
import { getShop, HOME, STANDBY } from '../../../core/fixture.ts';
import { fakeAws, listInputs, timeoutError } from '../../aws.ts';
import { FORCED_PROMOTE } from '../../reconciler/operations.ts';
import type { TimedEvent } from '../../reconciler/set-up-reconciler.ts';
import { stepActing } from '../fixture.ts';
import { buildObserveContext } from '../observe-context.ts';

afterEach(() => vi.restoreAllMocks());

const app = { ...getShop(), fence: { listeners: ['public', 'internal'] } };
const answering = (RuleArn: string, MessageBody: string) => ({
  RuleArn,
  Actions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '503', MessageBody } }],
});
const open = {
  Rules: [answering('maintenance', 'Back soon'), answering('blog', `(${FENCE_MARKER} blog.example.com)`)],
};
const closed = { Rules: [...open.Rules, answering('muster', `(${FENCE_MARKER} ${getHostToResolve(app)})`)] };

/** One round of the step on the way home. */
async function decideOn(listeners: Record<string, object>, events: readonly TimedEvent[] = []) {
  const from = { ...FORCED_PROMOTE, plan: { ...FORCED_PROMOTE.plan, from: STANDBY, to: HOME } };
  const context = { ...buildObserveContext('lift-fence', 110, { app, from, events }).context, configuredApp: app };
  const calls = fakeAws({
    DescribeRules: ({ ListenerArn }: { ListenerArn: string }) => listeners[ListenerArn] ?? timeoutError(),
    DeleteRule: {},
  });
  return { context, calls, decision: liftFence.decide(await liftFence.observe(context), context) };
}

test.each([
  ['is open', open],
  ['does not answer', timeoutError()],
])('unblocks one home listener while the other %s', async (_, other) => {
  expect((await decideOn({ public: other, internal: closed })).decision).toEqual({
    do: 'change',
    changes: [
      {
        action: 'internal',
        act: { kind: 'open-listener', listener: 'internal' },
        change: { resource: { kind: 'listener', name: 'internal' }, region: HOME, before: 'closed', after: 'open' },
      },
    ],
  });
});

test('deletes only Muster’s 503 rule for this application', async () => {
  const { context, calls } = await decideOn({ public: open, internal: closed });
  await liftFence.perform('internal', context);
  expect(listInputs(calls, 'DeleteRule')).toEqual([{ RuleArn: 'muster' }]);
  expect(new Set(calls.map(({ region }) => region))).toEqual(new Set([HOME]));
});

test('lift-fence waits while one listener cannot be read', async () => {
  const { decision } = await decideOn({ public: open });
  expect(decision).toEqual({ do: 'wait', why: expect.stringMatching(/^not seen: .*no answer/) });
});

test.each([
  ['adopted', []],
  ['done', [stepActing('lift-fence', { kind: 'open-listener', listener: 'public' }, 105)]],
])('lift-fence ends as `%s` depending on whether it unblocked a listener itself', async (outcome, events) => {
  const { decision } = await decideOn({ public: open, internal: open }, events);
  expect(decision).toEqual({ do: 'done', outcome, detail: expect.stringContaining(HOME) });
});
