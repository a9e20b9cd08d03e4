/**
 * An API that a move needs in order to connect users to the writer. Best-effort calls do not count. Each kind of
 * compute, traffic and switch declares its needs in its rules, and core/plan/assessment/needs.ts collects them for a move.
 */
export type Need = RegionNeed | DriverNeed;

export interface RegionNeed {
  /** The API that is needed. `compute` covers the APIs that scale the application's services (`ComputeRules.neededApi`). */
  readonly api: 'rds' | 'compute' | 'route-53';
  readonly region: string;
}

export interface DriverNeed {
  readonly api: 'switch-driver';
  /** The switch's name in muster.yaml, or `TRAFFIC_SWITCH_NAME`. */
  readonly name: string;
  /** The display name of the service or driver that sets the switch, for use within a sentence. */
  readonly title: string;
}
