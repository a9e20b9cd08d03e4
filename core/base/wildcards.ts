/** Returns a test for the names that a pattern of IAM covers. A narrower pattern passes it too. */
export function createWildcardMatcher(pattern: string): (name: string) => boolean {
  if (!pattern.includes('*')) return (name) => name === pattern;
  const expression = new RegExp(`^${pattern.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}$`);
  return (name) => expression.test(name);
}
