import { ROUTE_53_REGION } from '../../aws/record-sets.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { mayMove } from '../../base/mode.ts';

/**
 * Returns how to change to the strategy `stop` if the loss of home would also stop the record changes, or else
 * undefined. `stop` cannot serve from both regions, and `adopt-record` refuses a mode below `move`.
 */
export function formatStopAdvice(appName: string, app: ApplicationConfig): string | undefined {
  if (app.traffic.strategy !== 'record' || app.home !== ROUTE_53_REGION || servesBoth(app)) return undefined;
  return `${mayMove(app) ? '' : 'when you write mode: move, '}change traffic.strategy to stop, which moves users while ${ROUTE_53_REGION} is lost: follow docs/start/traffic.md, section "From your live record to the pair", which ends with npx --no-install muster adopt-record ${appName}`;
}
