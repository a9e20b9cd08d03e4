import * as v from 'valibot';
import { listHostNames } from '../../aws/data-endpoints.ts';
import { areFedAlike } from '../../aws/queues.ts';
import { callsFunction, isTeamWorkflow } from '../../aws/workflows.ts';
import { servesBoth } from '../../base/config/serves.ts';
import { MAX_LEFT_SERVICES, toLeftService, toLeftWorkflow } from '../../base/left-behind.ts';
import { NAME_PREFIX } from '../../base/names.ts';
import { SIDES, type Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  findAccepted,
  ignoreAbsent,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { checkOptionalPart } from '../../checks/optional.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { readMappings } from '../../compute/lambda/callers.ts';
import { readFunctions } from '../../compute/lambda/settings.ts';
import { listServicesOfKind } from '../../compute/rules.ts';
import { doesSwitchoverNeedStop } from '../../data/kinds.ts';
import { listMappings } from '../../data/streams.ts';
import { lacksServices, mayRunOnLambda } from '../../plan/capacity/without-services.ts';
import { listGuardedTables } from '../../plan/one-writer.ts';
import { findDatabase, HOST_PATTERN, isMovedBy } from './database-hosts.ts';
import { readSourcePolicy } from './streams.ts';

const WorkflowsResponse = listSchema('stateMachines', v.object({ name: v.string(), stateMachineArn: v.string() }));

/** A function that names the application's data at home, and that muster.yaml neither stops nor switches. */
interface OtherFunction {
  readonly name: string;
  /** True if that data takes its writes after a move. Aurora refuses them. */
  readonly staysWriting: boolean;
}

/** Returns whether a variable names the application's database at home. */
async function namesHomeDatabase(context: CheckContext, value: string): Promise<boolean> {
  const match = listHostNames(value)
    .map((host) => HOST_PATTERN.exec(host))
    .find((one) => one?.[3] === context.app.home);
  const database = match && (await ignoreAbsent(findDatabase(context, match, 'home')));
  return !!database && database !== 'read-only' && isMovedBy(context.app, database);
}

/** Returns the functions of one region that name the application's data at home, and whether muster.yaml has them. */
async function listDataUsers(context: CheckContext, side: Side) {
  const { app, fleet } = context;
  const apps = [app, ...Object.values(fleet)];
  const uuids = apps.flatMap(listMappings).map(({ home }) => home.uuid);
  const mappings = side === 'home' ? await readMappings(context, side) : [];
  const listed = [
    ...apps.flatMap((one) => listServicesOfKind(one, 'lambda')).flatMap((service) => service[side].functions),
    ...mappings.flatMap(({ UUID, name }) => (uuids.includes(UUID) ? name : [])),
  ];
  const tables = side === 'home' ? listGuardedTables(app) : [];

  const users: (OtherFunction & { readonly isListed: boolean })[] = [];
  for (const { name, environment } of await readFunctions(context, side)) {
    if (name.startsWith(`${NAME_PREFIX}-`)) continue;
    const values = environment.map(({ value }) => value);
    const namesTable = tables.some((table) => values.some((one) => one === table || one.endsWith(`:table/${table}`)));
    const namesDatabase = (await Promise.all(values.map((one) => namesHomeDatabase(context, one)))).includes(true);
    if (!namesTable && !namesDatabase) continue;
    users.push({ name, isListed: listed.includes(name), staysWriting: namesTable || doesSwitchoverNeedStop(app) });
  }
  return users;
}

/** Returns `own` if the function reads a queue whose jobs exist only at home, and `copies` if the standby gets them too. */
async function findQueueUse(context: CheckContext, name: string): Promise<'own' | 'copies' | undefined> {
  const listPolicies = async (side: Side, functionName?: string) => {
    const consumers = (await readMappings(context, side)).filter(
      (one) =>
        (functionName ?? one.name) === one.name && one.State === 'Enabled' && one.EventSourceArn?.includes(':sqs:'),
    );
    return Promise.all(consumers.map(({ EventSourceArn }) => readSourcePolicy(context, side, EventSourceArn)));
  };
  const policies = servesBoth(context.app) ? [] : await listPolicies('home', name);
  if (policies.length === 0) return undefined;

  const twins = policies.includes(undefined) ? [] : await listPolicies('standby');
  return policies.every((policy) => twins.some((twin) => areFedAlike(context.app, [policy, twin]))) ? 'copies' : 'own';
}

async function readWorkflows({ app: { home: region }, read }: CheckContext) {
  const all = await read({ action: 'states:ListStateMachines', region, input: {}, schema: WorkflowsResponse });
  const schema = v.object({ name: v.string(), definition: v.string() });
  return Promise.all(
    all
      .filter(isTeamWorkflow)
      .map(({ stateMachineArn }) =>
        read({ action: 'states:DescribeStateMachine', region, input: { stateMachineArn }, schema }),
      ),
  );
}

const formatUnsafeId = (name: string): string => formatFindingId({ kind: 'unsafe-move', subject: `function ${name} ` });

function judge({ app }: CheckContext, name: string, finding: CheckOutcome & { readonly id?: string }): CheckOutcome {
  return findAccepted(app, name, finding.id ?? '') ?? finding;
}

/** A queue's consumer and a workflow outlast the users' last request. Of other functions, Muster knows only the variables. */
async function checkHome(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app, appName } = context;
  const users = await listDataUsers(context, 'home');
  const workflows = users.length === 0 ? [] : await readWorkflows(context);
  const warnOfLeft = (name: string, what: string, fix: string, leftBehind = toLeftService(name)): CheckOutcome => ({
    verdict: 'warn',
    id: `other-function home ${name} `,
    what,
    fix: `${fix}. Or add ${name} to readiness.accept`,
    leftBehind,
  });

  const outcomes: CheckOutcome[] = [];
  for (const { name, staysWriting } of users.filter(({ isListed }) => !isListed)) {
    const queueUse = await findQueueUse(context, name);
    const workflow = workflows.find(({ definition }) => callsFunction(definition, name));
    const unlessReader = `If it only reads, add ${name} to readiness.accept`;
    if (queueUse === 'own') {
      const what = `a move would leave ${name} running its queue’s jobs on the old data in ${app.home}`;
      const fix = `add its mapping to workers, and its queue to queues, as \`muster discover\` drafts them. ${unlessReader}`;
      outcomes.push(judge(context, name, fail(formatUnsafeId(name), what, fix)));
    } else if (workflow !== undefined && doesSwitchoverNeedStop(app)) {
      const what = `after a move, the workflow ${workflow.name} would let ${name} write to the old database, and lose that`;
      const fix = `add ${name} to a service of the kind lambda, so that such an execution fails instead. ${unlessReader}`;
      outcomes.push(judge(context, name, fail(formatUnsafeId(name), what, fix)));
    } else if (staysWriting && queueUse === undefined && workflow === undefined) {
      const what = `the function ${name} in ${app.home} uses the data of ${appName}, and a move does not stop it`;
      const fix = 'if requests call it, add it to a service of the kind lambda. If events do, put a queue between them';
      outcomes.push(judge(context, name, warnOfLeft(name, what, fix)));
    }
  }

  for (const { name, definition } of workflows) {
    const tasks = users.filter((user) => callsFunction(definition, user.name));
    if (tasks.length === 0) continue;
    const mayWrite = tasks.some(({ isListed, staysWriting }) => staysWriting && !isListed);
    const what = `a move leaves the running executions of ${name} in ${app.home}, where they ${mayWrite ? 'go on writing' : 'can fail'}`;
    const fix = mayWrite ? 'move while none runs' : `after a move, start the failed ones again in ${app.standby}`;
    outcomes.push(judge(context, name, warnOfLeft(name, what, fix, toLeftWorkflow(name))));
  }
  return outcomes;
}

