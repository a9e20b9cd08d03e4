/**
 * Lambda refuses a reserved concurrency of 0 beside provisioned concurrency, so a stop removes that. It first records
 * each count in a tag of the function, where every later start finds it: an undo, a failback, or a person.
 */
export const PROVISIONED_TAG_PREFIX = 'muster:provisioned:';

/** Returns the aliases and versions whose provisioned concurrency a stop has removed, with their counts. */
export const listRemovedProvisions = (tags: Readonly<Record<string, string>>): readonly (readonly [string, number])[] =>
  Object.entries(tags)
    .filter(([key]) => key.startsWith(PROVISIONED_TAG_PREFIX))
    .map(([key, count]) => [key.slice(PROVISIONED_TAG_PREFIX.length), Number(count)]);
