import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

/** By the stack's name and the logical id. */
export type Resources = Readonly<Record<string, { readonly Type: string; readonly Properties?: object }>>;

const TABLE_IDENTITY = ['TableName', 'KeySchema', 'LocalSecondaryIndexes'];

/**
 * The types that an upgrade must keep, with the properties whose change makes CloudFormation create another resource
 * ("Update requires: Replacement" in its template reference). Route 53 also knows a record set by its type and identifier.
 */
const IDENTITIES: Readonly<Record<string, readonly string[]>> = {
  'AWS::DynamoDB::GlobalTable': TABLE_IDENTITY,
  'AWS::DynamoDB::Table': TABLE_IDENTITY,
  'AWS::KMS::Key': [],
  'AWS::Route53::HealthCheck': ['Type', 'MeasureLatency', 'RequestInterval'].map((key) => `HealthCheckConfig.${key}`),
  'AWS::Route53::RecordSet': ['HostedZoneId', 'HostedZoneName', 'Name', 'Type', 'SetIdentifier'],
  'AWS::S3::Bucket': ['BucketName'],
  'AWS::SecretsManager::Secret': ['Name'],
  'AWS::StepFunctions::StateMachine': ['StateMachineName', 'StateMachineType'],
};

/** Returns the resources of all stacks of a package whose type an upgrade must keep. */
export function readKeptResources(folder: string): Resources {
  const readJson = (file: string): unknown => JSON.parse(readFileSync(join(folder, file), 'utf8'));
  const { stacks } = readJson('stacks.json') as { stacks: readonly { name: string; template: string }[] };
  return Object.fromEntries(
    stacks.flatMap(({ name, template }) =>
      Object.entries((readJson(template) as { Resources: Resources }).Resources)
        .filter(([, { Type }]) => Type in IDENTITIES)
        .map(([id, resource]) => [`${name}/${id}`, resource]),
    ),
  );
}

const getAt = (properties: unknown, path: string): unknown =>
  path.split('.').reduce((value, key) => (value as Record<string, unknown> | undefined)?.[key], properties);

/** Returns a line for each resource that CloudFormation would delete or replace. moto updates all of them in place. */
export const listReplacements = (before: Resources, after: Resources): readonly string[] =>
  Object.entries(before).flatMap(([id, { Type, Properties }]) => {
    const next = after[id];
    if (next?.Type !== Type) return [`${id} is gone`];
    return (IDENTITIES[Type] ?? [])
      .filter((path) => !isDeepStrictEqual(getAt(Properties, path), getAt(next.Properties, path)))
      .map((path) => `${id} has another ${path}`);
  });
