import * as schemas from '@aws-sdk/client-global-accelerator';
import { AwsError, type Call, type Service } from '../service.ts';
import { page } from './regional/input.ts';

/** Simulates the endpoint groups of standard accelerators. The sandbox's world routes the users' traffic. */
export interface GlobalAccelerator {
  readonly service: Service;
  /** Seeds an accelerator. Its listeners are derived from the ARNs of its endpoint groups. */
  seedAccelerator(accelerator: schemas.Accelerator): void;
  seedGroup(group: {
    readonly arn: string;
    readonly region: string;
    readonly endpointId: string;
    readonly dial_percent: number;
    /** The result of the accelerator's own checks of the endpoint. */
    readonly isHealthy: () => boolean;
  }): void;
  /** Returns undefined if there is no such group. */
  findGroup(arn: string): schemas.EndpointGroup | undefined;
  /** Changes a group as a person in the console does. */
  changeGroup(arn: string, change: Partial<schemas.EndpointGroup>): void;
}

/** "You must specify the US West (Oregon) Region" (API reference, "Welcome"). No other region has such a host. */
const API_REGION = 'us-west-2';

function requireApiRegion(region: string): void {
  if (region !== API_REGION) throw new AwsError('InvalidArgumentException', `Only ${API_REGION} serves this API.`);
}

export function createGlobalAccelerator(): GlobalAccelerator {
  const accelerators = new Map<string | undefined, schemas.Accelerator>();
  const groups = new Map<string, schemas.EndpointGroup>();
  const requireGroup = (arn = '', { region }: Pick<Call, 'region'>): schemas.EndpointGroup => {
    requireApiRegion(region);
    const group = groups.get(arn);
    if (group === undefined) throw new AwsError('EndpointGroupNotFoundException', `Endpoint group not found: ${arn}`);
    return group;
  };
  const changeGroup: GlobalAccelerator['changeGroup'] = (arn, change) =>
    void groups.set(arn, { ...requireGroup(arn, { region: API_REGION }), ...change });
  const healthByArn = new Map<string, () => boolean>();
  const showGroup = (arn = '', call: Call): schemas.EndpointGroup => {
    const group = requireGroup(arn, call);
    const HealthState = healthByArn.get(arn)?.() ? 'HEALTHY' : 'UNHEALTHY';
    return { ...group, EndpointDescriptions: group.EndpointDescriptions?.map((one) => ({ HealthState, ...one })) };
  };
  const operations = {
    ListAccelerators: ({ NextToken, MaxResults = 10 }: schemas.ListAcceleratorsRequest, call: Call) => {
      requireApiRegion(call.region);
      const { items, next } = page([...accelerators.values()], NextToken, MaxResults, 'InvalidNextTokenException');
      return { Accelerators: items, NextToken: next };
    },
    ListListeners: ({ AcceleratorArn }: schemas.ListListenersRequest, call: Call) => {
      requireApiRegion(call.region);
      if (!accelerators.has(AcceleratorArn))
        throw new AwsError('AcceleratorNotFoundException', `Accelerator not found: ${AcceleratorArn}`);
      const arns = [...groups.keys()]
        .filter((arn) => arn.startsWith(`${AcceleratorArn}/`))
        .map((arn) => arn.split('/endpoint-group/')[0]);
      const PortRanges = [80, 443].map((port) => ({ FromPort: port, ToPort: port }));
      return { Listeners: [...new Set(arns)].map((ListenerArn) => ({ ListenerArn, Protocol: 'TCP', PortRanges })) };
    },
    DescribeEndpointGroup: ({ EndpointGroupArn }: schemas.DescribeEndpointGroupRequest, call: Call) => ({
      EndpointGroup: showGroup(EndpointGroupArn, call),
    }),
    ListEndpointGroups: ({ ListenerArn }: schemas.ListEndpointGroupsRequest, call: Call) => {
      const arns = [...groups.keys()].filter((arn) => arn.startsWith(`${ListenerArn}/`));
      if (arns.length === 0) throw new AwsError('ListenerNotFoundException', `Listener not found: ${ListenerArn}`);
      return { EndpointGroups: arns.map((arn) => showGroup(arn, call)) };
    },
    UpdateEndpointGroup: (input: schemas.UpdateEndpointGroupRequest, call: Call) => {
      const { EndpointGroupArn = '', EndpointConfigurations, TrafficDialPercentage } = input;
      requireGroup(EndpointGroupArn, call);
      if (TrafficDialPercentage !== undefined) changeGroup(EndpointGroupArn, { TrafficDialPercentage });
      if (EndpointConfigurations !== undefined)
        changeGroup(EndpointGroupArn, { EndpointDescriptions: EndpointConfigurations });
      return { EndpointGroup: showGroup(EndpointGroupArn, call) };
    },
  };
  return {
    service: { id: 'global-accelerator', schemas, operations },
    seedAccelerator: (accelerator) =>
      void accelerators.set(accelerator.AcceleratorArn, { Enabled: true, Status: 'DEPLOYED', ...accelerator }),
    seedGroup: ({ arn, region, endpointId, dial_percent, isHealthy }) => {
      healthByArn.set(arn, isHealthy);
      groups.set(arn, {
        EndpointGroupArn: arn,
        EndpointGroupRegion: region,
        TrafficDialPercentage: dial_percent,
        EndpointDescriptions: [{ EndpointId: endpointId, Weight: 128 }],
      });
    },
    findGroup: (arn) => groups.get(arn),
    changeGroup,
  };
}
