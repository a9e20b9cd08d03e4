import type { Config } from '../base/config/schema.ts';
import { matchTypedName, normalizeTypedName } from '../base/name-matching.ts';
import { MAX_REASON_LENGTH } from '../base/reason-length.ts';
import { truncateText } from '../base/shorten.ts';
import type { LedgerEvent, PersonLock } from '../events/events.ts';

declare module '../events/events.ts' {
  interface EventData {
    /** lock#: a person locked the application. `command` is Slack's id of the command, used to ignore duplicate deliveries. */
    'lock-set': { readonly reason: string; readonly command: string };
    /** lock#: a lock was removed. `of` is the person who had set it. */
    'lock-lifted': { readonly of: string; readonly command: string };
    /**
     * lock#: the operation has passed the lock check, so later locks do not block it. `override` is null if nothing was
     * locked.
     */
    'lock-passed': { readonly operation: string; readonly override: LockOverride | null };
  }
}

/**
 * Returns the locks in force, oldest first, from the events of lock#. Each person has at most one. A new lock replaces
 * the old one, which is also how people keep a lock after a reminder.
 */
export function listActiveLocks(events: readonly LedgerEvent[]): readonly PersonLock[] {
  return events.reduce<readonly PersonLock[]>((locks, event) => {
    switch (event.type) {
      case 'lock-set': {
        const { seq, by, at, data } = event;
        // Truncate the reason, because older events may exceed the current length limit.
        const reason = truncateText(data.reason, MAX_REASON_LENGTH);
        return [...locks.filter((lock) => lock.by !== by), { seq, by, at, reason }];
      }
      case 'lock-lifted':
        return locks.filter(({ by }) => by !== event.data.of);
      default:
        return locks;
    }
  }, []);
}

/**
 * Picks the lock to remove: the named person's, or else the caller's own. So people remove another person's lock only
 * on purpose. A person is named by id, or as Muster shows them. A name that two owners share picks no lock.
 */
export function findLockToRemove(
  { people }: Pick<Config, 'people'>,
  locks: readonly PersonLock[],
  callerId: string,
  ownerName: string,
): PersonLock | undefined {
  const ownerIds = locks.map(({ by }) => by);
  const ownerId = ownerName === '' ? callerId : matchTypedName(ownerName.replace(/^@/, ''), ownerIds);
  if (ownerId !== undefined) return locks.find(({ by }) => by === ownerId);

  const namedLocks = locks.filter(({ by }) => {
    const name = people[by]?.name ?? by;
    return [name, `${name} (${by})`].map(normalizeTypedName).includes(normalizeTypedName(ownerName));
  });
  return namedLocks.length === 1 ? namedLocks[0] : undefined;
}

/**
 * The ages of a lock, in days, at which Muster sends reminders. Weekly ones follow, because a forgotten lock blocks
 * deploys.
 */
export const LOCK_REMINDER_DAYS = [1, 3, 7] as const;
