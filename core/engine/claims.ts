import type { UsersObserved } from '../plan/users.ts';
import type { Block } from './format/block-kit.ts';
import type { Outage } from './report.ts';

/** What a message says about users, as data. Programs compare this with the truth, and read no sentence. */
export interface MessageClaims {
  /** `at_s`: when it was observed, in Unix seconds. */
  readonly users?: Pick<UsersObserved, 'canWrite' | 'regions'> & { readonly at_s: number };
  /** In a list of applications: one of those that the block names. The claims hold for all of them. */
  readonly rowOf?: string;
  /** The most that is, or would be, lost. Null if that is unknown. */
  readonly loss_s?: number | null;
  /** `expected` is the upper end of a request's estimate. */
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

/** Puts the claims into the block's id, which no person sees. They stay far below its 255 characters. */
export const withClaims = (block: Block, claims: MessageClaims): Block =>
  Object.keys(claims).length === 0 ? block : { ...block, block_id: `${BLOCK_ID_PREFIX}${JSON.stringify(claims)}` };

export function readMessageClaims(blocks: readonly { readonly block_id?: unknown }[]): MessageClaims {
  const id = blocks.map(({ block_id }) => String(block_id)).find((blockId) => blockId.startsWith(BLOCK_ID_PREFIX));
  return id === undefined ? {} : (JSON.parse(id.slice(BLOCK_ID_PREFIX.length)) as MessageClaims);
}
