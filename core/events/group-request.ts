/** An application of a group that the request does not move. */
export interface LeftOutMember {
  readonly application: string;
  /** The wave's number, starting at 1. */
  readonly wave: number;
  readonly why: string;
  /** True if the application had its own operation running. Later waves still wait for the application. */
  readonly isAwaited?: true;
  /** True if the application already ran in the move's target, which for a wave is home. Absent before ledger version 4. */
  readonly isInStandby?: true;
}

/**
 * One request for many applications: the promote of a whole group, or the failback of one of its waves. Each of their
 * operations records it in full, so a group needs no stream.
 */
export interface GroupRequest {
  /** Made like an operation's id, with the group's name in place of an application's. */
  readonly id: string;
  readonly name: string;
  readonly members: readonly { readonly application: string; readonly wave: number; readonly operation: string }[];
  readonly leftOut: readonly LeftOutMember[];
}

export type GroupMoveKind = 'promote' | 'failback';

/** Returns whether the request is the failback of a wave. Its id begins with its kind, as an operation's does. */
export const isWaveRequest = (group: Pick<GroupRequest, 'id'> | undefined): boolean =>
  group?.id.startsWith('failback-') === true;

export const getGroupMoveKind = (group: Pick<GroupRequest, 'id'>): GroupMoveKind =>
  isWaveRequest(group) ? 'failback' : 'promote';

/** Returns what people type after `approve` or `watch`. In those commands, a group's name means its promote. */
export const getCommandTarget = (group: GroupRequest): string => (isWaveRequest(group) ? group.id : group.name);

/** Returns what the request moves: `the group store`, or `wave 1 of the group store`. */
export const formatGroupSubject = (group: GroupRequest): string =>
  `${isWaveRequest(group) ? `wave ${group.members[0]?.wave} of ` : ''}the group ${group.name}`;

/** Returns the request's title, such as `REAL promote of the group store`. */
export const formatGroupTitle = (group: GroupRequest): string =>
  `REAL ${getGroupMoveKind(group)} of ${formatGroupSubject(group)}`;
