import type { ServiceOfKind } from '../rules.ts';

type LambdaService = ServiceOfKind<'lambda'>;

/** Generated names differ in the stack's name and in a suffix, so twins are those that share the most words. */
function findClosest(name: string, others: readonly string[]): string | undefined {
  if (others.includes(name)) return name;
  const words = new Set(name.split(/[-_]/));
  const scores = others.map((other) => {
    const parts = other.split(/[-_]/);
    const shared = parts.filter((word) => words.has(word)).length;
    return shared / (words.size + parts.length - shared);
  });
  const best = Math.max(...scores);
  return scores.indexOf(best) === scores.lastIndexOf(best) ? others[scores.indexOf(best)] : undefined;
}

/** Returns one service for each function and its twin. A function whose twin is not certain stands alone. */
export function splitByFunction(service: LambdaService): readonly LambdaService[] {
  const { home, standby } = service;
  const toService = (atHome: string[], inStandby: string[]): LambdaService => ({
    ...service,
    home: { ...home, functions: atHome },
    standby: { ...standby, functions: inStandby },
  });
  const pairs = home.functions.map((name) => {
    const twin = findClosest(name, standby.functions);
    return toService([name], twin !== undefined && findClosest(twin, home.functions) === name ? [twin] : []);
  });
  const others = standby.functions.filter((name) => pairs.every((pair) => pair.standby.functions[0] !== name));
  return [...pairs, ...others.map((name) => toService([], [name]))];
}