async function checkStandby(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const { app } = context;
  const others = (await listDataUsers(context, 'standby')).filter(({ isListed }) => !isListed);
  return others.map(({ name }) => {
    const what = `the function ${name} in ${app.standby} names the database in ${app.home}, so it cannot use the promoted one`;
    const fix = `give it the endpoint in ${app.standby}, or add ${name} to readiness.accept`;
    return judge(context, name, warn(`other-function standby ${name} `, what, fix));
  });
}

export const otherFunctionsCheck: ReadinessCheck = {
  id: 'other-services',
  title: 'Workers and inner services that muster.yaml lacks',
  why: 'After a promote, its work may stay undone, or it may go on using the old database.',
  run: ({ isDiscovered, ...context }) => {
    const { app } = context;
    // Without a service, the check `fence` speaks for a replica's home.
    const sides = SIDES.filter((side) => side === 'standby' || !lacksServices(app) || !doesSwitchoverNeedStop(app));
    return checkEach(isDiscovered || !mayRunOnLambda(app) ? [] : sides, (side) =>
      checkOptionalPart(
        context.read,
        { subject: `the other functions in ${app[side]}`, findingId: `other-function ${side} ` },
        async (read) => {
          const outcomes = await (side === 'home' ? checkHome : checkStandby)({ ...context, read });
          const failuresFirst = outcomes.toSorted(
            (a, b) => Number(b.verdict === 'fail') - Number(a.verdict === 'fail'),
          );
          return [PASS, ...failuresFirst.slice(0, MAX_LEFT_SERVICES)];
        },
      ),
    );
  },
};
