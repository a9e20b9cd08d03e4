/** Runs tasks while their slots are free. The others wait, and start in their order. */
export interface Limiter {
  /** A task takes `size` slots, at most all. One that has reserved for the worst case calls `shrinkTo` when it knows more. */
  run<T>(task: (shrinkTo: (size: number) => void) => Promise<T>, size?: number): Promise<T>;
  countFreeSlots(): number;
}

export function createLimiter(slotCount: number): Limiter {
  let freeCount = slotCount;
  const waiting: { readonly size: number; readonly start: () => void }[] = [];
  const startWhatFits = (): void => {
    for (let next = waiting[0]; next !== undefined && next.size <= freeCount; next = waiting[0]) {
      waiting.shift();
      freeCount -= next.size;
      next.start();
    }
  };

  return {
    countFreeSlots: () => freeCount,
    async run(task, size = 1) {
      if (waiting.length === 0 && size <= freeCount) freeCount -= size;
      else await new Promise<void>((start) => waiting.push({ size, start }));

      let takenCount = size;
      const shrinkTo = (neededCount: number): void => {
        freeCount += takenCount - neededCount;
        takenCount = neededCount;
        startWhatFits();
      };
      try {
        return await task(shrinkTo);
      } finally {
        shrinkTo(0);
      }
    },
  };
}
