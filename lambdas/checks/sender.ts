import type { ReadAction } from '../../core/checks/actions.ts';
import type { ReadRequest } from '../../core/checks/check.ts';

export type SdkClientConfig = { readonly region: string };

interface Client {
  send(command: unknown): Promise<unknown>;
}
/**
 * The SDK client and command classes of an action. The SDK's input and output types are erased here, because each read
 * request is plain data with its own schema for the response.
 */
export interface SdkCall {
  readonly client: new (settings: never) => unknown;
  readonly command: new (input: never) => unknown;
}

export const toSdkCall = (client: SdkCall['client'], command: SdkCall['command']): SdkCall => ({ client, command });

/** Returns a function that sends read requests. It caches one SDK client for each service and endpoint. */
export function createSender(
  calls: Readonly<Partial<Record<ReadAction, SdkCall>>>,
  getClientConfig: (region: string) => SdkClientConfig,
) {
  const clients = new Map<string, Client>();
  return ({ action, region, endpoint, input }: ReadCall): Promise<unknown> => {
    const call = calls[action];
    if (call === undefined) throw new Error(`this function has no client for ${action}`);
    const { client: Client, command: Command } = call;
    const key = `${action.split(':')[0]} ${endpoint ?? region}`;
    // SQS's client would prefer the host of a queue's URL to AWS_ENDPOINT_URL.
    const clientConfig = {
      ...getClientConfig(region),
      useQueueUrlAsEndpoint: false,
      ...(endpoint === undefined ? {} : { endpoint }),
    };
    const client = clients.get(key) ?? (new Client(clientConfig as never) as Client);
    clients.set(key, client);
    return client.send(new Command(input as never));
  };
}

/** A read request without its response schema. */
type ReadCall = Omit<ReadRequest<unknown>, 'schema'>;
export type SdkReader = ReturnType<typeof createSender>;
