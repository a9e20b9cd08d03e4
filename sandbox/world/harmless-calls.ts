import type { FaultPoint } from '../../simulator/aws/faults.ts';

/**
 * Returns whether a call only tests Muster's permissions: an IAM policy simulation, a change of records that Route 53
 * rejects, or the write check on a spare S3 key that no health check reads.
 */
export const isTrialCall = ({ action, input }: Pick<FaultPoint, 'action' | 'input'>): boolean =>
  action === 'SimulatePrincipalPolicy' ||
  JSON.stringify(input['ChangeBatch'])?.includes('"Value":"muster-check"') ||
  input['Key'] === '.muster/write-check' ||
  (action === 'Invoke' && input['FunctionName'] === 'muster-step-switch-traffic');
