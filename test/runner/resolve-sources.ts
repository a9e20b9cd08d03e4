import { registerHooks } from 'node:module';

/**
 * Runs before every test file of `vitest run`, and resolves the imports between our own sources. Vitest's hook would send
 * each of them to its main process, for a graph that only its watch mode needs. That takes seconds in every worker.
 */
const MARK = Symbol.for('muster.resolve-sources');

if (!(MARK in globalThis)) {
  Object.assign(globalThis, { [MARK]: true });
  registerHooks({
    resolve: (specifier, context, resolveNext) =>
      specifier.startsWith('.') && specifier.endsWith('.ts') && context.parentURL !== undefined
        ? { url: new URL(specifier, context.parentURL).href, format: 'module-typescript', shortCircuit: true }
        : resolveNext(specifier, context),
  });
}
