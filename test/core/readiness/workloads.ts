import * as v from 'valibot';
import { withFunctionCounts } from '../../../core/base/config/lambda-services.ts';
import type { ServiceConfig } from '../../../core/base/config/schema.ts';
import { describeContainers } from '../../../core/compute/eks/containers.ts';
import { DeploymentSchema } from '../../../core/compute/eks/objects.ts';
import { asGroup } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { withDriver } from '../../../sandbox/rehearsal/scenarios/count-drivers.ts';
import { getShop, HOME, STANDBY } from '../fixture.ts';
import type { Answers } from './world.ts';

/** What a service runs in one region, in terms that every kind has. */
export interface Workload {
  readonly variables: Readonly<Record<string, string>>;
  readonly release: 'old' | 'new';
  readonly memory_MiB: number;
  /** Replaces the region's own registry. */
  readonly registry?: string;
}

interface Kind {
  readonly service: ServiceConfig;
  /** Returns AWS's answers. A service of functions has `sound` ones beside the one that runs `workloads`. */
  readonly answer: (workloads: (region: string) => Workload, sound: (region: string) => Workload) => Answers;
}

const [WEB] = getShop().services as [ServiceConfig];
const RELEASED_AT = { old: '2026-10-01T00:00:00.000+0000', new: '2026-11-01T00:00:00.000+0000' };

const toImage = (region: string, { registry = `111122223333.dkr.ecr.${region}.amazonaws.com`, release }: Workload) =>
  `${registry}/web:${release}`;
const toEnvironment = ({ variables }: Workload) => Object.entries(variables).map(([name, value]) => ({ name, value }));

/** As CloudFormation generates them, and in another order in each region. */
const FUNCTION_NAMES: Readonly<Record<string, readonly string[]>> = {
  [HOME]: ['shop-prod-ListFunction-h3Kd81LmQw0z', 'shop-prod-OrderFunction-Zp27xYb1Nn4c', 'shop-prod-PayFunction-1aBc'],
  [STANDBY]: ['shop-dr-PayFunction-9xYz', 'shop-dr-ListFunction-Tt5rE0oPq8Ws', 'shop-dr-OrderFunction-b6Vn3MkL9jHg'],
};

const answerAsDriver: Kind['answer'] = (workloads) => ({
  'lambda:InvokeFunction': ({ region }) => {
    const container = { name: 'web', image: toImage(region, workloads(region)), env: toEnvironment(workloads(region)) };
    const spec = { template: { spec: { containers: [container] } } };
    const containers = describeContainers(v.parse(DeploymentSchema, { metadata: { name: 'web' }, spec, status: {} }));
    return { Payload: Buffer.from(JSON.stringify({ desired: 1, ready: 1, present: 1, containers })) };
  },
});

export const KINDS: Readonly<Record<ServiceConfig['kind'], Kind>> = {
  ecs: {
    service: WEB,
    answer: (workloads) => ({
      'ecs:DescribeTaskDefinition': ({ region }) => {
        const workload = workloads(region);
        const container = { name: 'web', image: toImage(region, workload), environment: toEnvironment(workload) };
        return { taskDefinition: { memory: String(workload.memory_MiB), containerDefinitions: [container] } };
      },
    }),
  },
  ec2: {
    service: asGroup(WEB),
    answer: (workloads) => ({
      'autoscaling:DescribeAutoScalingGroups': {
        AutoScalingGroups: [{ LaunchTemplate: { LaunchTemplateId: 'lt-1' } }],
      },
      'ec2:DescribeLaunchTemplateVersions': ({ region }) => {
        const lines = toEnvironment(workloads(region)).map(({ name, value }) => `export ${name}="${value}"`);
        const UserData = btoa(['#!/bin/sh', ...lines].join('\n'));
        const LaunchTemplateData = { ImageId: `ami-${region}`, InstanceType: 'm5.large', UserData };
        return { LaunchTemplateVersions: [{ LaunchTemplateData }] };
      },
      'ec2:DescribeImages': ({ region }) => ({
        Images: [{ State: 'available', CreationDate: new Date(RELEASED_AT[workloads(region).release]).toISOString() }],
      }),
      'ec2:DescribeInstanceTypes': ({ region }) => {
        const MemoryInfo = { SizeInMiB: workloads(region).memory_MiB };
        return { InstanceTypes: [{ InstanceType: 'm5.large', VCpuInfo: { DefaultVCpus: 2 }, MemoryInfo }] };
      },
    }),
  },
  eks: { service: withDriver('eks', WEB), answer: answerAsDriver },
  function: { service: withDriver('function', WEB), answer: answerAsDriver },
  lambda: {
    service: withFunctionCounts({
      kind: 'lambda',
      name: 'web',
      home: { functions: [...(FUNCTION_NAMES[HOME] ?? [])] },
      standby: { functions: [...(FUNCTION_NAMES[STANDBY] ?? [])] },
    }),
    answer: (workloads, sound) => ({
      'lambda:ListFunctions': ({ region }) => ({
        Functions: FUNCTION_NAMES[region]?.map((FunctionName) => {
          const { variables, release, memory_MiB } = (FunctionName.includes('Order') ? workloads : sound)(region);
          const code = { CodeSha256: release, LastModified: RELEASED_AT[release] };
          return { FunctionName, ...code, MemorySize: memory_MiB, Environment: { Variables: variables } };
        }),
      }),
    }),
  },
};
