/**
 * Memoises a function that builds a string from a region and a name. Services look resources up by ARN hundreds of
 * times per second of a run.
 */
export function remembered(make: (region: string, name: string) => string): (region: string, name: string) => string {
  const regions = new Map<string, Map<string, string>>();
  return (region, name) => {
    const found = regions.get(region)?.get(name);
    if (found !== undefined) return found;
    const known = regions.get(region) ?? new Map<string, string>();
    const text = make(region, name);
    known.set(name, text);
    regions.set(region, known);
    return text;
  };
}
