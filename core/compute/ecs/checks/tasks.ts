import * as v from 'valibot';
import type { ReadAws } from '../../../checks/check.ts';
import { type RegionalEcsService, readEcsService } from './services.ts';

const VariableSchema = v.object({ name: v.optional(v.string(), ''), value: v.optional(v.string(), '') });
const SecretSchema = v.object({ name: v.optional(v.string(), ''), valueFrom: v.string() });
const Container = v.object({
  name: v.string(),
  image: v.string(),
  environment: v.optional(v.array(VariableSchema), []),
  secrets: v.optional(v.array(SecretSchema), []),
});
const TaskDefinitionSchema = v.pipe(
  v.object({
    taskDefinition: v.object({
      /** CPU units, 1,024 for each vCPU. A task on EC2 may leave them out. */
      cpu: v.optional(v.string()),
      taskRoleArn: v.optional(v.string()),
      executionRoleArn: v.optional(v.string()),
      containerDefinitions: v.pipe(v.array(Container), v.minLength(1)),
    }),
  }),
  v.transform(({ taskDefinition }) => taskDefinition),
);
export type Container = v.InferOutput<typeof Container>;

/**
 * Returns the task definition that the service starts. Undefined with an external controller, because each of its task
 * sets has its own.
 */
export async function readTaskDefinition(
  read: ReadAws,
  service: RegionalEcsService,
): Promise<v.InferOutput<typeof TaskDefinitionSchema> | undefined> {
  const { taskDefinition } = await readEcsService(read, service);
  if (taskDefinition === undefined) return undefined;
  return read({
    action: 'ecs:DescribeTaskDefinition',
    region: service.region,
    input: { taskDefinition },
    schema: TaskDefinitionSchema,
  });
}

/** An application's containers name most of what it needs. */
export const readContainers = async (read: ReadAws, service: RegionalEcsService): Promise<readonly Container[]> =>
  (await readTaskDefinition(read, service))?.containerDefinitions ?? [];
