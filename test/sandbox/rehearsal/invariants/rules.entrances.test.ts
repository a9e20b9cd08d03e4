import { expect, test } from 'vitest';
import { withClaims } from '../../../../core/wording/claims.ts';
import { watchArmedHomes } from '../../../../sandbox/rehearsal/invariants/armed-vote.ts';
import { changeShop } from '../../../../sandbox/rehearsal/scenarios/aws.ts';
import { withEntrances } from '../../../../sandbox/rehearsal/scenarios/entrances.ts';
import { createBareWorld, HOME, STANDBY } from '../../world/bare-world.ts';
import { ID, planOf, Stage } from './stage.ts';

test.each([
  ['api-1.us-east-1.elb.amazonaws.com', []],
  [
    'shop-use1.elb.us-east-1.amazonaws.com',
    [/names-keep-their-targets: .* a target of shop/, /done-is-reached: .* those of api.example.org reach no region/],
  ],
])('a change that points api.example.org at %s is judged, and so is the DONE after it', async (Value, expected) => {
  const stage = new Stage({ records: { 'api.example.org': 'cname' } }, [], withEntrances(1));
  const ResourceRecordSet = { Name: 'api.example.org', Type: 'CNAME', TTL: 60, ResourceRecords: [{ Value }] };
  await stage.call('step-switch-traffic', HOME, 'route-53', 'ChangeResourceRecordSets', {
    HostedZoneId: 'Z0EXAMPLEORG',
    ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet }] },
  });
  await stage.bare.pass(90);
  stage.drafted(planOf('switchover')).op('step-started', { step: 'verify', region: STANDBY });
  const { messages, spec } = stage.world.slack.workspace;
  const blocks = [
    {
      type: 'divider',
      block_id: JSON.stringify({ operation: ID, phase: 'ended', what: 'succeeded', round: 1, at_s: 1 }),
    },
    withClaims({ type: 'divider' }, { users: { canWrite: 'all', regions: [HOME], at_s: 1 } }),
  ];
  const author = { user: spec.botUserId, fromApp: true, by: 'muster-notify' };
  messages.post({ ...author, channel: stage.world.config.slack.channel, text: 'DONE', blocks });
  expect(stage.violations().filter((one) => one.includes('api.example.org'))).toEqual(
    expected.map((one) => expect.stringMatching(one)),
  );
});

test('an armed home counts as serving until its last entrance fails', async () => {
  const { world, shop, pass } = createBareWorld({}, (config) =>
    changeShop(withEntrances(1)(config), (app) => ({ ...app, armed: { veto_s: 60, maxLoss_s: 60 } })),
  );
  await pass(60);
  const homes = watchArmedHomes(world);
  const isServing = shop.entrances.map(({ fail }) => {
    fail(HOME, { how: 'hang' });
    homes.sample();
    return homes.servedFor_ms('shop') > 0;
  });
  expect(isServing).toEqual([true, false]);
});
