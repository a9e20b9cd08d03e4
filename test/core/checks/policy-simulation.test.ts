import { expect, test } from 'vitest';
import { listSimulatedDenials } from '../../../core/checks/policy-simulation.ts';
import { fakeAnswers } from '../readiness/world.ts';

test.each([
  ['*', ['aws:SourceVpce']],
  ['arn:aws:ecr:us-west-2:111122223333:repository/shop', []],
])('reads the missing keys for %s where IAM lists them', async (arn, missingKeys) => {
  const evaluation = {
    EvalDecision: 'implicitDeny',
    MissingContextValues: ['aws:SourceVpce'],
    ResourceSpecificResults: [
      { EvalResourceName: arn, EvalResourceDecision: 'implicitDeny', MissingContextValues: [] },
    ],
  };
  const read = fakeAnswers({ 'iam:SimulatePrincipalPolicy': { EvaluationResults: [evaluation] } });
  const call = { roleArn: 'arn:aws:iam::111122223333:role/shop', action: 'ecr:BatchGetImage', region: 'us-west-2' };
  expect(await listSimulatedDenials(read, { ...call, arns: [arn] })).toMatchObject([{ missingKeys }]);
});
