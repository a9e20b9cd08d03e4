import { addressOfHost, isAwsHost } from '../aws/wire/address.ts';

/**
 * `hang`: the host never answers. `refuse`: ECONNREFUSED. `lose-answer`: the request has its effect, then ECONNRESET.
 * `not-found`, `servfail`: DNS says that the name does not exist, or fails itself. The server behind the name is
 * healthy.
 */
type HostFault = 'hang' | 'refuse' | 'lose-answer' | NameFault;
type NameFault = 'not-found' | 'servfail';

/** Names of a region's API endpoints that do not resolve. */
interface RegionNames {
  readonly fault: NameFault;
  /** Signing names, such as `dynamodb` and `ecs`. If undefined, no service's name resolves. */
  readonly services: readonly string[] | undefined;
}

/** Network faults, which a scenario sets and clears. */
export class NetworkFaults {
  readonly #hosts = new Map<string, HostFault>();
  readonly #regions = new Map<string, RegionNames>();
  readonly #brokenPaths = new Set<string>();

  /** Sets the fault of a host name, an address or a wildcard such as `*.example.com`. Pass undefined to clear it. */
  setHost(pattern: string, fault: HostFault | undefined): void {
    if (fault === undefined) this.#hosts.delete(pattern);
    else this.#hosts.set(pattern, fault);
  }

  /**
   * Makes the names of a region's API endpoints unresolvable, of all services or of some. This happened in October
   * 2025, when an empty record answered for `dynamodb.us-east-1.amazonaws.com` (aws.amazon.com/message/101925).
   *
   * Load balancers and function URLs have other names. Global endpoints (`route53.amazonaws.com`) belong to no region.
   * With an undefined fault the names resolve again.
   */
  setRegionNames(region: string, fault: NameFault | undefined, services?: readonly string[]): void {
    if (fault === undefined) this.#regions.delete(region);
    else this.#regions.set(region, { fault, services });
  }

  /** Breaks only the callers' path to an address. Route 53's checkers ask from many regions, and still reach it. */
  setPathBroken(address: string, isBroken: boolean): void {
    if (isBroken) this.#brokenPaths.add(address);
    else this.#brokenPaths.delete(address);
  }

  host(name: string): HostFault | undefined {
    return this.#brokenPaths.has(name) ? 'hang' : this.hostForAll(name);
  }

  /** Returns the host's fault that affects every client, including Route 53's health checkers. */
  hostForAll(name: string): HostFault | undefined {
    const exact = this.#hosts.get(name);
    if (exact !== undefined) return exact;
    for (const [pattern, fault] of this.#hosts) {
      if (pattern.startsWith('*.') && name.endsWith(pattern.slice(1))) return fault;
    }
    return this.#regional(name);
  }

  #regional(name: string): NameFault | undefined {
    if (this.#regions.size === 0 || !isAwsHost(name)) return undefined;
    const address = addressOfHost(name);
    const names = address && name.includes(address.region) ? this.#regions.get(address.region) : undefined;
    if (address === undefined || names === undefined) return undefined;
    return names.services === undefined || names.services.includes(address.signingName) ? names.fault : undefined;
  }
}
