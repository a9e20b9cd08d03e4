import { paginateDescribeParameters, SSMClient } from '@aws-sdk/client-ssm';
import { printText } from '../../client/layout.ts';
import { createCliClientConfig, describeAwsError } from '../aws-account.ts';
import { readAllPages } from '../discover/account/reader.ts';
import { formatOwnCdkCommand } from './run-cdk.ts';

const DEFAULT_QUALIFIER = 'hnb659fds';

/**
 * Returns true only if a region is known to have no CDK bootstrap, because `cdk bootstrap` would overwrite a customized
 * one. Otherwise prints why the bootstrap is skipped. Looks for the parameter `/cdk-bootstrap/QUALIFIER/version`, which
 * exists regardless of the stack's name (CDK developer guide, "Customize AWS CDK bootstrapping").
 */
export async function needsBootstrap(account: string, region: string): Promise<boolean> {
  const client = new SSMClient(createCliClientConfig(region));
  const ParameterFilters = [{ Key: 'Name', Option: 'BeginsWith', Values: ['/cdk-bootstrap/'] }];
  try {
    const pages = paginateDescribeParameters({ client, pageSize: 50 }, { ParameterFilters });
    const parameters = await readAllPages(pages, (page) => page.Parameters);
    const qualifiers = parameters.flatMap(
      ({ Name = '' }) => /^\/cdk-bootstrap\/([^/]+)\/version$/.exec(Name)?.[1] ?? [],
    );
    if (qualifiers.length === 0) return true;
    printText(`\n${region} has a CDK bootstrap, which stays as it is.`);
    if (!qualifiers.includes(DEFAULT_QUALIFIER))
      printText(
        `Its qualifier, ${qualifiers.join(' or ')}, must be "@aws-cdk/core:bootstrapQualifier" in the "context" of cdk.json.`,
      );
  } catch (error) {
    printText(
      `\nNot checked: whether ${region} has a CDK bootstrap (ssm:DescribeParameters: ${describeAwsError(error).text}).`,
    );
    printText(`If it has none, first run: ${formatOwnCdkCommand(['bootstrap', `aws://${account}/${region}`])}`);
  }
  return false;
}
