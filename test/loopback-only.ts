import dns from 'node:dns';
import { Resolver } from 'node:dns/promises';

/**
 * Runs before every test file. Muster's probes ask the resolvers of muster.yaml, which are public ones in the example. A
 * test that reaches a probe without a stand-in (test/lambdas/web.ts) must not send anything to them. Nor may a
 * call of the SDK without a stand-in find AWS, where a developer's own credentials would be valid.
 */
const MARK = Symbol.for('muster.loopback-only');
const { setServers } = Resolver.prototype;
const { lookup } = dns;
const LOCAL_NAME = /(^|\.)localhost$|^127\.[\d.]+$|^0\.0\.0\.0$|^::1?$/;

if (!(MARK in setServers)) {
  Resolver.prototype.setServers = Object.assign(
    function (this: Resolver, servers: readonly string[]): void {
      const outside = servers.find((server) => !/^(127\.|\[?::1\b)/.test(server));
      if (outside !== undefined) throw new Error(`a test may not ask the resolver ${outside}`);
      setServers.call(this, servers);
    },
    { [MARK]: true },
  );

  dns.lookup = ((name: string, ...rest: [() => void]) => {
    if (LOCAL_NAME.test(name)) return lookup(name, ...rest);
    const error = Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND', hostname: name });
    setImmediate(rest.at(-1) as (error: Error) => void, Object.assign(error, { isRefusedByTests: true }));
  }) as typeof lookup;
}
