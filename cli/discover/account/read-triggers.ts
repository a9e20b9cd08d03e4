import { EventBridgeClient, ListRulesCommand } from '@aws-sdk/client-eventbridge';
import { LambdaClient, paginateListEventSourceMappings } from '@aws-sdk/client-lambda';
import { isForOwnEvents } from '../../../core/aws/event-rules.ts';
import { getFunctionName } from '../../../core/compute/lambda/config.ts';
import { createCliClientConfig } from '../../aws-account.ts';
import type { Trigger } from '../inventory.ts';
import type { Listing } from '../search-result.ts';
import { parseEventSource } from '../workers.ts';
import { type AccountReader, paginate, readAllPages } from './reader.ts';

/** Returns the event source mappings, and the default event bus's rules except those that AWS manages. */
export async function readTriggers(region: string, reader: AccountReader): Promise<Listing<Trigger>> {
  const events = new EventBridgeClient(createCliClientConfig(region));
  const lambda = new LambdaClient(createCliClientConfig(region));
  const [rules, mappings] = await Promise.all([
    reader.list(region, 'events:ListRules', () =>
      readAllPages(
        paginate(
          (NextToken) => events.send(new ListRulesCommand({ NextToken })),
          (page) => page.NextToken,
        ),
        (page) =>
          page.Rules?.filter((item) => item.ManagedBy === undefined).map((item) => ({
            kind: 'eventbridge-rule' as const,
            name: item.Name ?? '',
            bus: 'default',
            isForOwnEvents: isForOwnEvents(item, 'default'),
            isEnabled: item.State !== 'DISABLED',
          })),
      ),
    ),
    reader.list(region, 'lambda:ListEventSourceMappings', () =>
      readAllPages(paginateListEventSourceMappings({ client: lambda }, {}), (page) =>
        page.EventSourceMappings?.map((item) => ({
          kind: 'event-source-mapping' as const,
          name: getFunctionName(item.FunctionArn ?? ''),
          ...parseEventSource(item.EventSourceArn ?? ''),
          uuid: item.UUID ?? '',
          isEnabled: !item.State?.startsWith('Disabl'),
        })),
      ),
    ),
  ]);
  const items: readonly Trigger[] = [...rules.items, ...mappings.items];
  return { items, isComplete: rules.isComplete && mappings.isComplete };
}
