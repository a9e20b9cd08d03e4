import * as v from 'valibot';
import { callsFunction, isTeamWorkflow, writesTable } from '../../aws/workflows.ts';
import type { WorkerConfig } from '../../base/config/schema.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { MAX_LEFT_SERVICES, toLeftService } from '../../base/left-behind.ts';
import { NAME_PREFIX } from '../../base/names.ts';
import { SIDES, type Side } from '../../base/side.ts';
import {
  addPlace,
  type CheckContext,
  type CheckOutcome,
  findAccepted,
  ignoreAbsent,
  isReadError,
  markNotChecked,
  type ReadinessCheck,
  skip,
  toIsolatedReader,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { readMappings } from '../../compute/lambda/callers.ts';
import { readFunctions } from '../../compute/lambda/settings.ts';
import { listServicesOfKind } from '../../compute/rules.ts';
import { listTeamFunctions } from '../../config/team-functions.ts';
import { doesSwitchoverNeedStop } from '../../data/kinds.ts';
import { lacksServices } from '../../plan/capacity/without-services.ts';
import { CONSUMER_PREFIX, listSolvedIdPrefixes, searchesForFunctions, TASK_PREFIX } from '../../plan/unlisted-work.ts';
import { type DataUser, readDataUse, readGuardedTables } from './data-users.ts';
import { checkConsumer, readUnlistedConsumers } from './unlisted-consumers.ts';
import { failIfMoved } from './unnamed-stop.ts';

const WorkflowsResponse = listSchema('stateMachines', v.object({ name: v.string(), stateMachineArn: v.string() }));
const WorkflowResponse = v.object({ name: v.string(), definition: v.string() });
const TargetSchema = v.object({ Arn: v.string() });

const WORKFLOW_PREFIX = formatFindingId({ kind: 'workflow', subject: '' });
const ID_PREFIXES = [CONSUMER_PREFIX, TASK_PREFIX, WORKFLOW_PREFIX, 'other-function '];

/** The variables in which the CDK's provider of a custom resource names the team's handlers. */
const CDK_HANDLER_PATTERN = /^USER_(ON_EVENT|IS_COMPLETE)_FUNCTION_ARN$/;
/** AWS's templates of a function that rotates a secret all have this variable. */
const ROTATION_VARIABLE = 'SECRETS_MANAGER_ENDPOINT';

type Workflow = v.InferOutput<typeof WorkflowResponse>;

interface Search extends CheckContext {
  /** Returns nothing if a read fails, and notes that. A stranger's function or workflow must not hide the others. */
  readonly readIfPossible: <T>(subject: string, pending: Promise<readonly T[]>) => Promise<readonly T[]>;
}

const getFunctionName = (arn: string): string => arn.split(':')[6] ?? '';

/** Returns the functions of a region that name the application's data, its helpers, and what it could not see. */
async function readRegion(search: Search, side: Side, tables: readonly string[]) {
  const region = search.app[side];
  const all = await search.readIfPossible(`the other functions in ${region}`, readFunctions(search, side));
  const pending = all
    .filter(({ name }) => !name.startsWith(`${NAME_PREFIX}-`))
    .map((one) => search.readIfPossible(`the databases of functions in ${region}`, readDataUse(search, one, tables)));

  // These run only for a deployment or a rotation, and make no write of a user.
  const helpers = all.flatMap(({ name: own, environment }) =>
    environment.flatMap(({ name, value }) => {
      if (name === ROTATION_VARIABLE) return own;
      return CDK_HANDLER_PATTERN.test(name) ? getFunctionName(value) : [];
    }),
  );
  const hasEncrypted = all.some(({ hasUnreadVariables }) => hasUnreadVariables);
  const unread = hasEncrypted ? [markNotChecked(`the functions in ${region} whose variables are encrypted`)] : [];
  return { users: (await Promise.all(pending)).flat(), helpers, unread };
}

/** Returns the functions of a region that an application of this account stops, or that Muster calls for it. */
function listNamedFunctions({ app, fleet }: CheckContext, region: string): readonly string[] {
  const apps = [app, ...Object.values(fleet)].filter(({ account }) => account?.id === app.account?.id);
  return apps.flatMap((one) => [
    ...SIDES.filter((side) => one[side] === region).flatMap((side) =>
      listServicesOfKind(one, 'lambda').flatMap((service) => service[side].functions),
    ),
    ...listTeamFunctions(one).map(({ name }) => name),
  ]);
}

/** Returns the functions that a worker calls at home, which a move therefore quiets. */
async function readWorkerTargets(context: CheckContext, worker: WorkerConfig): Promise<readonly string[]> {
  const { app, read } = context;
  const region = app.home;
  if (worker.kind === 'event-source-mapping')
    return (await readMappings(context, 'home')).flatMap(({ UUID, name }) => (UUID === worker.home.uuid ? name : []));

  if (worker.kind === 'schedule') {
    const input = { Name: worker.home.name, GroupName: worker.home.group };
    const schema = v.object({ Target: TargetSchema });
    return [getFunctionName((await read({ action: 'scheduler:GetSchedule', region, input, schema })).Target.Arn)];
  }

  const input = { Rule: worker.home.name, EventBusName: worker.home.bus };
  const schema = listSchema('Targets', TargetSchema);
  const targets = await read({ action: 'events:ListTargetsByRule', region, input, schema });
  return targets.map(({ Arn }) => getFunctionName(Arn));
}

async function readWorkflows({ app: { home: region }, read, readIfPossible }: Search): Promise<readonly Workflow[]> {
  const subject = `the workflows in ${region}`;
  const list = read({ action: 'states:ListStateMachines', region, input: {}, schema: WorkflowsResponse });
  const pending = (await readIfPossible(subject, list)).filter(isTeamWorkflow).map(({ stateMachineArn }) => {
    const input = { stateMachineArn };
    const one = ignoreAbsent(read({ action: 'states:DescribeStateMachine', region, input, schema: WorkflowResponse }));
    return readIfPossible(
      subject,
      one.then((workflow) => (workflow ? [workflow] : [])),
    );
  });
  return (await Promise.all(pending)).flat();
}

function warnUnlessAccepted({ app }: CheckContext, name: string, idPrefix: string, what: string, fix: string) {
  const id = `${idPrefix}${name} `;
  return findAccepted(app, name, id) ?? warn(id, what, `${fix}. Or add ${name} to readiness.accept`);
}

/** A replica's source still takes writes after a move, and they are lost. */
function checkTask(context: CheckContext, name: string, workflow: Workflow): CheckOutcome {
  const id = `${TASK_PREFIX}${name} `;
  const what = `after a move, the workflow ${workflow.name} would let ${name} write to the old database, and lose that`;
  const fix = `add ${name} to a service of the kind lambda, so that such an execution fails instead. If it only reads, add ${name} to readiness.accept`;
  return findAccepted(context.app, name, id) ?? failIfMoved(context)(id, what, fix);
}

/** It only warns, because Muster does not know whether anything calls the function after users have left. */
function checkStray(context: CheckContext, name: string): CheckOutcome {
  const what = `the function ${name} in ${context.app.home} uses the data of ${context.appName}, and a move does not stop it`;
  const fix =
    'if requests call it, add it to a service of the kind lambda. If a schedule does, add that to workers. If events do, put a queue between them';
  const outcome = warnUnlessAccepted(context, name, 'other-function home ', what, fix);
  return outcome.verdict === 'pass' ? outcome : { ...outcome, leftBehind: toLeftService(name) };
}

function checkWorkflow(context: CheckContext, name: string, goesOnWriting: boolean): CheckOutcome {
  const { home, standby } = context.app;
  const what = `a move leaves the running executions of the workflow ${name} in ${home}, where they ${goesOnWriting ? 'go on writing' : 'can fail'}`;
  const fix = goesOnWriting ? 'move while none runs' : `after a move, start the failed ones again in ${standby}`;
  return warnUnlessAccepted(context, name, WORKFLOW_PREFIX, what, fix);
}

/** A queue's consumer and a workflow outlast the users' last request. */
async function checkHome(
  search: Search,
  { users, helpers }: Awaited<ReturnType<typeof readRegion>>,
  standbyUsers: readonly DataUser[],
  tables: readonly string[],
): Promise<readonly CheckOutcome[]> {
  const { app, readIfPossible } = search;
  const hasReplica = doesSwitchoverNeedStop(app);
  // Without a service, the check `fence` speaks for a replica's home.
  if (hasReplica && lacksServices(app)) return [];

  const toNames = (all: readonly DataUser[]): readonly string[] => all.map(({ name }) => name);
  const homeUsers = users.filter(({ namesTable, databaseSides }) => namesTable || databaseSides.includes('home'));
  const [home, standby, workflows] = await Promise.all([
    readUnlistedConsumers(search, 'home', toNames(homeUsers)),
    readUnlistedConsumers(search, 'standby', toNames(standbyUsers)),
    homeUsers.length + tables.length === 0 ? [] : readWorkflows(search),
  ]);
  // If both regions serve, each needs its own consumer.
  const consumers = servesBoth(app) ? [] : home.filter(({ isEnabled }) => isEnabled);
  const ofConsumers = consumers.map((one) =>
    readIfPossible(`the queue ${one.queue.name}`, checkConsumer(search, one, { home, standby })),
  );

  // Aurora refuses the writes of a region that a move has left. A table and a replica's source take them.
  const named = listNamedFunctions(search, app.home);
  const writers = homeUsers.filter(({ name, namesTable }) => (namesTable || hasReplica) && !named.includes(name));
  const ofWriters = writers.map(async ({ name, databaseSides }) => {
    const workflow = workflows.find(({ definition }) => callsFunction(definition, name));
    if (workflow !== undefined) return hasReplica && databaseSides.length > 0 ? checkTask(search, name, workflow) : [];
    if (helpers.includes(name) || home.some((one) => one.name === name)) return [];

    const pendingTargets = app.workers.map((one) =>
      readIfPossible(`${one.name}’s target`, readWorkerTargets(search, one)),
    );
    return (await Promise.all(pendingTargets)).flat().includes(name) ? [] : checkStray(search, name);
  });

  const ofWorkflows = workflows.flatMap(({ name, definition }) => {
    const isTask = (user: DataUser): boolean => callsFunction(definition, user.name);
    const goesOnWriting = writers.some(isTask) || tables.some((table) => writesTable(definition, table));
    return goesOnWriting || homeUsers.some(isTask) ? checkWorkflow(search, name, goesOnWriting) : [];
  });
  return [...(await Promise.all(ofConsumers)), ofWorkflows, ...(await Promise.all(ofWriters))].flat();
}

/** The variables of a service's functions have their own checks. */
function checkStandby(
  search: Search,
  { users, helpers }: Awaited<ReturnType<typeof readRegion>>,
): readonly CheckOutcome[] {
  const { home, standby } = search.app;
  const known = [...listNamedFunctions(search, standby), ...helpers];
  return users
    .filter(({ name, databaseSides }) => databaseSides.join() === 'home' && !known.includes(name))
    .map(({ name }) => {
      const what = `the function ${name} in ${standby} names the database in ${home}, so it cannot use the promoted one`;
      return warnUnlessAccepted(search, name, 'other-function standby ', what, `give it the endpoint in ${standby}`);
    });
}

async function checkRegions(search: Search): Promise<readonly CheckOutcome[]> {
  const tables = await readGuardedTables(search);
  const [home, standby] = await Promise.all([
    readRegion(search, 'home', tables),
    readRegion(search, 'standby', tables),
  ]);
  const ofHome = await search.readIfPossible('the consumers of queues', checkHome(search, home, standby.users, tables));
  const outcomes = [
    ...home.unread,
    ...standby.unread,
    ...ofHome.map((one) => addPlace({ side: 'home' }, one)),
    ...checkStandby(search, standby).map((one) => addPlace({ side: 'standby' }, one)),
  ];

  // The ledger stores every finding, so further warnings wait for their turn. Their earlier findings stay.
  const waiting = outcomes.filter(({ verdict }) => verdict === 'warn').slice(MAX_LEFT_SERVICES);
  return outcomes.map((one) => (one.verdict === 'warn' && waiting.includes(one) ? skip(one.id) : one));
}

export const otherFunctionsCheck: ReadinessCheck = {
  id: 'other-services',
  title: 'Workers and inner services that muster.yaml lacks',
  why: 'After a promote, its work may stay undone, or it may go on using the old database.',
  run: async (context) => {
    // An audit without a file has listed all that it can.
    if (context.isDiscovered || !searchesForFunctions(context.app)) return [];

    const unread: CheckOutcome[] = [];
    const readIfPossible: Search['readIfPossible'] = (subject, pending) =>
      pending.catch((error: unknown) => {
        if (!isReadError(error)) throw error;
        const notChecked = `${subject} (${error.message})`;
        // A denial can last for months, so only a missing answer keeps the earlier findings.
        const kept = error.why === 'silent' ? ID_PREFIXES : [];
        unread.push(markNotChecked(notChecked), ...kept.map(skip));
        return [];
      });

    const search = { ...context, read: toIsolatedReader(context.read), readIfPossible };
    const outcomes = await readIfPossible('the other functions', checkRegions(search));
    return [{ verdict: 'pass', endedIdPrefixes: listSolvedIdPrefixes(context.app) }, ...outcomes, ...unread];
  },
};
