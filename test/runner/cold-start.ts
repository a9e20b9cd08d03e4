import { type LoadHookSync, type ResolveHookSync, registerHooks, stripTypeScriptTypes } from 'node:module';

/**
 * Runs before every test file that shares its process. The modules of lambdas/ keep the state of a warm function, such as
 * caches, open sockets and the time of the last alert. So each file in test/lambdas gets its own copy of them and of its
 * helpers. Node loads a module once for each query in its URL.
 */
const MARK = Symbol.for('muster.cold-start');
const QUERY = '?copy=';
const TESTS_URL = new URL('../lambdas/', import.meta.url).href;
const LAMBDAS_URL = new URL('../../lambdas/', import.meta.url).href;

/** Returns the name of the test file that a module belongs to, or undefined for a shared module. */
function findOwner(url: string): string | undefined {
  const testName = url.startsWith(TESTS_URL) ? /^([^?]+)\.test\.ts/.exec(url.slice(TESTS_URL.length))?.[1] : undefined;
  return testName ?? url.split(QUERY)[1];
}

const resolveCopy: ResolveHookSync = (specifier, context, resolveNext) => {
  const resolved = resolveNext(specifier, context);
  const owner = specifier.startsWith('.') && specifier.endsWith('.ts') ? findOwner(context.parentURL ?? '') : undefined;
  return owner !== undefined && [TESTS_URL, LAMBDAS_URL].some((folder) => resolved.url.startsWith(folder))
    ? { ...resolved, url: resolved.url + QUERY + owner }
    : resolved;
};

/** Without this cache, Node would strip the types of every copy again, which doubles the cost of the copies. */
const sourceByUrl = new Map<string, string>();

const loadCopy: LoadHookSync = (url, context, loadNext) => {
  const [fileUrl = url, owner] = url.split(QUERY);
  if (owner === undefined) return loadNext(url, context);
  const source = sourceByUrl.get(fileUrl) ?? stripTypeScriptTypes(String(loadNext(fileUrl, context).source));
  sourceByUrl.set(fileUrl, source);
  return { format: 'module', source, shortCircuit: true };
};

if (!(MARK in globalThis)) {
  Object.assign(globalThis, { [MARK]: true });
  registerHooks({ resolve: resolveCopy, load: loadCopy });
}
