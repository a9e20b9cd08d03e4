import { getHostToResolve } from '../../core/aws/alias.ts';
import type { DnsAnswer } from '../../core/aws/topology.ts';
import { type EntranceApp, listEntranceApps, splitAppByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { servesBoth } from '../../core/base/config/serves.ts';
import { hasZone } from '../../core/base/config/traffic-zone.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import { getDatabaseRules } from '../../core/data/kinds.ts';
import type { Note } from '../../core/events/notes.ts';
import { secondsSince } from '../../core/operation/waiting.ts';
import { findLastReroutingAt, findNewAnswerAt } from '../../core/steps/diagnosis/last-user.ts';
import { findSideByAddresses } from '../aws/traffic.ts';
import { startWaitBudget, withWaitBudget } from '../base/wait-budget.ts';
import { observeDnsAnswers } from '../checks/dns-answers.ts';
import { sampleHealth } from '../plan/health-requests.ts';
import type { Step, StepContext } from '../runner/step.ts';
import { checkWrite } from './verify/write.ts';

/** These requests serve only the report, so they must not hold up a poll. A late answer only widens the bound. */
const LOOKUP_TIMEOUT_MS = 250;
const WRITE_TIMEOUT_MS = 1_000;
/** The old region's tasks may need some seconds to find the new writer. */
const WRITES_TRIED_FOR_S = 30;

/** Once Muster has rerouted users, lets a step also note what shows the report when the last of them can write. */
export const withLastUserNotes = <Observation, Action, Data>(
  step: Step<Observation, Action, Data>,
): Step<Observation & { readonly lastUserNotes?: readonly Note[] }, Action, Data> => ({
  ...step,
  observe: async (context, previous) => {
    const [observation, ...notes] = await Promise.all([
      step.observe(context, previous),
      step.definition.id === 'switch-traffic' ? tryWritesInBothRegions(context) : [],
      ...splitAppByEntrance(context.app).map((app) => observeNewDnsAnswer(app, context)),
    ]);
    return { ...observation, lastUserNotes: notes.flat() };
  },
  listEventsToRecord: (observation, context) => {
    const { id } = step.definition;
    return [
      ...(step.listEventsToRecord?.(observation, context) ?? []),
      ...(observation.lastUserNotes ?? []).map(
        (note) => ({ type: 'step-noted', by: `step:${id}`, data: { step: id, note } }) as const,
      ),
    ];
  },
});

async function observeNewDnsAnswer(app: ApplicationConfig, { operation }: StepContext): Promise<readonly Note[]> {
  const { record } = app.traffic;
  if (!hasZone(app.traffic) || findLastReroutingAt(operation) === undefined) return [];
  if (findNewAnswerAt(operation, record) !== undefined) return [];

  const lookup = observeDnsAnswers(getHostToResolve(app), app.verify.resolvers, LOOKUP_TIMEOUT_MS);
  const isNew = await withWaitBudget(startWaitBudget(2 * LOOKUP_TIMEOUT_MS), hasNewAnswer(app, lookup), false);
  if (!isNew) return [];
  const ttl_s = Math.max(0, ...(await lookup).map((answer) => answer.ttl_s ?? 0).filter(Number.isFinite));
  return [{ kind: 'new-answer', entrance: record, ttl_s, words: `DNS points ${record} to ${app.standby}` }];
}

/** The name servers show the change first. If they answer with a CNAME, or not at all, the first resolver must do. */
async function hasNewAnswer(app: ApplicationConfig, lookup: Promise<readonly DnsAnswer[]>): Promise<boolean> {
  const { resolvers } = app.verify;
  const answers = await lookup;
  const nameServerAddresses = answers.flatMap(({ kind, addresses }) => (kind === 'name-server' ? addresses : []));
  if (nameServerAddresses.length > 0)
    return (await findSideByAddresses(nameServerAddresses, app, resolvers)) === 'standby';
  const sides = await Promise.all(
    answers.map(({ addresses }) => addresses.length > 0 && findSideByAddresses(addresses, app, resolvers)),
  );
  return sides.includes('standby');
}

/**
 * After a switchover, tasks that write across regions serve users wherever DNS sends them. The old region gets the test
 * write only if the plan leaves it running and writing, as it is for the users who still go there.
 */
async function tryWritesInBothRegions({ app, operation, now_ms }: StepContext): Promise<readonly Note[]> {
  const { facts, notes, plan } = operation;
  const reroutedAt = findLastReroutingAt(operation);
  const writesAcross = facts.writesAcross !== null || servesBoth(app) || getDatabaseRules(app).hasGlobalEndpoint;
  if (plan.database.method !== 'switchover' || !writesAcross || plan.oneRegion !== undefined) return [];
  if (reroutedAt === undefined || secondsSince(reroutedAt, now_ms) > WRITES_TRIED_FOR_S) return [];
  if (notes.some(({ note }) => note.kind === 'both-regions-write')) return [];

  for (const side of SIDES) {
    const [write, ...havePassed] = await Promise.all([
      checkWrite(app, WRITE_TIMEOUT_MS, app.traffic[side].target),
      ...listEntranceApps(app).map((entrance) => passesHealthCheck(entrance, side)),
    ]);
    if (!write.ok || havePassed.includes(false)) return [];
  }
  return [{ kind: 'both-regions-write', words: 'a test write succeeded in each region' }];
}

/** The test write says nothing of a further entrance. */
async function passesHealthCheck(entrance: EntranceApp, side: Side): Promise<boolean> {
  if (!entrance.hasHealthUrl) return false;
  const { health } = await sampleHealth(entrance, side, { timeout_ms: WRITE_TIMEOUT_MS, checkCount: 1 });
  return health.known && health.value.result === 'ok';
}
