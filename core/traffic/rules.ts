import type { Dials } from '../aws/dials.ts';
import type { RecordSetSummary } from '../aws/record-sets.ts';
import type { ServiceObserved, TrafficObserved } from '../aws/topology.ts';
import type { ApplicationConfig, KeyProblem, TrafficConfig } from '../base/config/schema.ts';
import type { Need } from '../base/need.ts';
import type { Observed } from '../base/observed.ts';

export type TrafficOf<Strategy> = Extract<TrafficConfig, { strategy: Strategy }>;

/** What a plan stores of the traffic. Its hash covers every field. */
export interface TrafficPlan {
  /** `none`: the operation moves no traffic. */
  readonly strategy: TrafficConfig['strategy'] | 'none';
  readonly record: string;
  /** Further names that move with it. Left out if there are none. */
  readonly names?: readonly string[];
  readonly target: string;
  /** Strategy `stop`: what happens to the flag that holds users in the standby. Left out if it is set. */
  readonly flag?: 'lifted';
  /** The dials that a failback restores. Left out unless both regions serve behind an accelerator. */
  readonly dials?: Dials;
}

/** What a take-out or a put-back sets: the standby's health check, or the dials. */
export type RotationSwitch =
  | { readonly healthCheckId: string; readonly dials?: never }
  | { readonly dials: Dials; readonly healthCheckId?: never };

/** How a strategy takes the standby of two serving regions out, and puts it back. */
export interface RotationRules {
  /** The service of AWS that routes users. */
  readonly serviceName: string;
  readonly apiRegion: string;
  /** What a promote does with a standby that is out, as a sentence. */
  readonly promoteNotice: string;
  /** Why users may still reach a standby that is out, although home works. */
  readonly leakCause: string;
  planSwitch(isOut: boolean, recordedDials: Dials | undefined): RotationSwitch;
  /** Returns the commands that do it without Muster. */
  listCommands(isOut: boolean): readonly string[];
}

export interface TrafficMoveInput {
  readonly from: string;
  readonly to: string;
  readonly traffic: TrafficPlan;
}

/** How a plan moves users. It follows from the stored plan alone, so messages need no muster.yaml. */
export interface TrafficMove {
  readonly region: string;
  readonly calls: readonly string[];
  /** A plan objects while one of these fails. Empty if the calls go to a data plane that outlasts a lost region. */
  readonly needs: readonly Need[];
  /** What the calls change, for people. */
  readonly changeText: string;
  /** The move is complete only once a pin holds it. */
  readonly needsPin: boolean;
  readonly adviceBeforeRetry: readonly string[];
}

/** What a plan has observed of the traffic. `recordSets` is left out if they were not read. */
export interface TrafficFacts {
  readonly recordSets?: Observed<readonly RecordSetSummary[]>;
  readonly traffic: Observed<TrafficObserved>;
  readonly standbyServices?: readonly Observed<ServiceObserved>[];
}

export interface TrafficNotices {
  /** They may change the decision. */
  readonly warnings: readonly string[];
  readonly notices: readonly string[];
  /** Users stay where they are until an API of AWS answers again. */
  readonly isDowntimeOpen: boolean;
}

export const NO_NOTICES: TrafficNotices = { warnings: [], notices: [], isDowntimeOpen: false };

/** A value of muster.yaml, and its path below `traffic`. */
interface TrafficConfigEntry {
  readonly path: readonly string[];
  readonly value: string;
}

/** The rules of one application's strategy. All are pure. */
export interface TrafficRules {
  /** What a move writes to beside the names, and no second application may name. One resource has one `label`. */
  readonly exclusiveResources: readonly (TrafficConfigEntry & { readonly label: string })[];
  /** What belongs to one account beside the hosted zone. Applications of that account may share it. */
  readonly accountResources: readonly TrafficConfigEntry[];
  /** Their paths begin below `traffic`. */
  readonly configProblems: readonly KeyProblem[];
  /** Seconds from the change until Route 53 answers with the other region. The TTL comes on top. */
  readonly propagation_s: number;
  /** Route 53 may move users by itself, and back when home answers again. */
  readonly canFailOverWithoutMuster: boolean;
  /** Its record sets may answer by a resolver's place. */
  readonly canRouteByLocation: boolean;
  /** The names whose record sets a move writes. */
  readonly rewrittenNames: readonly string[];
  /** What the plan of a failback stores and says beyond that of any strategy. */
  readonly failbackExtras: {
    readonly planFields: Pick<TrafficPlan, 'flag'>;
    readonly notices: readonly string[];
    /** Returns a warning if the failback does not restore the switch as the promote found it. */
    readonly findSettingWarning?: (
      before: string,
      regions: { readonly home: string; readonly standby: string },
    ) => string | undefined;
  };
  /** Returns whether the switch still leads home. Null if the record sets do not show that. */
  readonly isRoutedHome: ((sets: readonly RecordSetSummary[]) => boolean) | null;
  reverseSides(): TrafficConfig;
  /** Returns why users of these record sets would not follow a move, or undefined if they would. */
  findMoveBlocker(sets: readonly RecordSetSummary[]): string | undefined;
  /** Returns whether Route 53 moves the users of these sets as soon as home's tasks stop. */
  canFailOverWhenHomeStops(sets: readonly RecordSetSummary[]): boolean;
  /** Returns the sets that lead to no load balancer of muster.yaml, although they are no fault. */
  listForeignSets(sets: readonly RecordSetSummary[]): readonly RecordSetSummary[];
  /** Returns what the plan of a promote tells approvers. */
  buildNotices(from: string, to: string, facts: TrafficFacts): TrafficNotices;
}

/** How people move users to one side without Muster. */
export interface TrafficRunbook {
  /** Lines for bash, with the real names. */
  readonly commands: readonly string[];
  /** What people do if users do not arrive. */
  readonly troubleshooting: string;
  /**
   * Defines `check_traffic`, `route_to_standby` and `route_home`, and for a lost standby `is_routed_home` and
   * `force_route_home`. It takes values of muster.yaml only from the next two.
   */
  readonly script: string;
  /** Replaces `script` with `deployment.entrance: api-gateway`. */
  readonly gatewayScript?: string;
  readonly variables: Readonly<Record<string, string>>;
  /** Each becomes a function that calls its argument with the variables of each entry. */
  readonly bashLoops: Readonly<Record<string, readonly Readonly<Record<string, string>>[]>>;
}

/** A row of the table in kinds.ts. */
export interface TrafficKind<Config> {
  /** The one region whose API can move users away. Null if they can leave any lost region. */
  readonly apiRegion: string | null;
  /** Null unless it can send users to both regions at once, as `serves: both` needs. */
  readonly createRotation: ((traffic: Config, app: ApplicationConfig) => RotationRules) | null;
  describeMove(plan: TrafficMoveInput, recordNamesText: string): TrafficMove;
  createRules(traffic: Config): TrafficRules;
}
