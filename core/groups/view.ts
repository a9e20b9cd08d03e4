import type { Config } from '../base/config/schema.ts';
import type { Identity } from '../base/people.ts';
import type { GroupRequest } from '../events/group-request.ts';
import type { WaveStage } from '../operation/groups/wave-stages.ts';
import type { Operation } from '../operation/operation.ts';

export interface GroupView {
  readonly group: GroupRequest;
  readonly members: readonly Operation[];
  /** The separate requests that move applications of the group in its place. */
  readonly ownMoves?: readonly Operation[];
  readonly config: Config;
  readonly now: string;
}

export type GroupButton = readonly [action: string, text: string, stage?: WaveStage | undefined];

export interface GroupStatus {
  readonly headline: string;
  readonly lines: readonly string[];
  /** The lines about deadlines, which the notification repeats. */
  readonly deadlines?: readonly string[];
  readonly buttons: readonly GroupButton[];
  readonly peopleToNotify: readonly Identity[];
  /** One deduplication key for each member that the newest question concerns, or one for the end. */
  readonly notificationKeys: readonly string[];
  /** The keys of all open questions, if a wave may have earlier ones. */
  readonly openKeys?: readonly string[];
}
