import { LambdaClient } from '@aws-sdk/client-lambda';
import { afterEach, expect, test, vi } from 'vitest';
import { removeProvisioned, restoreProvisioned } from '../../../../lambdas/compute/lambda/provisioned.ts';
import { clientError, fakeAws, timeoutError } from '../../aws.ts';

const ARN = 'arn:aws:lambda:us-east-2:444455556666:function:api';
const PREFIX = 'muster:provisioned:';
const lambda = new LambdaClient({ region: 'us-east-2' });

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

async function settle<T>(begin: () => Promise<T>): Promise<T> {
  vi.useFakeTimers();
  const pending = begin();
  pending.catch(() => undefined);
  await vi.runAllTimersAsync();
  return pending;
}
const remove = () => settle(() => removeProvisioned(lambda, 'own', 'api'));
const restore = () => settle(() => restoreProvisioned(lambda, 'own', ARN));

interface Input {
  readonly Marker?: string;
  readonly Resource: string;
  readonly Qualifier: string;
  readonly ProvisionedConcurrentExecutions: number;
  readonly Tags: Record<string, string>;
  readonly TagKeys: readonly string[];
}

/** One function, whose list has one configuration on each page. `fail` may answer a call in its place. */
function setUp(counts: Record<string, number>, tags: Record<string, string> = {}) {
  const state = { counts, tags, reserved: 40, fail: (_name: string, _input: Input): Error | undefined => undefined };
  const operations: Record<string, (input: Input) => unknown> = {
    GetFunctionConcurrency: () => ({ ReservedConcurrentExecutions: state.reserved }),
    ListProvisionedConcurrencyConfigs: ({ Marker = '0' }) => {
      const [first, ...rest] = Object.entries(counts).slice(Number(Marker));
      const page = first && [{ FunctionArn: `${ARN}:${first[0]}`, RequestedProvisionedConcurrentExecutions: first[1] }];
      return { ProvisionedConcurrencyConfigs: page, NextMarker: rest.length > 0 ? `${Number(Marker) + 1}` : undefined };
    },
    PutProvisionedConcurrencyConfig: (input) =>
      Object.assign(counts, { [input.Qualifier]: input.ProvisionedConcurrentExecutions }),
    DeleteProvisionedConcurrencyConfig: ({ Qualifier }) => delete counts[Qualifier],
    ListTags: () => ({ Tags: { ...tags } }),
    TagResource: ({ Resource, Tags }) => (Resource === ARN ? Object.assign(tags, Tags) : clientError('AccessDenied')),
    UntagResource: ({ TagKeys }) => TagKeys.map((key) => delete tags[key]),
  };
  const calls = fakeAws(
    Object.fromEntries(
      Object.entries(operations).map(([name, run]) => [name, (input: Input) => state.fail(name, input) ?? run(input)]),
    ),
  );
  return Object.assign(state, { calls });
}

test('a stop records every page of counts, and a restore brings them back', async () => {
  const state = setUp({ live: 20, 7: 2, beta: 1 }, { team: 'shop' });

  expect(await remove()).toBe(true);
  expect(state.counts).toEqual({});
  expect(await remove()).toBe(false);

  expect(await restore()).toBe(true);
  expect([state.counts, state.tags]).toEqual([{ live: 20, 7: 2, beta: 1 }, { team: 'shop' }]);
});

test.each([true, false])(
  'no count is lost, at whichever call Muster dies (the stop is repeated: %s)',
  async (isRepeated) => {
    for (let diesAt = 1; diesAt <= 14; diesAt += 1) {
      const state = setUp({ live: 20, 7: 2 });
      state.fail = () => (state.calls.length === diesAt ? timeoutError() : undefined);

      await remove().catch(() => isRepeated && remove());
      await restore().catch(restore);
      expect([diesAt, state.counts, state.tags]).toEqual([diesAt, { live: 20, 7: 2 }, {}]);
      vi.restoreAllMocks();
    }
  },
);

test('nothing is removed from a function that takes no further tag', async () => {
  const state = setUp({ live: 20 });
  state.fail = (name) => (name === 'TagResource' ? clientError('InvalidParameterValueException') : undefined);

  await expect(remove()).rejects.toThrow('InvalidParameterValueException');
  expect(state.counts).toEqual({ live: 20 });
});

test('a count that was set since the stop beats the tag', async () => {
  const state = setUp({ live: 50 }, { [`${PREFIX}live`]: '20' });
  await restore();
  expect([state.counts, state.tags]).toEqual([{ live: 50 }, {}]);
});

test.each([
  ...['', '0', '-1', '2.5', '1e3', 'twenty', '99999999999'].map((value) => ['live', value]),
  ...['$LATEST', '', 'a b'].map((qualifier) => [qualifier, '2']),
])('the tag %j with the value %j requests nothing, and spoils no other', async (qualifier, value) => {
  const state = setUp({}, { [PREFIX + qualifier]: value, [`${PREFIX}beta`]: '3' });
  expect(await restore()).toBe(true);
  expect([state.counts, state.tags]).toEqual([{ beta: 3 }, { [PREFIX + qualifier]: value }]);
});

test.each([
  ['InvalidParameterValueException', false, { [`${PREFIX}live`]: '20' }],
  ['ResourceConflictException', false, { [`${PREFIX}live`]: '20' }],
  ['ResourceNotFoundException', true, {}],
])('after %s for one alias, the other is restored', async (code, isComplete, tags) => {
  const state = setUp({}, { [`${PREFIX}live`]: '20', [`${PREFIX}beta`]: '3' });
  state.fail = (_, { Qualifier }) => (Qualifier === 'live' ? clientError(code) : undefined);

  expect(await restore()).toBe(isComplete);
  expect([state.counts, state.tags]).toEqual([{ beta: 3 }, tags]);
});

test('a function that is still stopped keeps its tags', async () => {
  const state = setUp({}, { [`${PREFIX}live`]: '20' });
  state.reserved = 0;
  await restore();
  expect([state.counts, state.tags]).toEqual([{}, { [`${PREFIX}live`]: '20' }]);
});
