import { closeSync, openSync, readdirSync, readSync } from 'node:fs';

const lineStart = Buffer.alloc(48);

/**
 * Reads the states of a process's threads. One that waits for input is asleep. One that waits for a core is not, and
 * neither is one in `nanosleep`, which continues by itself. Node pauses like that in some cold starts.
 */
export class Threads {
  readonly #getPid: () => number | undefined;
  readonly #files = new Map<string, number>();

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
    for (const file of this.#files.values()) closeSync(file);
  }

  #isAsleep(id: string): boolean {
    try {
      // `wchan` names the kernel's function in which a thread waits.
      return this.#read(`${id}/stat`).includes(') S ') && !this.#read(`${id}/wchan`).includes('nanosleep');
    } catch (error) {
      const hasEnded = ['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
      if (hasEnded) return false;
      throw error;
    }
  }

  #read(path: string): string {
    const file = this.#files.get(path) ?? openSync(`/proc/${this.#getPid()}/task/${path}`, 'r');
    this.#files.set(path, file);
    return lineStart.toString('latin1', 0, readSync(file, lineStart, 0, lineStart.length, 0));
  }
}
