import * as v from 'valibot';
import {
  type CheckOutcome,
  fail,
  ignoreAbsent,
  PASS,
  type ReadAws,
  type ReadinessCheck,
  warn,
} from '../../../checks/check.ts';
import { firstItemSchema } from '../../../checks/response-schemas.ts';
import { checkEachEnvReference } from './env-references.ts';

/**
 * `shop.proxy-0123456789ab.us-east-1.rds.amazonaws.com` -> name, region. A further endpoint of a proxy has a name of its
 * own: `reader.endpoint.proxy-0123456789ab...` (Aurora User Guide, "Working with Amazon RDS Proxy endpoints").
 */
const PROXY_ENDPOINT_PATTERN = /([a-z][a-z0-9-]*)(\.endpoint)?\.proxy-[a-z0-9]+\.([a-z0-9-]+)\.rds\.amazonaws\.com/g;
const SERVING_STATUSES = ['available', 'modifying'];

export const databaseProxiesCheck: ReadinessCheck = {
  id: 'database-proxies',
  title: 'RDS Proxy in front of the standby’s database',
  why: 'A proxy belongs to one region. Without it each task opens connections of its own, and the promoted database may refuse them.',
  run: (context) =>
    checkEachEnvReference(
      context,
      PROXY_ENDPOINT_PATTERN,
      async ({ match: [, homeProxyName = '...'], standbyValue = '' }) => {
        const { app, read } = context;
        const region = app.standby;
        const [, name, endpointSuffix] =
          [...standbyValue.matchAll(PROXY_ENDPOINT_PATTERN)].find(([, , , proxyRegion]) => proxyRegion === region) ??
          [];
        if (name !== undefined)
          return (endpointSuffix === undefined ? checkProxy : checkProxyEndpoint)(name, region, read);
        const what = `home’s tasks reach the database through the proxy ${homeProxyName}, and those in ${region} through none`;
        return warn(`none-there ${homeProxyName}`, what, formatCreateCommand(homeProxyName, region));
      },
    ),
};

const formatCreateCommand = (name: string, region: string): string =>
  `aws rds create-db-proxy --region ${region} --db-proxy-name ${name} --engine-family ... --auth ... --role-arn ... --vpc-subnet-ids ...`;

async function checkProxy(DBProxyName: string, region: string, read: ReadAws): Promise<CheckOutcome> {
  const schema = firstItemSchema('DBProxies', v.object({ Status: v.string() }));
  const proxy = await ignoreAbsent(read({ action: 'rds:DescribeDBProxies', region, input: { DBProxyName }, schema }));
  if (proxy === undefined)
    return fail(
      `absent ${DBProxyName}`,
      `there is no proxy ${DBProxyName} in ${region}`,
      formatCreateCommand(DBProxyName, region),
    );
  const describeCommand = `aws rds describe-db-proxies --region ${region} --db-proxy-name ${DBProxyName}`;
  return SERVING_STATUSES.includes(proxy.Status)
    ? PASS
    : fail(
        `${proxy.Status} ${DBProxyName}`,
        `the proxy ${DBProxyName} in ${region} is ${proxy.Status}`,
        describeCommand,
      );
}

async function checkProxyEndpoint(name: string, region: string, read: ReadAws): Promise<CheckOutcome> {
  const schema = firstItemSchema('DBProxyEndpoints', v.object({ Status: v.string(), DBProxyName: v.string() }));
  const input = { DBProxyEndpointName: name };
  const endpoint = await ignoreAbsent(read({ action: 'rds:DescribeDBProxyEndpoints', region, input, schema }));
  const endpointArgs = `--region ${region} --db-proxy-endpoint-name ${name}`;
  if (endpoint === undefined) {
    const createCommand = `aws rds create-db-proxy-endpoint ${endpointArgs} --db-proxy-name ... --vpc-subnet-ids ...`;
    return fail(`absent endpoint ${name}`, `no proxy in ${region} has the endpoint ${name}`, createCommand);
  }
  if (SERVING_STATUSES.includes(endpoint.Status)) return checkProxy(endpoint.DBProxyName, region, read);
  const what = `the endpoint ${name} of the proxy ${endpoint.DBProxyName} in ${region} is ${endpoint.Status}`;
  return fail(`${endpoint.Status} endpoint ${name}`, what, `aws rds describe-db-proxy-endpoints ${endpointArgs}`);
}
