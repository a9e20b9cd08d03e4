/**
 * Batches concurrent requests into one call, because AWS limits an account's call rate and accepts many names in one
 * call. `callBatch` receives each input once, at most `maxBatchSize` at a time, and returns the outputs in the same
 * order. An `Error` among the outputs rejects only the corresponding request.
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
      // Delay the flush briefly, so that callers that are still awaiting credentials can join the batch.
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
