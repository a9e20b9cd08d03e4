import type { ApplicationConfig } from '../base/config/schema.ts';
import { APPLICATION_CHANGING_KINDS } from '../base/kinds.ts';
import { mayMove } from '../base/mode.ts';
import { getSide } from '../base/side.ts';
import { formatCountNouns, getComputeRules } from '../compute/kinds.ts';
import { isRebuildOnly } from '../data/rebuild.ts';
import type { PersonLock } from '../events/events.ts';
import type { Operation } from '../operation/operation.ts';
import { getApprovedApp } from '../plan/terms.ts';
import { formatRunningOperation } from './deploys.ts';
import type { HomeDatabaseRisk } from './home-database.ts';

export interface DeployState {
  readonly application: string;
  /** The only region that the deployment changes. Undefined if it may change both. */
  readonly region: string | undefined;
  /** The newest operation. Undefined if there never was one. */
  readonly newestOperation: Operation | undefined;
  readonly fenceHolder: Operation | undefined;
  /** The region whose fence an unfinished move with `keep` has ended. Its workers must stay stopped. */
  readonly keptRegion?: string | undefined;
  readonly locks: readonly PersonLock[];
}

export interface DeployBlocker {
  readonly application: string;
  readonly because: 'operation' | 'fence' | 'lock' | HomeDatabaseRisk;
  /** Why the deploy is blocked, and what will unblock it. */
  readonly why: string;
}

export function listDeployBlockers(
  { application, region, newestOperation, fenceHolder, keptRegion, locks }: DeployState,
  getPersonName: (id: string) => string,
): readonly DeployBlocker[] {
  const isApplicationChanging =
    newestOperation !== undefined &&
    newestOperation.ended === undefined &&
    APPLICATION_CHANGING_KINDS.includes(newestOperation.plan.kind);
  return [
    ...(isApplicationChanging && !isOnlySourceOf(newestOperation, region)
      ? [{ because: 'operation', why: describeOperation(newestOperation, region) } as const]
      : []),
    ...(fenceHolder !== undefined && (region === undefined || region === fenceHolder.plan.from)
      ? [{ because: 'fence', why: describeFence(fenceHolder, region !== undefined) } as const]
      : []),
    ...(keptRegion !== undefined && !isApplicationChanging && (region === undefined || region === keptRegion)
      ? [
          {
            because: 'fence',
            why: `both databases may take writes, and a deployment would start more writers in ${keptRegion}: choose a database first, as /dr status ${application} shows`,
          } as const,
        ]
      : []),
    ...locks.map(
      ({ by, at, reason }) =>
        ({
          because: 'lock',
          why: `${getPersonName(by)} locked it at ${at.slice(0, 16).replace('T', ' ')} UTC (${reason}): wait for /dr unlock ${application}`,
        }) as const,
    ),
  ].map((blocker) => ({ application, ...blocker }));
}

/** A reprotect only copies from the writer's region. A failback goes on to start the other region's image, so it blocks both. */
const isOnlySourceOf = ({ plan }: Operation, region: string | undefined): boolean =>
  isRebuildOnly(plan) && region !== undefined && region !== plan.to;

function describeOperation(operation: Operation, region: string | undefined): string {
  const { application, abort, noReturn, plan, rounds, steps } = operation;
  const why = `${formatRunningOperation(operation)}: wait until it has ended`;
  const isUnapproved =
    rounds.length > 0 && rounds.every(({ decision }) => (decision?.outcome ?? 'expired') === 'expired');
  if (isUnapproved && !abort)
    return `${why}. It is not approved yet, so to deploy now, type /dr decline ${application}`;

  const isCopying = steps.has('recreate-home') && steps.get('await-sync')?.status !== 'done';
  return isCopying && !abort && !noReturn && region === plan.from && region !== plan.to
    ? `${why}. To deploy now, type /dr abort ${application}. AWS continues its copy, and a new failback uses it`
    : why;
}

function describeFence(holder: Operation, isRegionNamed: boolean): string {
  const { application, id, plan } = holder;
  const app = getApprovedApp(holder);
  const why = `${plan.from} is fenced since ${id}, and a deployment would start ${formatCountNouns(app)} there: deploy only to ${plan.to}, and check with /dr may-deploy ${application} ${plan.to}`;
  return isRegionNamed && app !== undefined ? withImageUpdates(why, app, plan.from) : why;
}

export function buildHomeDatabaseBlocker(
  { application, region }: DeployState,
  app: ApplicationConfig,
  because: HomeDatabaseRisk,
): DeployBlocker {
  const { home, standby } = app;
  const meanwhile = `Until then, deploy only to ${standby}, and check with /dr may-deploy ${application} ${standby}`;
  const guide = mayMove(app)
    ? `/dr status ${application} shows the next step`
    : `npx --no-install muster runbook ${application} writes the steps`;
  const why = {
    'old-database': `the writer in ${standby} is in use, and the database in ${home} does not follow it. A deployment to ${home} could write to that old database. This ends when ${home} replicates from ${standby}, or ${application} is back in ${home}: ${guide}. ${meanwhile}`,
    unobserved: `Muster cannot tell whether ${application} has moved to ${standby}, so a deployment to ${home} could write to an old database. This ends when Muster sees which writer is in use: check again in a minute, or read /dr status ${application}. ${meanwhile}`,
  }[because];
  return {
    application,
    because,
    why: region !== undefined && because === 'old-database' ? withImageUpdates(why, app, home) : why,
  };
}

function withImageUpdates(why: string, app: ApplicationConfig, region: string): string {
  if (app.services.length === 0) return why;
  const updates = app.services.map((service) =>
    getComputeRules(service).formatImageUpdate(getSide(app, region), region),
  );
  return [why, `To update the image in ${region} without raising its count:`, ...updates].join('\n');
}
