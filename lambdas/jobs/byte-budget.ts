/**
 * Runs a task once its bytes are free. Tasks start in their order. A task that has reserved for the worst case calls
 * `shrinkTo` when it knows its size.
 */
type ByteBudget = <T>(bytes: number, task: (shrinkTo: (bytes: number) => void) => Promise<T>) => Promise<T>;

/** No task may ask for more than `totalBytes`. */
export function createByteBudget(totalBytes: number): ByteBudget {
  let freeBytes = totalBytes;
  const waiting: { readonly bytes: number; readonly start: () => void }[] = [];
  const startWhatFits = (): void => {
    for (let next = waiting[0]; next !== undefined && next.bytes <= freeBytes; next = waiting[0]) {
      waiting.shift();
      freeBytes -= next.bytes;
      next.start();
    }
  };

  return async (bytes, task) => {
    await new Promise<void>((start) => {
      waiting.push({ bytes, start });
      startWhatFits();
    });

    let reservedBytes = bytes;
    const shrinkTo = (neededBytes: number): void => {
      freeBytes += reservedBytes - neededBytes;
      reservedBytes = neededBytes;
      startWhatFits();
    };
    return task(shrinkTo).finally(() => shrinkTo(0));
  };
}
