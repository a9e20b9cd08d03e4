import { flushCompileCache } from 'node:module';
import { afterAll } from 'vitest';

/** Node writes its compile cache when a process exits, but vitest kills its workers. Each would compile everything again. */
afterAll(() => flushCompileCache());
