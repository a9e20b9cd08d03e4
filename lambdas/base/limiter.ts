/** Runs a limited number of tasks at once. The others wait, and start in their order. */
export interface Limiter {
  run<T>(task: () => Promise<T>): Promise<T>;
  countFreeSlots(): number;
}

export function createLimiter(slotCount: number): Limiter {
  let freeCount = slotCount;
  const waiting: (() => void)[] = [];
  return {
    countFreeSlots: () => freeCount,
    async run(task) {
      if (freeCount > 0) freeCount -= 1;
      else await new Promise<void>((start) => waiting.push(start));
      try {
        return await task();
      } finally {
        const startNext = waiting.shift();
        if (startNext === undefined) freeCount += 1;
        else startNext();
      }
    },
  };
}
