import { closeSync, openSync, readdirSync, readSync } from 'node:fs';

const statLine = Buffer.alloc(48);

/** Reads the states of a process's threads. One that waits for input is asleep, and one that waits for a core is not. */
export class Threads {
  readonly #getPid: () => number | undefined;
  readonly #statFiles = new Map<string, number>();

  constructor(getPid: () => number | undefined) {
    this.#getPid = getPid;
  }

  isMainAsleep(): boolean {
    return this.#isAsleep(String(this.#getPid()));
  }

  /** Another thread may wake the main thread and fall asleep during the scan, so the main thread is read again. */
  areAllAsleep(): boolean {
    return readdirSync(`/proc/${this.#getPid()}/task`).every((id) => this.#isAsleep(id)) && this.isMainAsleep();
  }

  close(): void {
    for (const file of this.#statFiles.values()) closeSync(file);
  }

  #isAsleep(id: string): boolean {
    try {
      const file = this.#statFiles.get(id) ?? openSync(`/proc/${this.#getPid()}/task/${id}/stat`, 'r');
      this.#statFiles.set(id, file);
      readSync(file, statLine, 0, statLine.length, 0);
      return statLine.includes(') S ');
    } catch (error) {
      const hasEnded = ['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
      if (hasEnded) return false;
      throw error;
    }
  }
}
