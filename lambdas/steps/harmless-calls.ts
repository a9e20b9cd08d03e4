import { getFunctionRoleName } from '../../core/base/access.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import type { StepInput } from '../../core/runner/protocol.ts';
import type { Permission } from '../../core/runner/step-definition.ts';
import type { TrialResult } from '../../core/traffic/switch-trial.ts';
import { toCallFailure } from '../base/errors.ts';
import type { Dependencies } from '../ledger/dependencies.ts';
import { tryZoneChange } from '../traffic/record/try-change.ts';
import { writeSpareKey } from '../traffic/stop/spare-key.ts';

/**
 * Tests permissions that IAM's policy simulator cannot evaluate, with real calls under the step's own role. All such
 * calls are here, and none changes an application. Returns S3's refusal in a bucket test, and throws in the self-test.
 */
export async function makeHarmlessCalls(
  { operation, step, trial }: StepInput,
  permissions: readonly Permission[],
  { config, environment: { region }, ledger }: Dependencies,
): Promise<TrialResult> {
  if (trial?.bucket !== undefined) return writeSpareKey(config, trial.bucket);
  if (trial?.zone !== undefined) return tryZoneChange(config, trial.zone);
  const failAs =
    (action: string) =>
    (error: unknown): never => {
      const role = getFunctionRoleName(getDeployedFunctionName(`step-${step}`), region);
      throw new Error(`${action} failed for the role ${role}: ${toCallFailure(error).text}`);
    };
  const [record] = await ledger.readNewest(ledger.op(operation), 1).catch(failAs('dynamodb:Query'));
  if (record === undefined) throw new Error(`the ledger knows no operation ${operation}`);
  if (permissions.includes('verify-votes') && !(await ledger.hasValidMac(record).catch(failAs('kms:VerifyMac'))))
    throw new Error('KMS does not accept the signature of the ledger’s newest event');
  return {};
}
