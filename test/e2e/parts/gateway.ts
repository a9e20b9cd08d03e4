import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import { DynamoDB, paginateScan } from '@aws-sdk/client-dynamodb';
import { getDirectOptions, MOTO } from '../aws/moto.ts';
import type { Faults } from '../faults.ts';
import { GATEWAYS, HOME, type Region, readCertificate, SHOP_NAME, STANDBY, TABLE_NAME } from '../shop.ts';
import { logError } from '../support.ts';

const APPLICATION = new URL('../../../examples/serverless/index.mjs', import.meta.url);

type Handler = (event: object) => Promise<{ statusCode: number; headers: Record<string, string>; body: string }>;

/** Creates the global table, and serves the example's handler at both addresses of each region's gateway. */
export async function startGateways(faults: Faults): Promise<void> {
  await createGlobalTable();
  for (const { region, ownAddress, aliasAddress } of GATEWAYS) {
    const listener = createListener(region, await loadHandler(region), faults);
    for (const address of [ownAddress, aliasAddress])
      await once(
        createServer({ ...readCertificate(), keepAliveTimeout: 60_000 }, listener).listen(443, address),
        'listening',
      );
  }
}

/** Returns the time of each write that the region's table has, by the item's id. */
export async function readWriteTimes_ms(region: Region): Promise<ReadonlyMap<string, number>> {
  const client = new DynamoDB(getDirectOptions(region));
  const times_ms = new Map<string, number>();
  for await (const { Items = [] } of paginateScan({ client }, { TableName: TABLE_NAME }))
    for (const { id, writtenAt } of Items) times_ms.set(id?.S ?? '', Date.parse(writtenAt?.S ?? ''));
  return times_ms;
}

async function createGlobalTable(): Promise<void> {
  const dynamodb = new DynamoDB(getDirectOptions(HOME));
  await dynamodb.createTable({
    TableName: TABLE_NAME,
    BillingMode: 'PAY_PER_REQUEST',
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
  });
  await dynamodb.updateTable({ TableName: TABLE_NAME, ReplicaUpdates: [{ Create: { RegionName: STANDBY } }] });
}

/** The module reads its region when it loads. The query gives each region its own instance. */
async function loadHandler(region: Region): Promise<Handler> {
  Object.assign(process.env, { AWS_REGION: region, TABLE: TABLE_NAME, AWS_ENDPOINT_URL_DYNAMODB: MOTO.origin });
  return (await import(`${APPLICATION}?${region}`)).handler;
}

const crash: Handler = () => Promise.reject(new Error('the function crashes, as the scenario demands'));

function createListener(region: Region, handler: Handler, faults: Faults): RequestListener {
  return async ({ method, headers, url = '/' }, response) => {
    if (faults.lost === region) return;
    const { hostname, searchParams } = new URL(url, `https://${headers.host}`);
    // A gateway serves the API only under its custom domain.
    if (hostname !== SHOP_NAME) return response.writeHead(403).end('{"message":"Forbidden"}');
    const query = searchParams.size > 0 && { queryStringParameters: Object.fromEntries(searchParams) };
    const invoke = faults.crashing === region ? crash : handler;
    const answer = await invoke({ requestContext: { http: { method } }, ...query }).catch(logError);
    // A REST API answers 502 for a function's error, with none of its headers. An HTTP API answers 500.
    if (!answer) return response.writeHead(502).end('{"message":"Internal server error"}');
    return response.writeHead(answer.statusCode, answer.headers).end(answer.body);
  };
}
