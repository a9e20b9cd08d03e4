import type { StepId } from '../../core/base/step-rules.ts';
import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, listApplications, unique } from './grant.ts';

export const SECRET_HEADERS_SID = 'SecretHeaders';

const ASKING_STEPS: readonly StepId[] = [
  'request-approval',
  'read-approval',
  'preflight',
  'fence',
  'stop-writes',
  'promote-database',
  'switch-traffic',
  'verify',
  'isolate',
  'report',
  'set-rotation',
  'health-checks',
  'smoke-tests',
  'clean-up',
  'close',
];

/** The functions that send requests to an application (lambdas/aws/application-request.ts). */
const ASKING_FUNCTIONS: readonly string[] = [
  'command',
  'watch',
  'readiness',
  'reconciler',
  'released',
  ...ASKING_STEPS.map((id) => `step-${id}`),
];

/** Secrets Manager ends an ARN with six random characters. `-*` would also match secrets with longer names. */
export function allowReadSecretHeaders(functionName: string, deployment: DeploymentTarget): readonly Grant[] {
  if (!ASKING_FUNCTIONS.includes(functionName)) return [];
  const names = unique(listApplications(deployment).flatMap(({ verify }) => verify.headers?.secret ?? []));
  return grantIfAnyResource({
    sid: SECRET_HEADERS_SID,
    actions: ['secretsmanager:GetSecretValue'],
    isReadOnly: true,
    resources: names.map((name) => buildArn('secretsmanager', deployment.region, `secret:${name}-??????`)),
  });
}
