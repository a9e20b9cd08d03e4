// A Lambda function (Node.js 22 or newer, no dependencies) that scales workloads on EKS as Muster's step `capacity`:
//
//   steps:
//     capacity: { title: Scale the pods, function: shop-pods, undo: true }
//
// Deploy it under that name in both regions, each with its own cluster, and with a timeout of 30 s. It was tested against a
// mock of the Kubernetes API, and has never met a real cluster: run a live drill before you rely on it.
//
// Lambda deactivates an idle function, in a VPC after 14 days, and waking it can take minutes. So let a schedule call it every
// week in both regions with the event {"wake": true}, which does nothing.
//
// Environment:
//   CLUSTER     the cluster's name
//   ENDPOINT    `cluster.endpoint` of `aws eks describe-cluster`. A private endpoint needs the function in its VPC
//   CA          `cluster.certificateAuthority.data` of the same answer
//   WORKLOADS   [{"namespace": "shop", "deployment": "web", "autoscaler": "web", "active": 6, "idle": 1}]
//               `autoscaler` is the name of its HorizontalPodAutoscaler, if it has one
//
// Its role needs no IAM permission. It needs an access entry in the cluster that allows `get` and `patch` on deployments and
// horizontalpodautoscalers in these namespaces.
import { createHash, createHmac } from 'node:crypto';
import { request } from 'node:https';

const CALL_MS = 5_000;

export async function handler(event) {
  if (event.wake === true) return { status: 'done' };
  if (event.version !== 1) return { status: 'failed', detail: `unknown version ${event.version} of the event` };
  const workloads = JSON.parse(process.env.WORKLOADS);
  try {
    const states = await Promise.all(workloads.map(event.do === 'undo' ? lower : raise));
    return {
      status: states.every(({ isDone }) => isDone) ? 'done' : 'again',
      detail: states.map(({ detail }) => detail).join(', '),
    };
  } catch (error) {
    // A refusal needs a person. A conflict, a busy server or a lost connection may pass.
    const isRefused = error.status >= 400 && error.status < 500 && ![409, 429].includes(error.status);
    return { status: isRefused ? 'failed' : 'again', detail: error.message };
  }
}

/** Never lowers anything: people or the autoscaler may have started more. Safe to repeat. */
async function raise(workload) {
  const { active } = workload;
  // The minimum comes first. A region without users has no load, so the autoscaler would remove the new pods.
  if (workload.autoscaler !== undefined) {
    const { minReplicas = 1, maxReplicas } = (await call('GET', autoscalerPath(workload))).spec;
    const spec = { minReplicas: active, maxReplicas: Math.max(maxReplicas, active) };
    if (minReplicas < active) await call('PATCH', autoscalerPath(workload), { spec });
  }
  const { spec, status } = await call('GET', deploymentPath(workload));
  if (spec.replicas < active) await call('PATCH', deploymentPath(workload), { spec: { replicas: active } });
  const ready = status?.readyReplicas ?? 0;
  return { isDone: ready >= active, detail: `${workload.deployment}: ${ready} of ${active} pods are ready` };
}

/** The autoscaler keeps its maximum. It takes no minimum of 0, and rests while a deployment has no replicas. */
async function lower(workload) {
  const { idle } = workload;
  if (workload.autoscaler !== undefined)
    await call('PATCH', autoscalerPath(workload), { spec: { minReplicas: Math.max(1, idle) } });
  await call('PATCH', deploymentPath(workload), { spec: { replicas: idle } });
  return { isDone: true, detail: `${workload.deployment}: back at ${idle}` };
}

const deploymentPath = ({ namespace, deployment }) => `/apis/apps/v1/namespaces/${namespace}/deployments/${deployment}`;
const autoscalerPath = ({ namespace, autoscaler }) =>
  `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers/${autoscaler}`;

async function call(method, path, body) {
  const options = {
    method,
    ca: Buffer.from(process.env.CA, 'base64'),
    headers: { authorization: `Bearer ${createToken()}`, 'content-type': 'application/merge-patch+json' },
    signal: AbortSignal.timeout(CALL_MS),
    // A kept connection may die while Lambda freezes the function.
    agent: false,
  };
  const response = await new Promise((resolve, reject) => {
    request(new URL(path, process.env.ENDPOINT), options, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
  const text = Buffer.concat(await response.toArray()).toString();
  if (response.statusCode < 300) return JSON.parse(text);
  const message = `${method} ${path}: HTTP ${response.statusCode} ${/"message":"(.*?)(?<!\\)"/.exec(text)?.[1] ?? ''}`;
  throw Object.assign(new Error(message.trim()), { status: response.statusCode });
}

/** Returns what `aws eks get-token` does: a presigned GetCallerIdentity of STS, signed with the function's role. */
function createToken() {
  const { AWS_REGION: region, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN, CLUSTER } = process.env;
  const hash = (text) => createHash('sha256').update(text).digest('hex');
  const sign = (key, text) => createHmac('sha256', key).update(text).digest();
  const date = new Date().toISOString().replace(/[-:]|\.\d{3}/g, '');
  const scope = `${date.slice(0, 8)}/${region}/sts/aws4_request`;
  const host = `sts.${region}.amazonaws.com`;
  // Signature Version 4 needs them in this order.
  const query = Object.entries({
    Action: 'GetCallerIdentity',
    Version: '2011-06-15',
    'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
    'X-Amz-Credential': `${AWS_ACCESS_KEY_ID}/${scope}`,
    'X-Amz-Date': date,
    'X-Amz-Expires': '60',
    'X-Amz-Security-Token': AWS_SESSION_TOKEN,
    'X-Amz-SignedHeaders': 'host;x-k8s-aws-id',
  })
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
    .join('&');
  const canonical = ['GET', '/', query, `host:${host}\nx-k8s-aws-id:${CLUSTER}\n`, 'host;x-k8s-aws-id', hash('')];
  const key = scope.split('/').reduce(sign, `AWS4${AWS_SECRET_ACCESS_KEY}`);
  const signature = sign(key, ['AWS4-HMAC-SHA256', date, scope, hash(canonical.join('\n'))].join('\n')).toString('hex');
  return `k8s-aws-v1.${Buffer.from(`https://${host}/?${query}&X-Amz-Signature=${signature}`).toString('base64url')}`;
}
