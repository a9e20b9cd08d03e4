import * as v from 'valibot';
import type { Side } from '../../base/side.ts';
import type { CheckContext } from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import type { Container, ServiceContainers } from '../containers.ts';
import type { ServiceOfKind } from '../rules.ts';

const FunctionsResponse = listSchema(
  'Functions',
  v.object({
    FunctionName: v.string(),
    // Lambda returns `Error` instead of the variables if the caller may not use their KMS key.
    Environment: v.optional(
      v.object({ Variables: v.optional(v.record(v.string(), v.string())), Error: v.optional(v.unknown()) }),
    ),
  }),
);

type FunctionSettings = Pick<Container, 'name' | 'environment' | 'hasUnreadVariables'>;

/** Returns all functions of a region. One list serves every check and application. */
export async function readFunctions({ app, read }: CheckContext, side: Side): Promise<readonly FunctionSettings[]> {
  const all = await read({ action: 'lambda:ListFunctions', region: app[side], input: {}, schema: FunctionsResponse });
  return all.map(({ FunctionName, Environment }) => ({
    name: FunctionName,
    environment: Object.entries(Environment?.Variables ?? {}).map(([name, value]) => ({ name, value })),
    hasUnreadVariables: Environment?.Error !== undefined,
  }));
}

/** The functions of a service count as one container, because their generated names do not show which are twins. */
export async function readLambdaContainers(
  service: ServiceOfKind<'lambda'>,
  context: CheckContext,
  side: Side,
): Promise<ServiceContainers> {
  const own = (await readFunctions(context, side)).filter(({ name }) => service[side].functions.includes(name));
  const variables = own.flatMap(({ environment }) => environment);
  const environment = [...new Map(variables.map((one) => [`${one.name}=${one.value}`, one])).values()];
  const hasUnreadVariables = own.some((one) => one.hasUnreadVariables);
  return {
    label: `functions of ${service.name} in ${context.app[side]}`,
    changeAction: 'deploy variables',
    containers: [{ name: service.name, image: '', environment, secrets: [], hasUnreadVariables }],
    notChecked: hasUnreadVariables ? [`the encrypted variables of ${service.name}`] : [],
  };
}
