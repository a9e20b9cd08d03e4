import { readFileSync } from 'node:fs';
import { beforeEach, expect, test, vi } from 'vitest';
import { listDeployedFunctions } from '../../../cli/doctor/deployment-target.ts';
import type { SetupContext } from '../../../cli/setup/context.ts';
import { ensureEksStacks } from '../../../cli/setup/eks.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { getEksVariables, listEksClusters } from '../../../core/compute/eks/clusters.ts';
import { getEksFunctions, listDriverVerbs } from '../../../core/compute/eks/names.ts';
import { parseConfig } from '../../../core/config/parse.ts';

vi.mock('../../../cli/doctor/deployment-target.ts', () => ({ listDeployedFunctions: vi.fn() }));
vi.mock('../../../cli/setup/bootstrap.ts', () => ({ needsBootstrap: async () => true }));

const FILE = readFileSync('examples/configs/eks.yaml', 'utf8');
function parse(text: string): Config {
  const result = parseConfig(text);
  return result.ok ? result.value.config : expect.unreachable();
}

const listFunctionsOf = (text: string) => async (region: string) =>
  listEksClusters(parse(text))
    .filter((cluster) => cluster.region === region)
    .flatMap((cluster) =>
      listDriverVerbs(parse(text).deployment).map((verb) => ({
        FunctionName: getEksFunctions(cluster.cluster)[verb],
        Environment: { Variables: { ...getEksVariables(cluster, verb) } },
      })),
    );

/** Returns the exit status of `setup --no-deploy` so far, and what it said. */
async function setUp(): Promise<readonly [number, string]> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const context: SetupContext = {
    config: parse(FILE),
    configFile: 'muster.yaml',
    account: '111122223333',
    target: { region: 'eu-central-1', homeRegions: ['eu-west-1'] },
    flags: { 'no-deploy': true },
    prompt: undefined,
    timer: { now_ms: () => 0, sleep: async () => undefined },
  };
  const status = await ensureEksStacks(context).then(
    () => 0,
    (error) => error.exitStatus,
  );
  const said = log.mock.calls.join('\n');
  log.mockRestore();
  return [status, said];
}

beforeEach(() => void vi.mocked(listDeployedFunctions).mockImplementation(listFunctionsOf(FILE)));

test('setup does not redeploy EKS stacks that match muster.yaml', async () => expect(await setUp()).toEqual([0, '']));

test('setup prints the bootstrap and deploy commands if home’s EKS stack is missing', async () => {
  vi.mocked(listDeployedFunctions).mockResolvedValue([]);
  const commands = /cdk bootstrap aws:\/\/111122223333\/eu-west-1.*\n.*cdk deploy Eks-eu-west-1/;
  expect(await setUp()).toEqual([3, expect.stringMatching(commands)]);
});

test('setup asks to redeploy an EKS stack whose Kubernetes Deployment differs from muster.yaml', async () => {
  vi.mocked(listDeployedFunctions).mockImplementation(
    listFunctionsOf(FILE.replace(/(standby:\n.*?deployment:) web/s, '$1 old')),
  );
  expect(await setUp()).toEqual([
    3,
    expect.stringMatching(/differs from muster\.yaml.*\n.*cdk deploy Eks-eu-central-1/),
  ]);
});

test('setup skips the EKS stack check in a region that it cannot read', async () => {
  vi.mocked(listDeployedFunctions).mockRejectedValue(new Error('no answer'));
  expect(await setUp()).toEqual([0, '']);
});
