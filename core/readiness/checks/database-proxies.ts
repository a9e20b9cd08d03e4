import * as v from 'valibot';
import { FAILED_PROXY_REASONS } from '../../aws/proxy-health.ts';
import type { Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  ignoreAbsent,
  PASS,
  type ReadinessCheck,
  warn,
  warnOfHome,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { firstItemSchema, listSchema } from '../../checks/response-schemas.ts';
import { checkEachEnvReference } from '../../compute/env-references.ts';
import { formatCountNouns } from '../../compute/kinds.ts';
import { getDatabaseRules } from '../../data/kinds.ts';

/**
 * Captures the name and region of an RDS Proxy host, such as `shop.proxy-0123456789ab.us-east-1.rds.amazonaws.com`. An
 * additional endpoint has its own name: `reader.endpoint.proxy-0123456789ab...` (Aurora User Guide, "Working with
 * Amazon RDS Proxy endpoints").
 */
const PROXY_ENDPOINT_PATTERN = /([a-z][a-z0-9-]*)(\.endpoint)?\.proxy-[a-z0-9]+\.([a-z0-9-]+)\.rds\.amazonaws\.com/g;
const SERVING_STATUSES = ['available', 'modifying'];

export const databaseProxiesCheck: ReadinessCheck = {
  id: 'database-proxies',
  place: { side: 'standby' },
  title: 'RDS Proxy in front of the standby’s database',
  why: 'A proxy belongs to one region, and must point to the database there. Without a proxy, each task opens connections of its own, and the promoted database may refuse them.',
  run: async (context) => {
    const former = checkEach(context.formerProxies ?? [], (name) => checkFormerProxy(context, name));
    return (await Promise.all([checkNamedProxies(context), former])).flat();
  },
};

const checkNamedProxies = (context: CheckContext): Promise<readonly CheckOutcome[]> =>
  checkEachEnvReference(context, PROXY_ENDPOINT_PATTERN, ({ match, standbyValue = '', isStandbyValueUnknown }) => {
    const home = toAddress(match);
    if (isStandbyValueUnknown) return checkHomeProxy(context, home);
    const standby = [...standbyValue.matchAll(PROXY_ENDPOINT_PATTERN)]
      .map(toAddress)
      .find(({ region }) => region === context.app.standby);
    return checkEach([() => checkStandbyProxy(context, home, standby), () => checkHomeProxy(context, home)], (check) =>
      check(),
    );
  });

interface ProxyAddress {
  readonly name: string;
  readonly isFurtherEndpoint: boolean;
  readonly region: string;
}
const toAddress = ([, name = '', suffix, region = '']: RegExpMatchArray): ProxyAddress => ({
  name,
  isFurtherEndpoint: suffix !== undefined,
  region,
});

const REPLICA_FIX =
  'RDS Proxy takes no read replica. Give the standby’s services the instance’s own endpoint, or register the promoted instance in a step of your own (steps.ready)';

const formatCreateCommand = (name: string, region: string): string =>
  `aws rds create-db-proxy --region ${region} --db-proxy-name ${name} --engine-family ... --auth ... --role-arn ... --vpc-subnet-ids ... --vpc-security-group-ids ... # then register the database as its target, and give the services its endpoint`;

const EndpointSchema = v.object({ Status: v.string(), DBProxyName: v.string(), TargetRole: v.optional(v.string()) });
const TargetSchema = v.object({
  /** The identifier of a cluster or an instance. */
  RdsResourceId: v.string(),
  Type: v.optional(v.string()),
  TargetHealth: v.optional(v.object({ State: v.optional(v.string()), Reason: v.optional(v.string()) })),
});
type Target = v.InferOutput<typeof TargetSchema>;

/**
 * Describes an additional proxy endpoint. Returns {} for the default endpoint, which has the proxy's name and no status
 * of its own.
 */
const readEndpoint = async (
  { read }: CheckContext,
  { name, isFurtherEndpoint, region }: ProxyAddress,
): Promise<Partial<v.InferOutput<typeof EndpointSchema>>> =>
  isFurtherEndpoint
    ? read({
        action: 'rds:DescribeDBProxyEndpoints',
        region,
        input: { DBProxyEndpointName: name },
        schema: firstItemSchema('DBProxyEndpoints', EndpointSchema),
      })
    : {};

export const isReadOnlyEndpoint = async (context: CheckContext, address: ProxyAddress): Promise<boolean> =>
  (await readEndpoint(context, address)).TargetRole === 'READ_ONLY';

export async function readProxyTargets(context: CheckContext, address: ProxyAddress): Promise<readonly Target[]> {
  const { DBProxyName = address.name } = await readEndpoint(context, address);
  const schema = listSchema('Targets', TargetSchema);
  return context.read({ action: 'rds:DescribeDBProxyTargets', region: address.region, input: { DBProxyName }, schema });
}

const findDatabaseName = ({ app }: CheckContext, side: Side): string | undefined =>
  getDatabaseRules(app)
    .parts.find((part) => part.side === side)
    ?.name.toLowerCase();

const hasOwnDatabase = (context: CheckContext, side: Side, targets: readonly Target[]): boolean =>
  targets.some(({ RdsResourceId }) => RdsResourceId === findDatabaseName(context, side));

/** Warns if home's proxy has no target, as from the deletion of home's database until its successor is registered. */
async function checkHomeProxy(context: CheckContext, home: ProxyAddress): Promise<CheckOutcome> {
  if (home.region !== context.app.home || (await ignoreAbsent(readProxyTargets(context, home)))?.length !== 0)
    return PASS;
  return warnOfHome(
    `no-target home ${home.name}`,
    `the proxy ${home.name} in ${home.region} points to no database`,
    'a failback registers a rebuilt database, and a read replica only after its promotion. At any other time, register it under Proxies in the RDS console',
  );
}

/** A promote asks people before it sends users past a proxy that the standby's database had, and that now serves another. */
async function checkFormerProxy(context: CheckContext, name: string): Promise<readonly CheckOutcome[]> {
  const region = context.app.standby;
  const targets = (await ignoreAbsent(readProxyTargets(context, { name, isFurtherEndpoint: false, region }))) ?? [];
  const target = targets.find(({ Type }) => Type === 'TRACKED_CLUSTER') ?? targets[0];
  if (target === undefined || hasOwnDatabase(context, 'standby', targets)) return [];

  const kind = target.Type === 'TRACKED_CLUSTER' ? 'cluster' : 'instance';
  const command = `aws rds deregister-db-proxy-targets --region ${region} --db-proxy-name ${name} --db-${kind}-identifiers ${target.RdsResourceId}`;
  const what = `the standby’s former proxy ${name} points to another database, so the next promote waits for a Skip`;
  return [warn(`former ${name}`, what, `give that database a proxy of its own. Then run ${command}`)];
}

async function checkStandbyProxy(
  context: CheckContext,
  home: ProxyAddress,
  standby: ProxyAddress | undefined,
): Promise<CheckOutcome> {
  const { app, read } = context;
  const region = app.standby;
  if (standby === undefined) {
    if (!getDatabaseRules(app).canProxyStandby) return PASS;
    const what = `home’s ${formatCountNouns(context.app)} reach the database through the proxy ${home.name}, and those in ${region} through none`;
    return warn(`none-there ${home.name}`, what, formatCreateCommand(home.name, region));
  }

  const { name } = standby;
  const endpoint = await ignoreAbsent(readEndpoint(context, standby));
  const endpointArgs = `--region ${region} --db-proxy-endpoint-name ${name}`;
  if (endpoint === undefined) {
    const createCommand = `aws rds create-db-proxy-endpoint ${endpointArgs} --db-proxy-name ... --vpc-subnet-ids ... --vpc-security-group-ids ... --target-role ...`;
    return fail(`absent endpoint ${name}`, `no proxy in ${region} has the endpoint ${name}`, createCommand);
  }
  const { DBProxyName = name, Status } = endpoint;
  if (Status !== undefined && !SERVING_STATUSES.includes(Status)) {
    const what = `the endpoint ${name} of the proxy ${DBProxyName} in ${region} is ${Status}`;
    return fail(`${Status} endpoint ${name}`, what, `aws rds describe-db-proxy-endpoints ${endpointArgs}`);
  }

  const schema = firstItemSchema('DBProxies', v.object({ Status: v.string() }));
  const proxy = await ignoreAbsent(read({ action: 'rds:DescribeDBProxies', region, input: { DBProxyName }, schema }));
  if (proxy === undefined) {
    const fix = getDatabaseRules(app).canProxyStandby ? formatCreateCommand(DBProxyName, region) : REPLICA_FIX;
    return fail(`absent ${DBProxyName}`, `there is no proxy ${DBProxyName} in ${region}`, fix);
  }
  if (SERVING_STATUSES.includes(proxy.Status))
    return checkTargets(context, home, DBProxyName, await readProxyTargets(context, standby));
  return fail(
    `${proxy.Status} ${DBProxyName}`,
    `the proxy ${DBProxyName} in ${region} is ${proxy.Status}`,
    `aws rds describe-db-proxies --region ${region} --db-proxy-name ${DBProxyName}`,
  );
}

/**
 * Checks the targets of the standby's proxy. RDS reports a proxy as `available` even if its targets are wrong or
 * missing.
 */
async function checkTargets(
  context: CheckContext,
  home: ProxyAddress,
  name: string,
  targets: readonly Target[],
): Promise<CheckOutcome> {
  const { app } = context;
  const label = `the proxy ${name} in ${app.standby}`;
  const proxyArgs = `--region ${app.standby} --db-proxy-name ${name}`;
  const database = findDatabaseName(context, 'standby');

  if (!hasOwnDatabase(context, 'standby', targets)) {
    const homeTargets = (await ignoreAbsent(readProxyTargets(context, home))) ?? [];
    // The proxy may be for another database, which Muster does not move. The targets of home's proxy show whether it
    // is.
    const isForOwnDatabase =
      database !== undefined && (homeTargets.length === 0 || hasOwnDatabase(context, 'home', homeTargets));

    const id = `no-target ${name}`;
    const what = `${label} points to ${targets[0]?.RdsResourceId ?? 'no database'}`;
    const fix = 'register a database as its target, under Proxies in the RDS console';
    if (!isForOwnDatabase) return targets.length > 0 ? PASS : fail(id, what, fix);
    if (targets.length > 0)
      return fail(
        id,
        `${what}, and not to ${database}`,
        `give the standby’s ${formatCountNouns(context.app)} an endpoint that points to ${database}. Proxies in the RDS console shows each one’s database`,
      );
    if (getDatabaseRules(app).canProxyStandby)
      return fail(id, what, `aws rds register-db-proxy-targets ${proxyArgs} --db-cluster-identifiers ${database}`);
    if (context.formerProxies?.includes(name))
      return warn(id, what, `none is needed, but users of a promote wait while Muster registers ${database}`);
    if (app.steps?.ready !== undefined)
      return warn(id, what, `make sure that steps.ready registers ${database} after its promotion`);
    // Only the ledger shows whether the proxy led to a database that has been replaced.
    return context.formerProxies === undefined && !context.isAudit
      ? warn(id, what, `none is needed if Muster remembers this proxy, as \`muster readiness\` shows. ${REPLICA_FIX}`)
      : fail(id, what, REPLICA_FIX);
  }

  const healths = targets.flatMap(({ TargetHealth }) => TargetHealth ?? []);
  const unavailable = healths.find(({ State }) => State === 'UNAVAILABLE');
  if (unavailable === undefined || healths.some(({ State }) => State === 'AVAILABLE')) return PASS;
  return (FAILED_PROXY_REASONS.includes(unavailable.Reason ?? '') ? fail : warn)(
    formatFindingId({ kind: 'unavailable-target', subject: name }),
    `${label} cannot connect to ${database}: ${unavailable.Reason ?? 'AWS names no reason'}`,
    `aws rds describe-db-proxy-targets ${proxyArgs}`,
  );
}
