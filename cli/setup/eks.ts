import { printText } from '../../client/layout.ts';
import { groupBy } from '../../core/base/group-by.ts';
import { formatDeployCommand } from '../../core/base/printed-commands.ts';
import { type EksCluster, getEksVariables, listEksClusters } from '../../core/compute/eks/clusters.ts';
import { getEksFunctions, getEksStackId, listDriverVerbs } from '../../core/compute/eks/names.ts';
import { listDeployedFunctions } from '../doctor/deployment-target.ts';
import { formatFolder, resolveCdkApp } from '../installed-cdk.ts';
import type { SetupContext } from './context.ts';
import { confirmAndDeploy } from './deploy.ts';

/** Deploys each missing or outdated stack `muster-eks` in Muster's account. For other accounts, prints the command. */
export async function ensureEksStacks(context: SetupContext): Promise<void> {
  const { config, configFile, target } = context;
  const clustersByStack = groupBy(listEksClusters(config), ({ region, account }) => getEksStackId(region, account));
  for (const [stackId, clusters] of clustersByStack) {
    const { region, account } = clusters[0] as EksCluster;
    if (account !== undefined) {
      const { cwd, appArgs } = await resolveCdkApp(configFile);
      printText(
        `\nThe services on EKS in account ${account} need this, with its credentials${formatFolder(cwd)}: ${formatDeployCommand(stackId, appArgs)}`,
      );
      continue;
    }

    // Skip a region that cannot be read, so that its outage does not block setup. `muster doctor` reports it.
    const functions = await listDeployedFunctions(region).catch(() => undefined);
    if (functions === undefined) continue;

    const findVariables = (name: string) =>
      functions.find(({ FunctionName }) => FunctionName === name)?.Environment?.Variables;
    const isUpToDate = clusters.every((cluster) =>
      listDriverVerbs(config.deployment).every((verb) => {
        const variables = findVariables(getEksFunctions(cluster.cluster)[verb]);
        return Object.entries(getEksVariables(cluster, verb)).every(([key, value]) => variables?.[key] === value);
      }),
    );
    if (isUpToDate) continue;

    const isMissing = !functions.some(({ FunctionName }) => FunctionName?.startsWith(getEksFunctions('').observe));
    const reason = isMissing
      ? `The services on EKS need the stack muster-eks in ${region}`
      : `The stack muster-eks in ${region} differs from ${configFile}`;
    await confirmAndDeploy(context, reason, {
      isFirstDeployment: isMissing && region !== target.region,
      stackId,
      region,
    });
  }
}
