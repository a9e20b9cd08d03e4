import { expect, test } from 'vitest';
import { mergeInventories } from '../../../cli/discover/inventory.ts';
import { mayChangeDraft } from '../../../cli/discover/unread.ts';
import { listUnmovedAndUnclaimedNotes } from '../../../cli/discover/write-unmoved.ts';
import { alias, HOME, inBoth, type Part, STANDBY } from '../terraform-shapes.ts';
import { app, discover } from './accounts.ts';

const DOMAIN = 'api.desk.example';
const toTarget = (region: string): string => `d-1.execute-api.${region}.amazonaws.com`;
const DOMAINS = inBoth((region) => [
  [
    'aws_api_gateway_domain_name',
    { region, domain_name: DOMAIN, regional_domain_name: toTarget(region), regional_zone_id: 'Z0API' },
  ],
]);

test('an API that Terraform state maps to the moving domain is not listed as unmoved', async () => {
  const apis = inBoth((region) => [
    ['aws_apigatewayv2_api', { region, id: `id-${region}`, name: 'mapped' }],
    ['aws_apigatewayv2_api_mapping', { region, api_id: `id-${region}`, domain_name: DOMAIN }],
  ]);
  const unmapped: Part = ['aws_apigatewayv2_api', { region: HOME, id: 'other', name: 'hooks' }];
  const [account, state] = [await discover(...DOMAINS), await discover(...DOMAINS, ...apis, unmapped)];
  expect(listUnmovedAndUnclaimedNotes(state.drafts, mergeInventories(account.inventory, state.inventory))).toEqual([
    expect.stringContaining(`does not move the HTTP or WebSocket API hooks in ${HOME}:`),
  ]);
});

test('a denied read of API domains affects only an API whose standby was not seen', async () => {
  const found = await discover(...app(), alias(DOMAIN, toTarget(HOME)));
  const read = { action: 'apigateway:GET', region: STANDBY, isDenied: true, errorText: '' };
  const entries = found.drafts.map((draft) => [draft.name, mayChangeDraft(read, draft, found)]);
  expect(Object.fromEntries(entries)).toEqual({ app: false, api: true });
});
