import type { Clock } from '../../clock.ts';
import type { Random } from '../../random.ts';
import type { Conditions } from '../conditions.ts';
import type { Context } from '../context.ts';
import type { Gate } from '../gate.ts';
import type { Port } from '../port.ts';

/** The state that the modules of one execution environment share. */
export interface Inside {
  readonly clock: Clock;
  readonly gate: Gate;
  readonly random: Random;
  readonly port: Port;
  readonly conditions: Conditions;
  readonly context: Context;
  /** The path and source text of the bundle, which is the only file in `/var/task`. */
  readonly file: { readonly path: string; readonly text: string };
  readonly memory_mb: number;
  /** When the environment's process started. */
  readonly start_ms: number;
  readonly variables: Readonly<Record<string, string>>;
  readonly log: (level: LogLevel, message: string) => void;
  /** Ends the process. None of the environment's code runs afterwards. */
  readonly exit: (status: number) => void;
}

export type LogLevel = 'TRACE' | 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'FATAL';

/** Creates an error like those of Node's system calls, using the VM context's own Error class. */
export function systemError(inside: Inside, code: string, message: string, members: object = {}): Error {
  return Object.assign(new inside.context.Error(message), { code, ...members });
}

/** Returns a promise of the context's own class. If it rejects unhandled, the error belongs to this environment. */
export function promise<T>(
  inside: Inside,
  run: (resolve: (value: T | PromiseLike<T>) => void, reject: (reason: unknown) => void) => void,
): Promise<T> {
  return new inside.context.Promise<T>(run);
}

/** Runs real asynchronous work on the host, and pauses virtual time until it finishes. */
export function held<T>(inside: Inside, work: () => Promise<T>): Promise<T> {
  return promise<T>(inside, (resolve, reject) => {
    const release = inside.clock.hold();
    work()
      .finally(release)
      .then(
        (value) => inside.gate.deliver(() => resolve(value)),
        (error: unknown) => inside.gate.deliver(() => reject(error)),
      );
  });
}
