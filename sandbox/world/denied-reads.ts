import type { Fault, FaultPoint } from '../../simulator/aws/faults.ts';

export const isRead = ({ action }: FaultPoint): boolean =>
  /^(Describe|List|Get|Head|Query$|Scan$|BatchGet|Lookup|Test)/.test(action);

const isDriverRead = ({ input: { Payload } }: FaultPoint): boolean =>
  ArrayBuffer.isView(Payload) && Buffer.from(Payload as Uint8Array).includes('"do":"observe"');

/** Returns whether a step reads a part of the application. The ledger and Muster's secrets are no such parts. */
export const isReadOfStep = (call: FaultPoint): boolean =>
  call.caller.name.startsWith('muster-step-') &&
  (isRead(call) || isDriverRead(call)) &&
  (call.service === 'dynamodb' ? call.action === 'DescribeTable' : !['secrets-manager', 'sfn'].includes(call.service));

/** The services whose prefix in IAM is not their SDK name without hyphens. */
const IAM_PREFIXES: Readonly<Record<string, string>> = {
  'application-auto-scaling': 'application-autoscaling',
  'cloudwatch-logs': 'logs',
  'elastic-load-balancing-v2': 'elasticloadbalancing',
  eventbridge: 'events',
  'route53-recovery-cluster': 'route53-recovery-cluster',
  'route53-recovery-control-config': 'route53-recovery-control-config',
  's3-control': 's3',
};

/** Returns the denial by a service control policy (IAM User Guide, "Troubleshoot access denied error messages"). */
export function denyCall({ caller, service, action }: FaultPoint): Fault {
  const user = `arn:aws:sts::111122223333:assumed-role/${caller.name}/${caller.name}`;
  const prefix = IAM_PREFIXES[service] ?? service.replaceAll('-', '');
  const message = `User: ${user} is not authorized to perform: ${prefix}:${action === 'Invoke' ? 'InvokeFunction' : action} with an explicit deny in a service control policy`;
  return { kind: 'error', latency_ms: 20, status: 403, code: 'AccessDenied', message };
}
