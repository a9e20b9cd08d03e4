import nodeConsole from 'node:console';
import { afterAll } from 'vitest';

/**
 * Vitest sends each log line to its main process, and fails the run if one is under way when a test file ends
 * (vitest-dev/vitest#11153). So lines that come after a file's last test go straight to the terminal.
 */
const VITEST_CONSOLE = Symbol.for('muster.vitest-console');

// Test files that share a process run this again, and get vitest's console back.
if (console === nodeConsole) globalThis.console = Reflect.get(globalThis, VITEST_CONSOLE) ?? console;

afterAll(() => {
  Reflect.set(globalThis, VITEST_CONSOLE, console);
  globalThis.console = nodeConsole;
});
