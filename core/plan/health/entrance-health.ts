/** `users` is the public name, and `standby` the entrance's load balancer there. */
export const ENTRANCE_PLACES = ['users', 'standby'] as const;
export type EntrancePlace = (typeof ENTRANCE_PLACES)[number];

/** What the watch last saw of a further entrance's `healthUrl` at one place. It changes messages, and no decision. */
export interface EntranceHealth {
  readonly record: string;
  readonly url: string;
  readonly place: EntrancePlace;
  /** `unseen`: the answer says nothing about users, as at a sign-in page. */
  readonly state: 'passes' | 'fails' | 'unseen';
  /** The first answer in this state, or why it says nothing. */
  readonly detail: string;
  readonly since: string;
  readonly hasPassed: boolean;
  /** True from the message about a failure to the one about its end. */
  readonly isReported: boolean;
  /** True while a service at `desired: 0` explains the failure. */
  readonly isExplained?: boolean;
  /** When that explanation ended. The service needs time to start, so the wait for the message begins again. */
  readonly unexplainedSince?: string;
}

export const listFailingEntrances = (
  entrances: readonly EntranceHealth[] | undefined,
  place: EntrancePlace,
): readonly EntranceHealth[] => entrances?.filter((one) => one.place === place && one.state === 'fails') ?? [];

/** Returns a clause such as `api.example.com fails (HTTP 503)`, or undefined if no entrance fails at that place. */
export const formatFailingEntrances = (
  entrances: readonly EntranceHealth[] | undefined,
  place: EntrancePlace,
): string | undefined =>
  listFailingEntrances(entrances, place)
    .map(({ record, detail }) => `${record} fails (${detail})`)
    .join(', and ') || undefined;

/** Returns whether the watch sees what the entrance's users get. */
export const isEntranceWatched = (entrances: readonly EntranceHealth[] | undefined, record: string): boolean =>
  entrances?.some((one) => one.record === record && one.place === 'users' && one.state !== 'unseen') === true;
