import * as v from 'valibot';
import type { Side } from '../../base/side.ts';
import type { CheckContext } from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import type { ServiceContainers } from '../containers.ts';
import type { ServiceOfKind } from '../rules.ts';

const FunctionsResponse = listSchema(
  'Functions',
  v.object({
    FunctionName: v.string(),
    CodeSha256: v.optional(v.string()),
    LastModified: v.optional(v.string()),
    MemorySize: v.optional(v.number()),
    Timeout: v.optional(v.number()),
    Layers: v.optional(v.array(v.object({ Arn: v.string() })), []),
    VpcConfig: v.optional(v.object({ VpcId: v.optional(v.string()) })),
    // Lambda returns `Error` instead of the variables if the caller may not use their KMS key.
    Environment: v.optional(
      v.object({ Variables: v.optional(v.record(v.string(), v.string())), Error: v.optional(v.unknown()) }),
    ),
  }),
);

/** Returns all functions of a region. One list serves every check and application. */
export async function readFunctions({ app, read }: CheckContext, side: Side) {
  const all = await read({ action: 'lambda:ListFunctions', region: app[side], input: {}, schema: FunctionsResponse });
  return all.map(({ FunctionName, Environment, ...settings }) => ({
    ...settings,
    name: FunctionName,
    environment: Object.entries(Environment?.Variables ?? {}).map(([name, value]) => ({ name, value })),
    hasUnreadVariables: Environment?.Error !== undefined,
  }));
}

/** Each container has the service's name, so that a fault which all functions share makes one finding. */
export async function readLambdaContainers(
  service: ServiceOfKind<'lambda'>,
  context: CheckContext,
  side: Side,
): Promise<ServiceContainers> {
  const region = context.app[side];
  const own = (await readFunctions(context, side)).filter(({ name }) => service[side].functions.includes(name));
  const [first] = own;
  return {
    label: `function ${service[side].functions.join(', ')} in ${region}`,
    changeAction: 'deploy a version',
    containers: own.map(({ environment, hasUnreadVariables, Layers, VpcConfig }) => ({
      name: service.name,
      image: '',
      environment,
      secrets: [],
      hasUnreadVariables,
      // A layer's account and version differ by region.
      attachments: [
        ...Layers.map(({ Arn }) => `the layer ${Arn.split(':')[6]?.replaceAll(region, 'REGION')}`),
        ...(VpcConfig?.VpcId ? ['a VPC'] : []),
      ],
    })),
    code: { digest: first?.CodeSha256 },
    size: { vcpus: undefined, memory_MiB: first?.MemorySize, timeout_s: first?.Timeout },
    registeredAt: first?.LastModified === undefined ? undefined : new Date(first.LastModified),
    notChecked: own.some((one) => one.hasUnreadVariables) ? [`the encrypted variables of ${service.name}`] : [],
  };
}
