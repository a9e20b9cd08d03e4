import type { ChangeResourceRecordSetsRequest } from '@aws-sdk/client-route-53';
import { SPARE_FLAG_KEY } from '../../../core/aws/flag-path.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { mayMove } from '../../../core/base/mode.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { isMusters, named } from '../../rehearsal/invariants/rule.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { COMPUTE_APIS } from '../../world/kinds/compute.ts';
import { isDriverObservation, parseInvocation } from '../../world/kinds/count-drivers.ts';
import type { Rule } from './rule.ts';

const READS = /^(Describe|Get|List|Head|BatchGet|Simulate)/;
const MUSTER_SERVICES: readonly string[] = ['kms', 'sfn', 'sns', 'sts'];

/** Returns whether the call goes to Muster's ledger, archive, scripts or functions. The EKS driver changes an application. */
function isInternal({ service, action, input }: FaultPoint): boolean {
  if (service === 'dynamodb') return !/"TableName":"(?!muster-)/.test(JSON.stringify(input));
  if (service === 's3') return /^muster-(archive|runbook)/.test(`${input['Bucket']}`);
  if (action === 'Invoke') return /(^|:)muster-(?!eks-)/.test(`${input['FunctionName']}`);
  return action === 'PutMetricData' || MUSTER_SERVICES.includes(service);
}

/** Returns whether the call changes only the standby's capacity or the test name, or runs a smoke test. */
function isForDrill(call: FaultPoint, { standby, drill, services }: ApplicationConfig): boolean {
  const { service, action, region, input } = call;
  if (action === 'ChangeResourceRecordSets') {
    const changes = (input as unknown as ChangeResourceRecordSetsRequest).ChangeBatch?.Changes ?? [];
    return changes.every(({ ResourceRecordSet: set }) => set?.Name?.replace(/\.$/, '') === drill?.record);
  }
  if (region !== standby) return false;
  if (service !== 'lambda') return COMPUTE_APIS.includes(service);
  const event = parseInvocation(call);
  if (event?.['do'] === 'set')
    return event['region'] === standby && services.some(({ name }) => name === event['name']);
  return (drill?.smokeTests ?? []).some((test) => test.kind === 'lambda' && test.function === input['FunctionName']);
}

function deletesDatabase({ action, region, input }: FaultPoint, { database, home }: ApplicationConfig): boolean {
  if (database.kind === 'none' || !/^DeleteDB(Cluster|Instance)$/.test(action)) return false;
  const id = `${input['DBClusterIdentifier'] ?? input['DBInstanceIdentifier']}`.split(':').at(-1);
  return id === database[region === home ? 'home' : 'standby'];
}

/** Returns the muster.yaml setting that forbids Muster to make this call, or undefined if the call is allowed. */
export function findWithholdingKey(call: FaultPoint, app: ApplicationConfig): string | undefined {
  const { mode = 'move', database } = app;
  if (!isMusters(call) || READS.test(call.action)) return undefined;
  if (database.kind !== 'none' && database.mayDelete === false && deletesDatabase(call, app)) return 'mayDelete: false';
  if (mode === 'move' || isInternal(call) || isDriverObservation(call)) return undefined;
  return mode === 'drill' && isForDrill(call, app) ? undefined : `mode: ${mode}`;
}

/** The explorer's other applications have their name in every resource but their health check and the spare flag. */
function isAbout({ input }: FaultPoint, { name, config }: RunningApplication): boolean {
  const { traffic } = config;
  if (JSON.stringify(input).includes(name)) return true;
  if (traffic.strategy !== 'stop') return false;

  const isItsSpareFlag = mayMove(config) && input['Bucket'] === traffic.flag.bucket && input['Key'] === SPARE_FLAG_KEY;
  return isItsSpareFlag || traffic.healthCheckId === input['HealthCheckId'];
}

/** Rules for withheld permissions. The simulator enforces no IAM policy, so they test Muster's own refusals. */
export const MODE: Readonly<Record<string, Rule>> = {
  /** Muster attempts no call and no test write that the deployed `mode` or `database.mayDelete` withholds. */
  'keeps-to-mode': ({ world, app, fail }) => {
    const getDeployed = (): ApplicationConfig => world.updates.getDeployedConfig().applications[app.name] ?? app.config;
    const others = world.applications.filter((one) => one !== app);
    // Unlike `onArrival`, the fault rules also see a call that then fails or hangs.
    world.rules.unshift((call) => {
      const key = findWithholdingKey(call, getDeployed());
      if (key !== undefined && (mayMove(getDeployed()) || !others.some((one) => isAbout(call, one))))
        fail(`${call.caller.name} calls ${named(call)} despite ${key}`);
      return undefined;
    });

    const { writeUrl } = app.config.verify;
    if (writeUrl === undefined) return {};
    const { pathname } = new URL(writeUrl);
    world.network.onSend.push(({ method, url, headers }, caller) => {
      if (mayMove(getDeployed())) return;
      const isForOther = others.some(({ name }) => (headers['host'] ?? url.host).includes(name));
      if (method === 'POST' && url.pathname === pathname && !isForOther)
        fail(`${caller.name} sends a test write despite mode: ${getDeployed().mode}`);
    });
    return {};
  },
};
