import type { DriverTraffic } from '../base/config/traffic-zone.ts';
import { swapSides } from '../base/side.ts';
import { NO_NOTICES, type TrafficRules } from './rules.ts';

/** The rules that all switch drivers share. Muster assumes that the system behind a driver can fail over by itself. */
export const createDriverRules = (traffic: DriverTraffic): TrafficRules => ({
  exclusiveResources: [],
  accountResources: [],
  configProblems: [],
  propagation_s: 60,
  canFailOverWithoutMuster: true,
  canRouteByLocation: false,
  rewrittenNames: [],
  failbackExtras: { planFields: {}, notices: [] },
  isRoutedHome: null,
  reverseSides: () => swapSides(traffic),
  findMoveBlocker: () => undefined,
  canFailOverWhenHomeStops: () => true,
  listForeignSets: () => [],
  buildNotices: () => NO_NOTICES,
});
