import type { ApplicationConfig, Config, WorkerConfig } from '../../core/base/config/schema.ts';
import { SIDES, type Side } from '../../core/base/side.ts';
import type { Call } from '../../simulator/aws/service.ts';
import type { Account, Accounts } from './accounts.ts';
import type { SeedChanges } from './seed-changes.ts';
import { listSeededQueues } from './seed-queues.ts';

/** The resources of workers, in the account of their application. */
interface WorkerParts extends Pick<Account, 'services' | 'lambda'> {
  readonly application: string;
  readonly app: ApplicationConfig;
  readonly changes: SeedChanges;
  readonly callIn: (region: string) => Call;
}

/** A worker in one of its regions. */
interface WorkerSide {
  readonly region: string;
  readonly side: Side;
  /** The team's function that the worker calls. */
  readonly functionName: string;
}

/** How often workers run; the function's log shows when and where. */
const EVERY = 'rate(1 minute)';

/** Creates the team's cron jobs and consumers, enabled at home and disabled in the standby. */
export function seedWorkers(
  config: Config,
  accounts: Accounts,
  callIn: (accountId: string, region: string) => Call,
  changes: SeedChanges,
): void {
  for (const [application, app] of Object.entries(config.applications)) {
    const { id, services, lambda } = accounts.of(app);
    const parts = { application, app, changes, services, lambda, callIn: (region: string) => callIn(id, region) };
    for (const worker of app.workers) {
      for (const side of SIDES) {
        seedWorker(worker, { side, region: app[side], functionName: workerFunction(application, worker) }, parts);
      }
    }
  }
}

/** The function that an application's worker calls, the same name in both regions. */
export const workerFunction = (application: string, { name }: { readonly name: string }): string =>
  `${application}-${name}`;

type RuleWorker = Extract<WorkerConfig, { kind: 'eventbridge-rule' }>;

/** A worker of this name is a rule for the application's own events. Every other rule has a schedule. */
export const EVENT_RULE = 'order-placed';

export const findEventRule = ({ workers }: ApplicationConfig): RuleWorker | undefined =>
  workers.find((worker): worker is RuleWorker => worker.kind === 'eventbridge-rule' && worker.name === EVENT_RULE);

function seedWorker(worker: WorkerConfig, at: WorkerSide, parts: WorkerParts): void {
  const { region, functionName } = at;
  parts.lambda.define(region, {
    name: functionName,
    source: 'exports.handler = async () => undefined;',
    handler: 'index.handler',
    timeout_s: 60,
    memory_mb: 128,
    environment: {},
    retries: 0,
    maximumAge_s: 60,
  });
  switch (worker.kind) {
    case 'eventbridge-rule':
      seedRule(worker, at, parts);
      return;
    case 'schedule':
      seedSchedule(worker[at.side], at, parts);
      return;
    case 'event-source-mapping':
      seedMapping(worker[at.side].uuid, at, parts);
      return;
  }
}

const stateOf = ({ side }: WorkerSide): 'ENABLED' | 'DISABLED' => (side === 'home' ? 'ENABLED' : 'DISABLED');
const arnOf = ({ region, functionName }: WorkerSide, { accountId }: Call): string =>
  `arn:aws:lambda:${region}:${accountId}:function:${functionName}`;

function seedRule(worker: RuleWorker, at: WorkerSide, { application, app, services, callIn }: WorkerParts): void {
  const { name: Name } = worker[at.side];
  const trigger =
    worker === findEventRule(app)
      ? { EventPattern: JSON.stringify({ source: [application] }) }
      : { ScheduleExpression: EVERY };
  const call = callIn(at.region);
  const { operations } = services.eventbridge.service;
  operations['PutRule']?.({ Name, ...trigger, State: stateOf(at) }, call);
  operations['PutTargets']?.({ Rule: Name, Targets: [{ Id: 'function', Arn: arnOf(at, call) }] }, call);
}

type RegionalSchedule = Extract<WorkerConfig, { kind: 'schedule' }>['home'];

function seedSchedule({ name, roleName }: RegionalSchedule, at: WorkerSide, { services, callIn }: WorkerParts): void {
  services.iam.seedRole(roleName.split('/').at(-1) ?? '');
  const call = callIn(at.region);
  services.scheduler.service.operations['CreateSchedule']?.(
    {
      Name: name,
      Description: 'what the team wrote there',
      ScheduleExpression: EVERY,
      FlexibleTimeWindow: { Mode: 'OFF' },
      State: stateOf(at),
      Target: { Arn: arnOf(at, call), RoleArn: `arn:aws:iam::${call.accountId}:role/${roleName}` },
    },
    call,
  );
}

function seedMapping(uuid: string, at: WorkerSide, parts: WorkerParts): void {
  const { region, functionName } = at;
  const eventSourceArn = seedSource(uuid, at, parts);
  parts.lambda.mapStream(region, {
    uuid,
    functionName,
    eventSourceArn,
    partitionKey: 'id',
    enabled: at.side === 'home' || parts.changes.areMappingsOnInBoth === true,
  });
}

/** Returns the ARN of what a mapping reads. No record ever arrives in a stream or a broker. */
function seedSource(uuid: string, { region, side, functionName }: WorkerSide, parts: WorkerParts): string {
  const { app, changes, services } = parts;
  const formatArn = (service: string, resource: string): string =>
    `arn:aws:${service}:${region}:${parts.callIn(region).accountId}:${resource}`;
  if (changes.mappingSource === 'global-table') {
    const table = app.data?.find((store) => store.kind === 'dynamodb-table');
    if (table === undefined) throw new Error('a mapping can read a global table only if `data` lists one');
    return formatArn('dynamodb', `table/${table.name}/stream/2026-01-01T00:00:00.000`);
  }
  if (changes.mappingSource === 'own-table') {
    const key = { partition: { name: 'id', type: 'S' } } as const;
    return (
      services.dynamodb.createTable({ name: functionName, region, key, stream: 'NEW_AND_OLD_IMAGES' }).streamArn ?? ''
    );
  }

  const queues = listSeededQueues(app, changes);
  const mappings = app.workers.filter((worker) => worker.kind === 'event-source-mapping');
  const queue = queues[mappings.findIndex((worker) => worker[side].uuid === uuid) % queues.length];
  return queue === undefined ? formatArn('mq', `broker:${functionName}:b-${uuid}`) : formatArn('sqs', queue[side]);
}
