import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { checkEach } from '../../../../core/checks/check.ts';
import { lostStandbyCheck, servesCheck } from '../../../../core/readiness/checks/both-regions.ts';
import { recordTraffic } from '../../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop } from '../../fixture.ts';
import { fakeAnswers, NOW } from '../world.ts';

const traffic = recordTraffic(getShop().traffic);

test.each<[ApplicationConfig['serves'], object, object, readonly string[]]>([
  ['both', { Region: 'us-east-1' }, { Region: 'us-west-2' }, ['standby-lost']],
  ['home', { Region: 'us-east-1' }, { Region: 'us-west-2' }, ['serves-both']],
  ['home', { Weight: 1 }, { Weight: 1 }, ['serves-both']],
  ['home', { Weight: 1 }, { Weight: 0 }, []],
])('with `serves: %s` and routing policies %j and %j, doctor warns about %j', async (serves, home, standby, ids) => {
  const toSet = (DNSName: string, routing: object) => ({
    Name: `${traffic.record}.`,
    Type: 'A',
    SetIdentifier: DNSName,
    AliasTarget: { DNSName },
    ...routing,
  });
  const ResourceRecordSets = [toSet(traffic.home.target, home), toSet(traffic.standby.target, standby)];
  const read = fakeAnswers({ 'route53:ListResourceRecordSets': { ResourceRecordSets } });
  const app = { ...getShop(), serves, traffic };
  expect(
    await checkEach([servesCheck, lostStandbyCheck], ({ run }) =>
      run({ appName: 'shop', app, fleet: {}, read, now: NOW }),
    ),
  ).toMatchObject(ids.map((id) => ({ verdict: 'warn', id })));
});
