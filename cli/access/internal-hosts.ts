import dns from 'node:dns/promises';
import { BlockList, isIP, isIPv6 } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLookupLimiter } from '../../lambdas/base/shared-lookup.ts';

/** Behind a proxy, a machine's resolver may never answer for public names. */
const LOOKUP_TIMEOUT_MS = 1_000;
/** The name of an Application or Classic Load Balancer begins with `internal-` if it is internal, and only then. */
const BALANCER_PATTERN = /^(?:dualstack\.)?(internal-)?[^.]+\.[^.]+\.elb\.amazonaws\.com(?:\.cn)?\.?$/i;
const LOOPBACK_PATTERN = /^(localhost|127(\.\d+){3}|::1)$/;

/** RFC 1918, 6598 and 4193. */
const PRIVATE_RANGES = new BlockList();
PRIVATE_RANGES.addSubnet('10.0.0.0', 8);
PRIVATE_RANGES.addSubnet('172.16.0.0', 12);
PRIVATE_RANGES.addSubnet('192.168.0.0', 16);
PRIVATE_RANGES.addSubnet('100.64.0.0', 10);
PRIVATE_RANGES.addSubnet('fc00::', 7, 'ipv6');

export const isLoopbackHost = (host: string): boolean => LOOPBACK_PATTERN.test(host);

const isPrivate = (address: string): boolean => PRIVATE_RANGES.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');

const runLookupInTurn = createLookupLimiter();

/** Returns whether a host is outside the internet. For a Network Load Balancer, only its addresses show that. */
export async function isInternalHost(host: string): Promise<boolean> {
  if (isLoopbackHost(host)) return true;
  if (isIP(host)) return isPrivate(host);
  const balancer = BALANCER_PATTERN.exec(host);
  if (balancer !== null) return balancer[1] !== undefined;
  const lookup = runLookupInTurn(host, () => dns.lookup(host, { all: true })).catch(() => []);
  const answers = await Promise.race([lookup, sleep(LOOKUP_TIMEOUT_MS, [], { ref: false })]);
  return answers.some(({ address }) => isPrivate(address));
}
