import * as v from 'valibot';
import { findServerlessProblem, formatServerlessCommand } from '../../../aws/aurora-limits.ts';
import {
  ACU_GIB,
  chooseProvisionedClass,
  findLargest,
  findMemory_GiB,
  formatInstanceSize,
  type InstanceSize,
  isSmaller,
  SERVERLESS_CLASS,
  toInstanceSize,
} from '../../../aws/instance-sizes.ts';
import type { ApplicationConfig } from '../../../base/config/schema.ts';
import type { Side } from '../../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  fail,
  PASS,
  type ReadAws,
  type ReadinessCheck,
  runSafely,
  warn,
} from '../../../checks/check.ts';
import { listSchema } from '../../../checks/response-schemas.ts';
import type { AddedInstance } from '../../added-instance.ts';
import { formatFirstInstanceCommand, getAddedInstance } from '../instances.ts';
import { type Cluster, readCluster } from './clusters.ts';

const Instance = v.object({ DBInstanceIdentifier: v.string(), DBInstanceClass: v.string() });
type NamedSize = InstanceSize & { readonly id: string };

/** Returns undefined if the side has no instance, or the application no Aurora database. */
export async function readLargestInstance(
  read: ReadAws,
  app: ApplicationConfig,
  side: Side,
): Promise<NamedSize | undefined> {
  if (app.database.kind !== 'aurora-global') return undefined;
  const instances = await read({
    action: 'rds:DescribeDBInstances',
    region: app[side],
    input: { Filters: [{ Name: 'db-cluster-id', Values: [app.database[side]] }] },
    answer: listSchema('DBInstances', Instance),
  });
  const isServerless = instances.some(({ DBInstanceClass }) => DBInstanceClass === SERVERLESS_CLASS);
  const limitsOutcome = isServerless
    ? (await readCluster(read, app, side))?.ServerlessV2ScalingConfiguration
    : undefined;
  return findLargest(
    instances.map(({ DBInstanceIdentifier: id, DBInstanceClass }) => ({
      id,
      ...toInstanceSize(DBInstanceClass, limitsOutcome?.MaxCapacity),
    })),
  );
}

export const instanceClass: ReadinessCheck = {
  id: 'instance-class',
  title: 'Size of the standby’s database',
  why: 'The promoted instance gets all of production’s queries: a smaller one answers late, and a cluster without any cannot be promoted.',
  run: async (context) => {
    const { app, read } = context;
    const { database } = app;
    if (database.kind !== 'aurora-global') return [];
    const [required, largest, cluster] = await Promise.all([
      readLargestInstance(read, app, 'home'),
      readLargestInstance(read, app, 'standby'),
      readCluster(read, app, 'standby'),
    ]);
    if (cluster === undefined) return [];
    const added = getAddedInstance(database);
    const maxAcu = cluster.ServerlessV2ScalingConfiguration?.MaxCapacity;
    const addedSize = added === null ? undefined : { id: added.id, ...toInstanceSize(added.class, maxAcu) };
    const best = findLargest([largest, addedSize]);
    if (best === undefined) {
      const command = formatFirstInstanceCommand(app.standby, database.standby, cluster.Engine, required);
      const fix = `${command} # or set database.addInstance in muster.yaml`;
      return [fail(`none ${database.standby}`, `${database.standby} has no instance`, fix)];
    }
    const isServerless = best.class === SERVERLESS_CLASS;
    const limitsOutcome = isServerless ? await checkServerlessLimits(context, cluster, required) : undefined;
    return [
      limitsOutcome ?? (required === undefined ? PASS : compareMemory(context, best, required, best === addedSize)),
      ...(added === null ? [] : await runSafely(() => checkAddedInstance(context, cluster, added))),
    ];
  },
};

/** A new class is an outage of the instance, and a higher maximum raises `max_connections` only after a reboot. */
const formatTiming = ({ isAway }: CheckContext): string =>
  isAway === true ? 'after the failback: it interrupts users' : 'apply it now, while the standby serves no one';

