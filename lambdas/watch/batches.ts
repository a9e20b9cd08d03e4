import { sleep } from '../base/wait-budget.ts';

/** Adds an item to the next batch of its key, and returns the result of that batch. */
export type Batcher<Item, Result> = (key: string, item: Item) => Promise<Result>;

/** Sends the first item of a key immediately. Later items are batched, and sent `gap_ms` after the previous batch ends. */
export function createBatcher<Item, Result>(
  gap_ms: number,
  send: (key: string, items: readonly Item[]) => Promise<Result>,
): Batcher<Item, Result> {
  const openBatches = new Map<string, { readonly items: Item[]; readonly result: Promise<Result> }>();
  const lastEnds_ms = new Map<string, Promise<number>>();
  const sendInTurn = async (key: string, items: readonly Item[]): Promise<Result> => {
    const wait_ms = ((await lastEnds_ms.get(key)) ?? 0) + gap_ms - Date.now();
    if (wait_ms > 0) await sleep(wait_ms);
    openBatches.delete(key);
    return send(key, items);
  };
  return (key, item) => {
    const openBatch = openBatches.get(key);
    if (openBatch !== undefined) {
      openBatch.items.push(item);
      return openBatch.result;
    }
    const items = [item];
    const result = sendInTurn(key, items);
    openBatches.set(key, { items, result });
    lastEnds_ms.set(
      key,
      Promise.allSettled([result]).then(() => Date.now()),
    );
    return result;
  };
}
