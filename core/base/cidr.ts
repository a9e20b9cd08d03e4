/** Returns the IP version and the prefix bits of a CIDR range: `10.0.0.0/8` gives `4:00001010`. */
function toPrefixBits(cidr: string): string {
  const [address = '', length] = cidr.split('/');
  const toBits = (parts: readonly string[], radix: number, width: number): string =>
    parts
      .filter(Boolean)
      .map((part) => Number.parseInt(part, radix).toString(2).padStart(width, '0'))
      .join('');
  if (!address.includes(':')) return `4:${toBits(address.split('.'), 10, 8).slice(0, Number(length))}`;
  const [head = '', tail = ''] = address.split('::').map((half) => toBits(half.split(':'), 16, 16));
  return `6:${`${head.padEnd(128 - tail.length, '0')}${tail}`.slice(0, Number(length))}`;
}

/** Returns whether all addresses of `inner` are in `outer`. */
export const containsCidr = (outer: string, inner: string): boolean =>
  toPrefixBits(inner).startsWith(toPrefixBits(outer));
