import {
  DescribeEndpointGroupCommand,
  GlobalAcceleratorClient,
  UpdateEndpointGroupCommand,
} from '@aws-sdk/client-global-accelerator';
import { buildDialsOfMove, type Dials } from '../../core/aws/dials.ts';
import { getOtherSide, getSide, type Side } from '../../core/base/side.ts';
import { ACCELERATOR_API_REGION, type EndpointGroup, evaluateEndpointGroups } from '../../core/drivers/accelerator.ts';
import { type ClientOptions, createClientConfig } from '../base/clients.ts';
import { repeatQuickFailure } from './repeat-observation.ts';
import type { SwitchDriver } from './switch-driver.ts';

type BySide = Readonly<Record<Side, string>>;

const createClient = (clientOptions: ClientOptions): GlobalAcceleratorClient =>
  new GlobalAcceleratorClient(createClientConfig(ACCELERATOR_API_REGION, clientOptions));

async function readEndpointGroup(client: GlobalAcceleratorClient, EndpointGroupArn: string): Promise<EndpointGroup> {
  const { EndpointGroup: group } = await client.send(new DescribeEndpointGroupCommand({ EndpointGroupArn }));
  if (group?.EndpointGroupRegion === undefined)
    throw new Error(`Global Accelerator did not describe ${EndpointGroupArn}`);
  return group;
}

export const createAcceleratorSwitch = (groupArns: BySide, regions: BySide): SwitchDriver => ({
  observe: async (clientOptions) => {
    const [home, standby] = await repeatQuickFailure(clientOptions, (options) => {
      const client = createClient(options);
      return Promise.all([readEndpointGroup(client, groupArns.home), readEndpointGroup(client, groupArns.standby)]);
    });
    return evaluateEndpointGroups({ home, standby }, regions);
  },
  set: ({ from, to }, clientOptions) => turnDials(groupArns, regions, buildDialsOfMove(from, to), to, clientOptions),
});

/** Sets both traffic dials. The region that gains users goes first, so that the dials are never both at zero. */
export async function turnDials(
  groupArns: BySide,
  regions: BySide,
  dials: Dials,
  gainingRegion: string,
  clientOptions: ClientOptions,
): Promise<void> {
  const client = createClient(clientOptions);
  const gainingSide = getSide(regions, gainingRegion);
  for (const side of [gainingSide, getOtherSide(gainingSide)]) {
    // Omit `EndpointConfigurations`. With it, AWS would resolve every endpoint again, and reset settings that the API
    // does not return.
    await client.send(
      new UpdateEndpointGroupCommand({
        EndpointGroupArn: groupArns[side],
        TrafficDialPercentage: dials[regions[side]],
      }),
    );
  }
}
