import * as applicationAutoScaling from '@aws-sdk/client-application-auto-scaling';
import * as autoScaling from '@aws-sdk/client-auto-scaling';
import * as cloudWatch from '@aws-sdk/client-cloudwatch';
import * as cloudWatchLogs from '@aws-sdk/client-cloudwatch-logs';
import * as codeBuild from '@aws-sdk/client-codebuild';
import * as dynamoDb from '@aws-sdk/client-dynamodb';
import * as ecs from '@aws-sdk/client-ecs';
import * as loadBalancing from '@aws-sdk/client-elastic-load-balancing-v2';
import * as elastiCache from '@aws-sdk/client-elasticache';
import * as eventBridge from '@aws-sdk/client-eventbridge';
import * as fis from '@aws-sdk/client-fis';
import * as globalAccelerator from '@aws-sdk/client-global-accelerator';
import * as kms from '@aws-sdk/client-kms';
import * as lambda from '@aws-sdk/client-lambda';
import * as rds from '@aws-sdk/client-rds';
import * as route53 from '@aws-sdk/client-route-53';
import * as routingControls from '@aws-sdk/client-route53-recovery-cluster';
import * as s3 from '@aws-sdk/client-s3';
import * as s3Control from '@aws-sdk/client-s3-control';
import * as scheduler from '@aws-sdk/client-scheduler';
import * as secretsManager from '@aws-sdk/client-secrets-manager';
import * as stepFunctions from '@aws-sdk/client-sfn';
import * as sns from '@aws-sdk/client-sns';
import * as sts from '@aws-sdk/client-sts';

/** The AWS command line's name of a service -> the SDK's client, whose schemas say what an operation takes. */
const CLIENTS: Readonly<Record<string, object>> = {
  'application-autoscaling': applicationAutoScaling,
  autoscaling: autoScaling,
  cloudwatch: cloudWatch,
  codebuild: codeBuild,
  dynamodb: dynamoDb,
  ecs,
  elasticache: elastiCache,
  elbv2: loadBalancing,
  events: eventBridge,
  globalaccelerator: globalAccelerator,
  kms,
  lambda,
  logs: cloudWatchLogs,
  rds,
  route53,
  'route53-recovery-cluster': routingControls,
  fis,
  s3api: s3,
  s3control: s3Control,
  scheduler,
  secretsmanager: secretsManager,
  sns,
  stepfunctions: stepFunctions,
  sts,
};

/** Options of the command line itself. https://docs.aws.amazon.com/cli/latest/userguide/cli-configure-options.html */
const GLOBAL = [
  'region',
  'query',
  'output',
  'profile',
  'endpoint-url',
  'cli-read-timeout',
  'cli-connect-timeout',
  'cli-input-json',
];

export interface AwsCommand {
  readonly line: string;
  readonly service: string;
  readonly operation: string;
  /** Without their dashes. */
  readonly options: readonly string[];
}

interface Shape {
  readonly required: readonly string[];
  readonly members: readonly string[];
}

