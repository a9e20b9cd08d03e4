import { expect, test } from 'vitest';
import {
  aliasRecord,
  arn,
  aurora,
  draft,
  getBalancerHost,
  HOME,
  inBoth,
  type Part,
  STANDBY,
  web,
  ZONE,
} from '../terraform-shapes.ts';

test.each([true, false])(
  'the consumer of a global table’s stream may repeat work (on in both: %s)',
  async (isInBoth) => {
    const mappings = inBoth((region) => [
      [
        'aws_lambda_event_source_mapping',
        {
          uuid: `0000000${region === HOME ? 1 : 2}-0000-4000-8000-000000000000`,
          function_arn: arn('lambda', region, 'function:mail'),
          event_source_arn: arn('dynamodb', region, 'table/tickets/stream/1'),
          enabled: isInBoth || region === HOME,
        },
      ],
    ]);
    const table: Part = ['aws_dynamodb_table', { region: HOME, name: 'tickets', replica: [{ region_name: STANDBY }] }];
    const { notes } = await draft(
      ZONE,
      ...web(),
      aliasRecord('app', getBalancerHost(HOME)),
      ...aurora(),
      table,
      ...mappings,
    );
    expect(notes).toContain('may handle 24 hours of them again');
    expect(notes).not.toContain('turn off in the standby');
  },
);
