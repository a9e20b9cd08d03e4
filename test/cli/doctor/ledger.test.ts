import { expect, test } from 'vitest';
import type { DeploymentTarget } from '../../../cli/doctor/deployment-target.ts';
import { startLedgerChecks } from '../../../cli/doctor/ledger.ts';
import { fakeAws } from '../../lambdas/aws.ts';

test.each(['notify', 'archive'])('doctor finds that %s still reads the stream of a deleted table', async (name) => {
  fakeAws({
    DescribeTable: { Table: { LatestStreamArn: 'new' } },
    ListEventSourceMappings: ({ FunctionName }: { FunctionName: string }) => ({
      EventSourceMappings: (FunctionName === `muster-${name}` ? ['old'] : ['old', 'new']).map((EventSourceArn) => ({
        EventSourceArn,
        State: 'Enabled',
      })),
    }),
  });
  const findings = await Promise.all(startLedgerChecks({ region: 'us-west-2' } as DeploymentTarget));
  expect(findings.flat().filter(({ what }) => what.includes('does not reach'))).toMatchObject([
    {
      what: `the ledger's stream does not reach ${name} (its mapping reads an earlier stream)`,
      todo: expect.stringContaining('Repair the ledger'),
    },
  ]);
});
