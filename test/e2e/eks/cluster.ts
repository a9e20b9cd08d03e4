import { type ChildProcess, spawn } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { findFreePort } from '../../../scripts/free-port.ts';
import { TOOLS_FOLDER } from '../../../scripts/tools.ts';
import { waitFor } from '../support.ts';

export const KUBERNETES_BIN = join(TOOLS_FOLDER, 'kubernetes-1.34.3/bin');

/** etcd, the API server and three controllers. It has no nodes, so the test plays the kubelet. */
export interface Cluster {
  readonly endpoint: string;
  readonly ca: Buffer;
  /** Calls the API as an administrator. A `PATCH` with `fieldManager` is a server-side apply. */
  call<T = unknown>(method: string, path: string, body?: object): Promise<T>;
  /** Freezes the API server, which then takes connections and never answers, or lets it go on. */
  setFrozen(isFrozen: boolean): void;
}

const formatKubeconfig = (cluster: object, user: object): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  });

/** Everything listens on 127.0.0.1. `authenticatorUrl` judges the tokens of AWS. The caller ends the `children`. */
export async function startCluster(
  folder: string,
  authenticatorUrl: string,
  children: ChildProcess[],
): Promise<Cluster> {
  const write = (name: string, text: string | Buffer): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const start = (program: string, flags: Readonly<Record<string, string | number>>): ChildProcess => {
    const log = openSync(join(folder, `${program}.log`), 'w');
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const child = spawn(join(KUBERNETES_BIN, program), args, { cwd: folder, env: {}, stdio: ['ignore', log, log] });
    children.push(child);
    return child;
  };
  const [etcdUrl, peerUrl] = [`http://127.0.0.1:${await findFreePort()}`, `http://127.0.0.1:${await findFreePort()}`];
  start('etcd', {
    'listen-client-urls': etcdUrl,
    'advertise-client-urls': etcdUrl,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `default=${peerUrl}`,
    'unsafe-no-fsync': 'true',
  });
  const [port, token] = [await findFreePort(), randomUUID()];
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keyFile = write('accounts.key', privateKey.export({ type: 'sec1', format: 'pem' }));
  const apiServer = start('kube-apiserver', {
    'etcd-servers': etcdUrl,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': folder,
    'authorization-mode': 'RBAC',
    'token-auth-file': write('tokens.csv', `${token},admin,admin,system:masters\n`),
    'authentication-token-webhook-config-file': write(
      'webhook.json',
      formatKubeconfig({ server: authenticatorUrl }, {}),
    ),
    'authentication-token-webhook-cache-ttl': '0s',
    'service-account-key-file': keyFile,
    'service-account-signing-key-file': keyFile,
    'service-account-issuer': 'https://issuer.test',
    'service-cluster-ip-range': '10.0.0.0/24',
    'disable-admission-plugins': 'ServiceAccount',
  });
  const endpoint = `https://127.0.0.1:${port}`;
  const caFile = join(folder, 'apiserver.crt');
  const call = <T>(method: string, path: string, body?: object): Promise<T> =>
    callApi(new URL(path, endpoint), { method, token, ca: readFileSync(caFile), body });
  const isReady = async (): Promise<unknown> => call('GET', '/readyz');
  await waitFor('the API server', () => isReady().then(Boolean, () => false));
  start('kube-controller-manager', {
    kubeconfig: write('admin.json', formatKubeconfig({ server: endpoint, 'certificate-authority': caFile }, { token })),
    controllers: 'deployment,replicaset,horizontalpodautoscaling',
    'horizontal-pod-autoscaler-sync-period': '1s',
    'horizontal-pod-autoscaler-downscale-stabilization': '1s',
    'leader-elect': 'false',
    'secure-port': 0,
  });
  const setFrozen = (isFrozen: boolean): void => void apiServer.kill(isFrozen ? 'SIGSTOP' : 'SIGCONT');
  return { endpoint, ca: readFileSync(caFile), call, setFrozen };
}

async function callApi<T>(
  url: URL,
  { method, token, ca, body }: { method: string; token: string; ca: Buffer; body: object | undefined },
): Promise<T> {
  const patchType = url.searchParams.has('fieldManager') ? 'apply-patch+yaml' : 'merge-patch+json';
  const headers = {
    authorization: `Bearer ${token}`,
    'content-type': `application/${method === 'PATCH' ? patchType : 'json'}`,
  };
  const [response] = await once(
    request(url, { method, headers, ca, agent: false }).end(JSON.stringify(body)),
    'response',
  );
  const text = Buffer.concat(await response.toArray()).toString();
  if (response.statusCode >= 300) throw new Error(`${method} ${url.pathname}: HTTP ${response.statusCode} ${text}`);
  return text.startsWith('{') ? JSON.parse(text) : (text as T);
}