/** Every `aws ...` command in the shell blocks of a page. */
export function commandsOf(page: string): readonly AwsCommand[] {
  // What xargs runs is a command of its own.
  const blocks = [...page.replaceAll(/\| xargs .*?(?=aws )/g, '\n').matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(
    (match) => match[1] ?? '',
  );
  return blocks.flatMap((block) =>
    commandsIn(block, /^\s*aws (?<service>[a-z0-9]+(?:-[a-z]+)*) (?<operation>(?:wait )?[a-z0-9-]+)(?<rest>.*)$/gm),
  );
}

/** Every `aws ...` command of a script, wherever it stands on its line. */
export const commandsOfScript = (script: string): readonly AwsCommand[] =>
  commandsIn(script, /(?<![\w-])aws (?<service>[a-z0-9]+(?:-[a-z]+)*) (?<operation>[a-z0-9-]+) (?<rest>--.*)$/gm);

const commandsIn = (text: string, pattern: RegExp): readonly AwsCommand[] =>
  [...text.replace(/\\\n\s*/g, ' ').matchAll(pattern)].map(({ 0: line, groups }) => ({
    line: line.trim(),
    service: groups?.['service'] ?? '',
    operation: groups?.['operation'] ?? '',
    options: [...unquoted(groups?.['rest'] ?? '').matchAll(/\s?--([a-z0-9-]+)/g)].map((match) => match[1] ?? ''),
  }));

/** Removes quoted text, which is always a value. */
const unquoted = (text: string): string => text.replace(/'[^']*'|"(?:\\.|[^"\\])*"/g, "''");

/** Returns why AWS would refuse this command, or undefined if it would accept it. */
export function complaint({ line, service, operation, options }: AwsCommand): string | undefined {
  const shape = shapeOf(service, WAITERS[operation] ?? operation);
  if (shape === undefined) return `${line}: AWS has no such operation`;
  const given = options.filter((option) => !GLOBAL.includes(option)).map((option) => RENAMED[option] ?? option);
  const members = shape.members.map(hyphenated);
  const strange = given.find((option) => !members.includes(option));
  if (strange !== undefined) return `${line}: there is no option --${strange}`;
  // The whole input as one JSON document.
  if (options.includes('cli-input-json')) return undefined;
  // The command line makes up an idempotency token by itself.
  const missing = shape.required.map(hyphenated).find((member) => ![...given, 'client-request-token'].includes(member));
  return missing === undefined ? undefined : `${line}: --${missing} is required`;
}

/** A waiter takes the options of the operation that it polls. */
const WAITERS: Readonly<Record<string, string>> = {
  'wait db-snapshot-available': 'describe-db-snapshots',
  'wait db-instance-available': 'describe-db-instances',
  'wait db-instance-deleted': 'describe-db-instances',
};

/** Negated flags, as the command line writes them. */
const RENAMED: Readonly<Record<string, string>> = {
  'no-scan-index-forward': 'scan-index-forward',
  'no-confirmation-required': 'confirmation-required',
  'no-enabled': 'enabled',
  'no-deletion-protection': 'deletion-protection',
  'no-delete-automated-backups': 'delete-automated-backups',
  'no-disabled': 'disabled',
  'no-inverted': 'inverted',
};

/** The schemas of an SDK client: operations are `[9, namespace, name, traits, input, output]`, structures list their members. */
type OperationSchema = readonly [9, string, string, unknown, unknown, unknown];
type StructureSchema = readonly [3, string, string, unknown, readonly string[], unknown, number?];

function shapeOf(service: string, operation: string): Shape | undefined {
  // The command line's own command. https://docs.aws.amazon.com/cli/latest/reference/eks/update-kubeconfig.html
  if (service === 'eks' && operation === 'update-kubeconfig')
    return { required: ['name'], members: ['name', 'kubeconfig'] };
  const schema = Object.values(CLIENTS[service] ?? {}).find(
    (value): value is OperationSchema =>
      Array.isArray(value) && value[0] === 9 && typeof value[2] === 'string' && hyphenated(value[2]) === operation,
  );
  if (schema === undefined) return undefined;
  const input = schema[4];
  const structure = (typeof input === 'function' ? (input as () => unknown)() : input) as StructureSchema;
  // An operation without input has no structure.
  if (!Array.isArray(structure)) return { required: [], members: [] };
  const [, , , , members, , required = 0] = structure;
  return { members, required: members.slice(0, required) };
}

/** `DBClusterIdentifier` -> `db-cluster-identifier`, as the AWS command line makes its names of the API's (botocore, `xform_name`). */
const hyphenated = (name: string): string =>
  name
    .replace(/(.)([A-Z][a-z]+)/g, '$1-$2')
    .replace(/([a-z0-9])([A-Z])/g, '$1-$2')
    .toLowerCase();
