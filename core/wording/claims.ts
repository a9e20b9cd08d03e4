import type { Outage } from '../events/report.ts';
import type { UsersObserved } from '../plan/placement/users.ts';
import type { Block } from './block-kit.ts';

/**
 * A machine-readable copy of what a message states. Automated checks compare it with the real state without parsing
 * text.
 */
export interface MessageClaims {
  /** Whether users can write, and in which regions. `at_s` is the time of the observation, in Unix seconds. */
  readonly users?: Pick<UsersObserved, 'canWrite' | 'regions'> & { readonly at_s: number };
  /** In a status list, one of the applications that this block names. The claims apply to all applications in the block. */
  readonly rowOf?: string;
  /** The upper bound of the actual or expected data loss. Null if it is unknown. */
  readonly loss_s?: number | null;
  /** The stated downtime. The bound `expected` marks the upper end of a request's estimate. */
  readonly downtime?: { readonly bound: Outage['bound'] | 'expected'; readonly seconds: number };
}

const BLOCK_ID_PREFIX = 'claims:';

export const toUserClaims = ({
  at,
  canWrite,
  regions,
  writeDoubt,
  isNameClosed,
  mayAllFail,
}: Pick<UsersObserved, 'mayAllFail' | 'isNameClosed' | 'at' | 'writeDoubt' | 'canWrite' | 'regions'>): MessageClaims =>
  canWrite === 'unknown' ||
  (canWrite === 'all' && isNameClosed) ||
  (canWrite === 'some' && (mayAllFail || writeDoubt !== undefined))
    ? {}
    : { users: { canWrite, regions, at_s: Math.floor(Date.parse(at) / 1000) } };

/** Stores the claims in the invisible `block_id`. They stay far below Slack's limit of 255 characters. */
export const withClaims = (block: Block, claims: MessageClaims): Block =>
  Object.keys(claims).length === 0 ? block : { ...block, block_id: `${BLOCK_ID_PREFIX}${JSON.stringify(claims)}` };

export function readMessageClaims(blocks: readonly { readonly block_id?: unknown }[]): MessageClaims {
  const id = blocks.map(({ block_id }) => String(block_id)).find((blockId) => blockId.startsWith(BLOCK_ID_PREFIX));
  return id === undefined ? {} : (JSON.parse(id.slice(BLOCK_ID_PREFIX.length)) as MessageClaims);
}
