import { coversHost, listRecordNames } from '../../core/aws/alias.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { hasZone } from '../../core/base/config/traffic-zone.ts';
import { getSide, type Side } from '../../core/base/side.ts';
import { type Admission, type Closure, SECRET_HEADER } from '../application/admission.ts';
import type { SeedChanges } from './seed-changes.ts';
import type { RegionalServices } from './services.ts';

/** Returns whether the load balancer is internal. AWS prefixes the DNS name of an internal ALB with `internal-`. */
export const isInternal = ({ traffic }: ApplicationConfig, side: Side): boolean =>
  /^(dualstack\.)?internal-/i.test(traffic[side].target);

const getClosure = (app: ApplicationConfig, side: Side, { closed }: SeedChanges): Closure | undefined =>
  isInternal(app, side) ? 'drop' : closed;

export const getAdmission = (app: ApplicationConfig, changes: SeedChanges): Admission => ({
  getClosure: (region) => getClosure(app, getSide(app, region), changes),
  // Muster replaces the default action of that listener, so the 403 cannot be there.
  isClosedByWebAcl: app.listener !== undefined,
  isFrontClosed: changes.isFrontClosed === true,
  writeNeedsSecret: app.verify.headers !== undefined,
});

/** Returns whether `host` is a DNS name of the team that is not among the records that a move changes. */
export const isBesideRecord = ({ traffic }: ApplicationConfig, host: string): boolean =>
  !listRecordNames(traffic).some((name) => coversHost(name, host)) && !host.endsWith('.amazonaws.com');

/**
 * Returns whether the health endpoint is on another host, which the sandbox models as a CDN with `traffic.record` as
 * its origin.
 */
export const isBehindCdn = (app: ApplicationConfig): boolean =>
  hasZone(app.traffic) && isBesideRecord(app, new URL(app.verify.healthUrl).hostname);

/** Creates the secret of `verify.headers`. Applications may share one. */
export function seedSecretHeaders({ standby, verify }: ApplicationConfig, { secrets }: RegionalServices): void {
  const name = verify.headers?.secret;
  if (name === undefined || secrets.valueIn(standby, name) !== undefined) return;
  secrets.createSecret({ name, region: standby, value: JSON.stringify({ [SECRET_HEADER.name]: SECRET_HEADER.value }) });
}
