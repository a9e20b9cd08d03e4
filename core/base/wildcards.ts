/** Returns a predicate for the names that an IAM wildcard pattern matches. It also accepts a narrower pattern. */
export function createWildcardMatcher(pattern: string): (name: string) => boolean {
  if (!pattern.includes('*')) return (name) => name === pattern;
  const expression = new RegExp(`^${pattern.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`);
  return (name) => expression.test(name);
}
