import { known, unknown } from '../../base/observed.ts';
import { type Refusal, refuse } from '../../base/refusals.ts';
import { err, ok, type Result } from '../../base/result.ts';
import type { DatabasePlan, FailbackDecision, FailbackFacts } from '../database-plan.ts';
import { isStandalone } from '../database-state.ts';
import { checkTargetServes } from '../failed-database.ts';
import { type Rebuild, toClusterArn } from '../rebuild.ts';
import type { AuroraApp } from './config.ts';
import { evaluateHomeDatabase, type HomeDatabaseState } from './home-state.ts';
import { checkNoMoveElsewhere } from './plan.ts';

export function planAuroraFailback(app: AuroraApp, facts: FailbackFacts): Result<FailbackDecision, Refusal> {
  const homeState = evaluateHomeDatabase(app, facts);
  const planResult = planForHomeState(app, facts, homeState);
  if (!planResult.ok) return planResult;
  return ok({
    plan: planResult.value,
    why:
      homeState.state === 'rejoined' && facts.isHomeDatabaseUnused
        ? UNUSED_HOME_REASON
        : REASON_BY_STATE[homeState.state as keyof typeof REASON_BY_STATE],
    notices: STATES_WITH_NOTICE.has(homeState.state) ? [`${homeState.why}.`] : [],
    warnings: [
      ...(homeState.state === 'stale'
        ? [`Unreplicated writes in ${app.home} survive only in a snapshot. Muster does not merge them.`]
        : []),
      ...(homeState.state !== 'home-writes' && hasLeftGlobalEndpoint(app, facts)
        ? [
            'The application must use the global writer endpoint before the switchover. It writes to the standby cluster’s own endpoint now, and users could not write until they are moved home.',
          ]
        : []),
    ],
    isWriterHome: homeState.state === 'home-writes',
    // If the writer is already home, the loss is unknown: a manual failover may lose writes, and records no count.
    loss_s: homeState.state === 'home-writes' ? unknown('the writer was moved home before this failback') : known(0),
  });
}

/** Returns whether a detach has forced an application that uses the global writer endpoint onto another one. */
const hasLeftGlobalEndpoint = (app: AuroraApp, { database }: FailbackFacts): boolean =>
  app.database.writesThrough === 'global' && database?.known === true && isStandalone(database.value);

function planForHomeState(
  app: AuroraApp,
  facts: FailbackFacts,
  homeState: HomeDatabaseState,
): Result<DatabasePlan, Refusal> {
  const { application } = facts;
  const region = app.home;
  switch (homeState.state) {
    case 'unreachable':
      return err(refuse('home-unreachable', { application, region, why: homeState.why }));
    case 'two-writers':
    case 'routing-unclear':
      return err(refuse(homeState.state, { application, region, why: homeState.why, command: 'failback' }));
    case 'stale':
      return planRebuild(app, facts, { stale: { arn: homeState.home.arn, id: homeState.home.id ?? '' } });
    case 'gone':
    case 'unfinished':
      return planRebuild(app, facts, { stale: null });
    case 'elsewhere':
      return err(refuse('writer-elsewhere', { application, why: homeState.why }));
    case 'rejoined':
    case 'resynchronising':
    case 'home-writes': {
      const observed = facts.database?.known === true ? facts.database.value : undefined;
      if (observed === undefined)
        return err(refuse('database-unobservable', { region: app.standby, why: 'it was not seen' }));
      const targetRefusal = checkNoMoveElsewhere(application, observed, homeState.home.arn);
      if (targetRefusal !== undefined) return err(targetRefusal);

      const isWriterHome = homeState.state === 'home-writes';
      const failureRefusal = isWriterHome ? undefined : checkTargetServes(homeState.home, region);
      if (failureRefusal !== undefined) return err(failureRefusal);

      return ok({
        method: isWriterHome ? 'adopt' : 'switchover',
        fallback: null,
        globalCluster: observed.globalCluster,
        targetArn: homeState.home.arn,
        writerArn:
          isWriterHome && facts.databaseChoice === undefined
            ? homeState.home.arn
            : observed.standbyCluster.known
              ? observed.standbyCluster.value.arn
              : null,
        callRegion: isWriterHome ? app.home : app.standby,
      });
    }
  }
}

/** Plans a failback that first recreates home's cluster as a secondary of the writer, under its name in muster.yaml. */
function planRebuild(
  { database, home, standby }: AuroraApp,
  facts: FailbackFacts,
  rebuild: Rebuild,
): Result<DatabasePlan, Refusal> {
  const observedCluster = facts.database?.known === true ? facts.database.value.standbyCluster : undefined;
  const writerCluster = observedCluster ?? unknown('it was not seen');
  if (!writerCluster.known) return err(refuse('database-unobservable', { region: standby, why: writerCluster.why }));
  const writerArn = writerCluster.value.arn;
  return ok({
    method: 'switchover',
    fallback: null,
    globalCluster: database.globalCluster,
    targetArn: toClusterArn(writerArn, home, database.home),
    writerArn,
    callRegion: standby,
    rebuild,
  });
}

const UNUSED_HOME_REASON = 'The database in muster.yaml moves home by switchover, but home’s services do not use it.';

const REASON_BY_STATE = {
  rejoined: 'Home follows the writer again, so the database moves home by switchover and loses nothing.',
  resynchronising:
    'Home does not have everything yet: Muster waits until it does, asks for approval again, and then moves the writer home by switchover.',
  'home-writes': 'The writer is home already: only what remains is done.',
  stale:
    'Home’s database has diverged: Muster keeps it in a snapshot, asks for approval again before it is deleted, rebuilds it from the writer, waits until it follows, and then moves the writer home by switchover.',
  gone: 'Home has no database: Muster makes it again from the writer, waits until it follows, and then moves the writer home by switchover.',
  unfinished:
    'A rebuild of home’s database has begun: Muster finishes it, waits until it follows, and then moves the writer home by switchover.',
} as const;

const STATES_WITH_NOTICE: ReadonlySet<HomeDatabaseState['state']> = new Set([
  'resynchronising',
  'stale',
  'gone',
  'unfinished',
]);
