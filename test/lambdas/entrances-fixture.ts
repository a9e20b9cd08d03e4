import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Entrance } from '../../core/base/config/traffic.ts';
import { requireZone } from '../../core/base/config/traffic-zone.ts';

export const API = 'api.example.org';

/** Gives the application the further entrance api.example.org. */
export function withApiEntrance(app: ApplicationConfig, change: Partial<Entrance> = {}): ApplicationConfig {
  const buildTarget = (region: string) => ({ target: `api-1.${region}.elb.amazonaws.com`, zoneId: 'Z0ELB' });
  const api = {
    record: API,
    names: [],
    ipv6: false,
    home: buildTarget(app.home),
    standby: buildTarget(app.standby),
    healthUrl: `https://${API}/health`,
    ...change,
  };
  return { ...app, traffic: { ...requireZone(app.traffic), entrances: [api] } };
}
