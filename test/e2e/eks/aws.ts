import { type ChildProcess, fork } from 'node:child_process';
import { createHash, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { unzip } from '../../infra/unzip.ts';
import type { Cluster } from './cluster.ts';

export const CREDENTIALS = { AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE', AWS_SECRET_ACCESS_KEY: 'example' };
/** The key of a person who follows the runbook. It has the same secret. */
export const PERSON_KEY_ID = 'AKIDPERSON';

/** Plays Lambda's `Invoke`, `DescribeCluster`, `DescribeTargetHealth`, and the part of EKS that turns a token into a user. */
export interface Aws {
  readonly url: string;
  readonly server: Server;
  readonly functions: Map<string, (event: unknown) => Promise<unknown>>;
  cluster: Cluster | undefined;
  hasAccessEntry: boolean;
}

export async function startAws(clusterName: string): Promise<Aws> {
  const answer = async (path: string, body: { readonly spec?: { readonly token: string } }): Promise<unknown> => {
    if (path === `/clusters/${clusterName}`)
      return {
        cluster: {
          name: clusterName,
          arn: `arn:aws:eks:eu-central-1:111122223333:cluster/${clusterName}`,
          status: 'ACTIVE',
          endpoint: aws.cluster?.endpoint,
          certificateAuthority: { data: aws.cluster?.ca.toString('base64') },
        },
      };
    if (!path.startsWith('/authenticate')) return aws.functions.get(path.split('/')[3] ?? '')?.(body);
    const keyId = findSigningKeyId(clusterName, body.spec?.token ?? '');
    const user = keyId === PERSON_KEY_ID ? { username: 'person' } : { username: 'muster-eks', groups: ['muster'] };
    return { ...body, status: { authenticated: aws.hasAccessEntry && keyId !== undefined, user } };
  };
  const server = createServer(async (request, response) => {
    const text = Buffer.concat(await request.toArray()).toString();
    if (text.startsWith('Action=DescribeTargetHealth&')) return void response.end(await describeTargetHealth(aws));

    const result = await answer(request.url ?? '', JSON.parse(text || '{}'));
    response
      .writeHead(result === undefined ? 404 : 200, { 'content-type': 'application/json' })
      .end(JSON.stringify(result));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const aws: Aws = { url, server, functions: new Map(), cluster: undefined, hasAccessEntry: false };
  return aws;
}

/** Each running pod of the application is a healthy target, as if a load balancer controller had registered it. */
async function describeTargetHealth({ cluster }: Aws): Promise<string> {
  const path = '/api/v1/namespaces/pay/pods?labelSelector=part=web&fieldSelector=status.phase=Running';
  // One story stops the API server.
  const pods = await cluster?.call<{ items: unknown[] }>('GET', path).catch(() => undefined);
  const members = (pods?.items ?? []).map(
    (_, nth) =>
      `<member><Target><Id>10.0.0.${nth + 1}</Id></Target><TargetHealth><State>healthy</State></TargetHealth></member>`,
  );
  const result = `<TargetHealthDescriptions>${members.join('')}</TargetHealthDescriptions>`;
  return `<DescribeTargetHealthResponse><DescribeTargetHealthResult>${result}</DescribeTargetHealthResult></DescribeTargetHealthResponse>`;
}

/** Computes the signature again, by the rules of Signature Version 4 and without the driver's signer. */
function findSigningKeyId(clusterName: string, token: string): string | undefined {
  const url = URL.parse(Buffer.from(token.replace(/^k8s-aws-v1\./, ''), 'base64url').toString());
  if (url === null || url.searchParams.get('Action') !== 'GetCallerIdentity') return undefined;
  const { 'X-Amz-Signature': signature, ...signed } = Object.fromEntries(url.searchParams);
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const sign = (key: string | Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
  const query = Object.keys(signed)
    .sort()
    .map((name) => `${name}=${encodeURIComponent(signed[name] ?? '')}`);
  const headers = [`host:${url.host}\nx-k8s-aws-id:${clusterName}\n`, 'host;x-k8s-aws-id'];
  const canonical = ['GET', '/', query.join('&'), ...headers, hash('')].join('\n');
  const [keyId, ...scope] = (signed['X-Amz-Credential'] ?? '').split('/');
  const key = scope.reduce<string | Buffer>(sign, `AWS4${CREDENTIALS.AWS_SECRET_ACCESS_KEY}`);
  const text = ['AWS4-HMAC-SHA256', signed['X-Amz-Date'], scope.join('/'), hash(canonical)].join('\n');
  return sign(key, text).toString('hex') === signature ? keyId : undefined;
}

interface FunctionResource {
  readonly Type: string;
  readonly Properties: {
    readonly FunctionName: string;
    readonly Code: { readonly S3Key: string };
    readonly Environment: { readonly Variables: Readonly<Record<string, string>> };
  };
}

const LOADER = `process.on('message', async (event) => process.send(await require('./index.cjs').handler(event)));`;

/** Runs each function of a region's stack `muster-eks` in a process of its own, with its template's code and variables. */
export function deployEksStack(aws: Aws, packageFolder: string, region: string, children: ChildProcess[]): void {
  const template = JSON.parse(readFileSync(join(packageFolder, `templates/Eks-${region}.json`), 'utf8'));
  for (const { Type, Properties } of Object.values<FunctionResource>(template.Resources)) {
    if (Type !== 'AWS::Lambda::Function') continue;
    writeFileSync(
      join(packageFolder, 'index.cjs'),
      unzip(readFileSync(join(packageFolder, 'code', Properties.Code.S3Key))),
    );
    writeFileSync(join(packageFolder, 'loader.cjs'), LOADER);
    const lambdaVariables = {
      ...CREDENTIALS,
      AWS_SESSION_TOKEN: 'a/b+c=',
      AWS_REGION: region,
      AWS_ENDPOINT_URL: aws.url,
    };
    const env = { ...lambdaVariables, ...Properties.Environment.Variables };
    const child = fork(join(packageFolder, 'loader.cjs'), { env });
    children.push(child);
    // An execution environment takes one invocation at a time.
    let last: Promise<unknown> = Promise.resolve();
    aws.functions.set(Properties.FunctionName, (event) => {
      last = last.then(async () => {
        child.send(event as object);
        return (await once(child, 'message'))[0];
      });
      return last;
    });
  }
}
