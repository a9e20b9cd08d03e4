import type { Operation } from '../../core/engine/operation.ts';

/**
 * Returns the `state` of GET /operations. Its field names are a released API, so they do not track those of
 * `Operation`. It flattens `request` and `home` into the top level, and omits task tokens.
 */
export function toReleasedState(operation: Operation): object {
  const { request, home, steps, rounds, database, abort, standingNoReturns, rollback, eventCount, ...rest } = operation;
  return {
    ...rest,
    ...toReleasedRequest(request),
    ...toReleasedHome(home),
    steps: [...steps.values()].map(({ acts, progress, lastCancellation, retryCount, ...step }) => ({
      ...step,
      acted: acts,
      looked: progress,
      cancelled: lastCancellation,
      retries: retryCount,
    })),
    rounds: rounds.map(({ taskToken: _, lastPageStage, decision, ...round }) => ({
      ...round,
      paged: lastPageStage,
      decision: decision && renameKey(decision, 'outcome', 'what'),
    })),
    database: database && renameKey(database, 'previousMovement', 'before'),
    abort: abort && renameKey(abort, 'clickId', 'click'),
    closedBy: standingNoReturns,
    undone: rollback,
    size: eventCount,
  };
}

function toReleasedRequest(request: Operation['request']): object {
  const { musterVersion, revision, notCountedReason, lockOverride, locksSinceRequest, ...rest } = request;
  return {
    ...rest,
    tool: musterVersion,
    replaced: revision,
    notCounted: notCountedReason,
    override: lockOverride,
    lockedSince: locksSinceRequest,
  };
}

function toReleasedHome(home: Operation['home']): object {
  const { fenceActs, lastObservation, states, answeredAt, openedAt, restoration, ...rest } = home;
  return {
    ...rest,
    fenceActed: fenceActs,
    home: lastObservation,
    homeStates: states.map((state) => renameKey(state, 'state', 'is')),
    homeAnsweredAt: answeredAt,
    homeOpenedAt: openedAt,
    homeRestored: restoration,
  };
}

function renameKey<T extends object>(value: T, key: keyof T, releasedKey: string): object {
  const { [key]: field, ...rest } = value;
  return { ...rest, [releasedKey]: field };
}
