import { listHostNames } from '../../aws/data-endpoints.ts';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { DATABASES_GUIDE } from '../../base/left-behind.ts';
import { mayMove } from '../../base/mode.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  ignoreAbsent,
  isReadError,
  markNotChecked,
  PASS,
  type ReadAws,
  type ReadinessCheck,
  skip,
} from '../../checks/check.ts';
import { formatFindingId, parseFindingId } from '../../checks/finding-ids.ts';
import { getAccountReader } from '../../checks/zone-reader.ts';
import { dropUnresolvedNames } from '../../compute/env-references.ts';
import { checkEachService } from '../../compute/read-containers.ts';
import { hasDatabase } from '../../data/kinds.ts';
import { hasOwnMoveCode } from '../../drivers/switches.ts';
import { type Database, findDatabase, HOST_PATTERN, isMovedBy } from './database-hosts.ts';

const listNeighbours = ({ app, appName, fleet }: CheckContext): readonly [string, ApplicationConfig][] =>
  Object.entries(fleet).filter(([name, other]) => name !== appName && other.account?.id === app.account?.id);

const formatSharingFix = (user: string): string =>
  `if ${user} writes to it, move both together (in one wave of a group, and not armed), or make them one application: ${DATABASES_GUIDE}`;

function checkNamedDatabase(context: CheckContext, variable: string, database: Database): CheckOutcome {
  const { app, appName } = context;
  if (isMovedBy(app, database)) return PASS;
  const [owner] = listNeighbours(context).find(([, other]) => isMovedBy(other, database)) ?? [];
  const finding = {
    verdict: 'warn',
    id: formatFindingId({ kind: 'other-database', subject: database.id }),
    place: { partKind: 'service', side: 'standby' },
  } as const;
  const subject = `the variable ${variable} names the database ${database.id}`;
  if (owner !== undefined)
    return {
      ...finding,
      what: `${subject}, which moves with ${owner}, and not with ${appName}`,
      fix: formatSharingFix(appName),
      leftBehind: { part: 'application', name: owner, isOwner: true },
    };
  const mayBeMoved = hasOwnMoveCode(app);
  return {
    ...finding,
    what: `${subject}, which Muster does not move`,
    fix: `if ${appName} writes to it, plan its move: ${DATABASES_GUIDE}`,
    leftBehind: { part: 'database', name: database.id, ...(mayBeMoved && { mayBeMoved }) },
  };
}

async function checkHost(context: CheckContext, variable: string, host: string): Promise<readonly CheckOutcome[]> {
  const match = HOST_PATTERN.exec(host);
  if (match === null) return [];
  const notChecked = `the database in the variable ${variable}`;
  try {
    const database = await ignoreAbsent(findDatabase(context, match, 'standby'));
    if (database === 'read-only') return [];
    if (database !== undefined) return [checkNamedDatabase(context, variable, database)];
    // `home-references` reports an instance or a proxy at home.
    return host.includes(`.${context.app.home}.`) ? [] : [markNotChecked(notChecked)];
  } catch (error) {
    if (!isReadError(error)) throw error;
    return [{ verdict: 'pass', notChecked, skippedIdPrefix: formatFindingId({ kind: 'other-database', subject: '' }) }];
  }
}

/** The results of a run by reader and application, because each owner of a database needs those of all its neighbours. */
const results = new WeakMap<ReadAws, Map<ApplicationConfig, Promise<readonly CheckOutcome[]>>>();

function checkVariables(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app } = context;
  const read = getAccountReader(context.read);
  const pending =
    results.get(read)?.get(app) ??
    checkEachService(context, 'standby', ({ containers }) =>
      checkEach(
        containers.flatMap(({ environment }) => environment),
        ({ name, value }) =>
          checkEach(listHostNames(dropUnresolvedNames(value)), (host) => checkHost(context, name, host)),
      ),
    );
  results.set(read, (results.get(read) ?? new Map()).set(app, pending));
  return pending;
}

/** Warns the owner of a database if a neighbour names it. The neighbour's failed reads are its own findings. */
async function checkNeighbour(
  context: CheckContext,
  user: string,
  app: ApplicationConfig,
): Promise<readonly CheckOutcome[]> {
  if (app.readiness?.leaveOut.some(({ check }) => check === 'other-databases')) return [];
  const { appName: owner } = context;
  const id = `other-user ${user}`;
  const outcomes = await checkVariables({ ...context, appName: user, app });
  const [link] = outcomes.flatMap((one) =>
    one.verdict === 'warn' && one.leftBehind?.part === 'application' && one.leftBehind.name === owner
      ? parseFindingId(one.id)
      : [],
  );
  if (link?.kind !== 'other-database')
    return outcomes.some((one) => one.verdict === 'unknown' || 'skippedIdPrefix' in one) ? [skip(id)] : [];
  return [
    {
      verdict: 'warn',
      id,
      what: `${user} names the database ${link.subject} too, and does not move with ${owner}`,
      fix: formatSharingFix(user),
      place: { side: 'standby' },
      leftBehind: { part: 'application', name: user, isOwner: false },
    },
  ];
}

/** Marks a shared database that is set up as the guide says. If one wave is not enough, the fix says what else is needed. */
function markIfSettled({ app, fleet, waveMates = [] }: CheckContext, outcome: CheckOutcome): CheckOutcome {
  if (outcome.verdict !== 'warn' || outcome.leftBehind?.part !== 'application') return outcome;
  const { isOwner, name } = outcome.leftBehind;
  const partner = fleet[name];
  if (partner === undefined) return outcome;
  const advise = (fix: string): CheckOutcome => ({
    ...outcome,
    fix: `if both write to it, ${fix}: ${DATABASES_GUIDE}`,
  });
  if (!('globalCluster' in (isOwner ? partner : app).database))
    return advise('make them one application, because one fence must stop all writers');
  if (!waveMates.includes(name)) return outcome;
  if (app.armed || partner.armed) return advise('arm neither, because an armed application moves alone');
  if (mayMove(app) !== mayMove(partner)) return advise('give both the same mode, because only one may move now');
  return { ...outcome, isSettled: true };
}

export const otherDatabasesCheck: ReadinessCheck = {
  id: 'other-databases',
  title: 'Databases that do not move with the application',
  why: 'A move promotes one database. Writes to another may fail afterwards, and the plan does not show its loss.',
  run: async (context) =>
    [
      ...(await checkVariables(context)),
      ...(await checkEach(hasDatabase(context.app) ? listNeighbours(context) : [], ([name, app]) =>
        checkNeighbour(context, name, app),
      )),
    ].map((outcome) => markIfSettled(context, outcome)),
};
