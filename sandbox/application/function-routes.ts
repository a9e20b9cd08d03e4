import type { Pages } from './tested-paths.ts';

/** One of the functions behind an entrance. Each has a route of its own, and an equal share of users' requests. */
export interface RouteFunction {
  readonly name: string;
  readonly isStopped: boolean;
}

/**
 * Returns the function that answers a request. Each answers `/NAME`. The last takes the test write, and the tested pages
 * take turns from the second on. The first answers the rest, so the health endpoint can pass while other routes fail.
 */
export function findRouteFunction(
  functions: readonly RouteFunction[],
  { health, write, tested }: Pages,
  { method, path }: { readonly method: string; readonly path: string },
): RouteFunction | undefined {
  if (method === 'POST' && path === write) return functions.at(-1);
  if (path === health) return functions[0];

  const named = functions.find(({ name }) => path === `/${name}`);
  return named ?? functions[(tested.findIndex((page) => page.path === path) + 1) % functions.length];
}

/** Returns the share of routes that fail while others still work. It is 0 if all functions run, or none does. */
export function getPartlyStoppedShare(functions: readonly RouteFunction[]): number {
  const stoppedCount = functions.filter(({ isStopped }) => isStopped).length;
  return stoppedCount === functions.length ? 0 : stoppedCount / functions.length;
}
