import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import type { RegionalServices } from './services.ts';

/** Returns the name of the proxy in front of a side's database, which is the database's own. */
export const getProxyName = ({ database }: ApplicationConfig, side: Side): string =>
  'home' in database ? database[side].toLowerCase() : '';

/** Creates a proxy that reaches a side's database. With `SeedChanges.usesProxies`, the tasks connect through it. */
export function seedUsedProxy(app: ApplicationConfig, side: Side, { rds }: RegionalServices): void {
  const name = getProxyName(app, side);
  const instance = { Type: 'RDS_INSTANCE', RdsResourceId: name, TargetHealth: { State: 'AVAILABLE' } } as const;
  const targets =
    app.database.kind === 'aurora-global'
      ? [{ Type: 'TRACKED_CLUSTER', RdsResourceId: name } as const, { ...instance, RdsResourceId: `${name}-1` }]
      : [instance];
  rds.seedProxy(app[side], name, 'available', [], targets);
  rds.keepProxyPool(app[side], name);
}
