export const isIn = (zone: string, name: string): boolean =>
  `.${name.toLowerCase().replace(/\.$/, '')}`.endsWith(`.${zone}`);

/**
 * The domain that holds all of these names: that of the first, or what they share. If another zone has that domain, the
 * first name is a delegated subzone.
 */
export function zoneName([first = '', ...others]: readonly string[], taken: readonly string[]): string {
  const labels = first.toLowerCase().split('.');
  const parents = labels.map((_, index) => labels.slice(index).join('.')).slice(labels.length > 2 ? 1 : 0, -1);
  const holdsOthers = (domain: string): boolean => others.every((name) => isIn(domain, name.toLowerCase()));
  const domain = parents.find(holdsOthers) ?? parents[0] ?? '';
  return taken.includes(domain) && labels[0] !== '*' && holdsOthers(labels.join('.')) ? labels.join('.') : domain;
}
