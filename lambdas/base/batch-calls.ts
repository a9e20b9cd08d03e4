/**
 * Combines questions that are asked at the same moment into one call, because AWS limits an account's call rate and
 * accepts many names in one call. `callBatch` gets each question once, at most `maxBatchSize` at a time, and answers in
 * their order. An `Error` is the answer to a single question.
 */
export function batchCalls<Input, Output>(
  maxBatchSize: number,
  callBatch: (inputs: readonly Input[]) => Promise<readonly (Output | Error)[]>,
): (input: Input) => Promise<Output> {
  let queue: { readonly input: Input; readonly resolve: (result: Output | PromiseLike<Output>) => void }[] = [];
  const flushQueue = (): void => {
    const calls = queue;
    queue = [];
    for (let offset = 0; offset < calls.length; offset += maxBatchSize) {
      const batch = calls.slice(offset, offset + maxBatchSize);
      const outputs = callBatch(batch.map(({ input }) => input));
      for (const [index, call] of batch.entries())
        call.resolve(outputs.then((results) => unwrapResult(results[index])));
    }
  };
  return (input) =>
    new Promise((resolve) => {
      // Waits a moment, because callers that also wait for credentials ask some steps later.
      if (queue.length === 0) setTimeout(flushQueue, BATCH_WINDOW_MS);
      queue.push({ input, resolve });
    });
}

const BATCH_WINDOW_MS = 10;

function unwrapResult<Output>(result: Output | Error | undefined): Output {
  if (result instanceof Error) throw result;
  if (result === undefined) throw new Error('it was left out of the answer');
  return result;
}
