import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { S3 } from '@aws-sdk/client-s3';
import { STANDBY } from '../shop.ts';
import { callMoto, getDirectOptions } from './moto.ts';

interface Stack {
  readonly name: string;
  readonly region: string;
  readonly template: string;
  readonly code: readonly string[];
}

/** The properties of a function, and of what invokes one, that moto does not keep. */
interface Properties {
  readonly FunctionName?: string | Reference;
  readonly Target?: { readonly Arn: Reference };
  readonly Code?: { readonly S3Key: string };
  readonly ReservedConcurrentExecutions?: number;
  readonly MaximumRetryAttempts?: number;
  readonly MaximumEventAgeInSeconds?: number;
  readonly DestinationConfig?: object;
  readonly BatchSize?: number;
  readonly ScheduleExpression?: string;
}
type Reference = { readonly Ref?: string; readonly 'Fn::GetAtt'?: readonly string[] };
type Resources = Readonly<Record<string, { readonly Type: string; readonly Properties: Properties }>>;

export type FunctionResource = Properties & { readonly type: string; readonly functionName: string };

/** The stacks in other regions only forward events and ring alarms, which moto does not do. */
function readStacks(folder: string): readonly Stack[] {
  const { stacks } = JSON.parse(readFileSync(join(folder, 'stacks.json'), 'utf8')) as { stacks: readonly Stack[] };
  return stacks.filter(({ region }) => region === STANDBY);
}

/** Returns the resources of a package that are a function or point at one. */
export function readFunctionResources(folder: string): readonly FunctionResource[] {
  return readStacks(folder).flatMap(({ template }) => {
    const { Resources } = JSON.parse(readFileSync(join(folder, template), 'utf8')) as { Resources: Resources };
    return Object.values(Resources).flatMap(({ Type, Properties = {} }) => {
      const target = Properties.FunctionName ?? Properties.Target?.Arn;
      const functionName =
        typeof target === 'object'
          ? Resources[target.Ref ?? target['Fn::GetAtt']?.[0] ?? '']?.Properties.FunctionName
          : target;
      return typeof functionName === 'string' ? [{ ...Properties, type: Type, functionName }] : [];
    });
  });
}

const callCloudFormation = (parameters: Readonly<Record<string, string>>): Promise<string> =>
  callMoto('cloudformation', new URLSearchParams({ Version: '2010-05-15', ...parameters }));

/** Deploys the unchanged output of `muster package` with moto's CloudFormation, and returns the stacks' outputs. */
export async function deployStacks(
  folder: string,
  Action: 'CreateStack' | 'UpdateStack',
): Promise<ReadonlyMap<string, string>> {
  const s3 = new S3({ ...getDirectOptions(STANDBY), forcePathStyle: true });
  if (Action === 'CreateStack') await s3.createBucket({ Bucket: 'code' });
  for (const { name, template, code } of readStacks(folder)) {
    for (const file of code)
      await s3.putObject({ Bucket: 'code', Key: basename(file), Body: readFileSync(join(folder, file)) });
    await callCloudFormation({
      Action,
      StackName: name,
      TemplateBody: readFileSync(join(folder, template), 'utf8'),
      'Parameters.member.1.ParameterKey': 'CodeBucket',
      'Parameters.member.1.ParameterValue': 'code',
      'Capabilities.member.1': 'CAPABILITY_NAMED_IAM',
    }).catch((error: Error) => {
      // CloudFormation answers so for a stack that has not changed.
      if (!error.message.includes('No updates are to be performed')) throw error;
    });
  }
  const described = await callCloudFormation({ Action: 'DescribeStacks' });
  const outputs = described.matchAll(/<OutputKey>([^<]*)<\/OutputKey>\s*<OutputValue>([^<]*)</g);
  return new Map([...outputs].map(([, key = '', value = '']) => [key, value]));
}