function compareMemory(context: CheckContext, standby: NamedSize, home: NamedSize, isAdded: boolean): CheckOutcome {
  const id = `${standby.id} ${standby.class} ${home.class}`;
  const name = isAdded ? 'the class in database.addInstance' : standby.id;
  const what = `${name} has ${formatInstanceSize(standby)}, and home has ${formatInstanceSize(home)}`;
  const isShort = isSmaller(standby, home);
  if (isShort === undefined) {
    const unknownClass = findMemory_GiB(standby) === undefined ? standby.class : home.class;
    const fix = 'compare their memory yourself: Muster knows the families t, r and x2g, and serverless';
    return { verdict: 'unknown', id: `memory ${id}`, what: `${what}: the memory of ${unknownClass} is not known`, fix };
  }
  if (!isShort) return PASS;
  const required = chooseProvisionedClass(standby, home);
  const fix = isAdded
    ? `write "class: ${required}" under database.addInstance in muster.yaml, and deploy Muster`
    : `aws rds modify-db-instance --region ${context.app.standby} --db-instance-identifier ${standby.id} --db-instance-class ${required} --apply-immediately # ${formatTiming(context)}`;
  return warn(`smaller ${id}`, what, fix);
}

/** A serverless instance is as large as its cluster's limits let it be. Returns undefined if they lack nothing. */
async function checkServerlessLimits(
  context: CheckContext,
  { DBClusterIdentifier: cluster, ServerlessV2ScalingConfiguration: range }: Cluster,
  home: InstanceSize | undefined,
): Promise<CheckOutcome | undefined> {
  const { app, read } = context;
  const isAlike = home?.class === SERVERLESS_CLASS;
  const homeRange = isAlike ? (await readCluster(read, app, 'home'))?.ServerlessV2ScalingConfiguration : undefined;
  const required = homeRange ?? { MaxCapacity: ((home && findMemory_GiB(home)) ?? 0) / ACU_GIB };
  const command = formatServerlessCommand({ region: app.standby, cluster }, [range, required]);
  const fix = `${command} # then reboot its instances, to raise max_connections; ${formatTiming(context)}`;
  if (range === undefined) return fail(`no-limits ${cluster}`, `${cluster} has no range for serverless instances`, fix);
  const problem = findServerlessProblem(
    range,
    required,
    isAlike || home === undefined ? undefined : formatInstanceSize(home),
  );
  const id = `limits ${cluster} ${JSON.stringify([range, homeRange])}`;
  return problem === undefined ? undefined : warn(id, `${cluster} ${problem}`, fix);
}

/** Otherwise people would learn in the outage that AWS cannot create it. */
async function checkAddedInstance(
  { app: { standby: region }, read }: CheckContext,
  { Engine, EngineVersion }: Cluster,
  { class: DBInstanceClass, parameterGroup }: AddedInstance,
): Promise<CheckOutcome> {
  const offers = await read({
    action: 'rds:DescribeOrderableDBInstanceOptions',
    region,
    input: { Engine, EngineVersion, DBInstanceClass },
    answer: listSchema('OrderableDBInstanceOptions', v.unknown()),
  });
  if (offers.length === 0) {
    const what = `${region} does not offer ${DBInstanceClass} for ${Engine} ${EngineVersion}`;
    return fail(`not-offered ${DBInstanceClass}`, what, 'choose another database.addInstance.class in muster.yaml');
  }
  if (parameterGroup === undefined) return PASS;
  await read({
    action: 'rds:DescribeDBParameterGroups',
    region,
    input: { DBParameterGroupName: parameterGroup },
    answer: v.unknown(),
    missing: {
      what: `there is no DB parameter group ${parameterGroup} in ${region}`,
      fix: 'create it, or fix database.addInstance.parameterGroup in muster.yaml',
    },
  });
  return PASS;
}
