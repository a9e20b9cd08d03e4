import { GetFunctionConfigurationCommand, type LambdaClient } from '@aws-sdk/client-lambda';
import { GATEWAY_URL_VARIABLE } from '../../core/base/endpoint-gateway.ts';

/** Returns the URL of the HTTP API in front of a deployed function, or undefined if it has none. */
export async function readGatewayUrl(lambda: LambdaClient, functionName: string): Promise<string | undefined> {
  return (await readFunctionVariables(lambda, functionName))[GATEWAY_URL_VARIABLE];
}

export async function readFunctionVariables(
  lambda: LambdaClient,
  functionName: string,
): Promise<Readonly<Record<string, string>>> {
  const { Environment } = await lambda.send(new GetFunctionConfigurationCommand({ FunctionName: functionName }));
  if (Environment?.Error !== undefined)
    throw new Error(`the variables of ${functionName} cannot be read: ${Environment.Error.ErrorCode}`);
  return Environment?.Variables ?? {};
}
