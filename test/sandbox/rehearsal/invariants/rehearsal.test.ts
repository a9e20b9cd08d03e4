import { expect, test } from 'vitest';
import { HOME, STANDBY } from '../../world/bare-world.ts';
import { caught, ID, Stage, WEB } from './stage.ts';

const DRILL = 'drill-shop-20261120-0300-7f3a';
const record = (Name: string) => ({
  HostedZoneId: 'Z0SHOPEXAMPLE',
  ChangeBatch: {
    Changes: [
      {
        Action: 'CREATE',
        ResourceRecordSet: { Name, Type: 'TXT', TTL: 60, ResourceRecords: [{ Value: '"planted"' }] },
      },
    ],
  },
});

caught('rehearsal-moves-no-user', [
  [
    'a record of the users',
    (s) =>
      s
        .locked(DRILL)
        .call('step-test-record', 'us-east-1', 'route-53', 'ChangeResourceRecordSets', record('shop.example.com')),
    /the users of shop resolve it/,
  ],
  [
    'the flag that leads users',
    (s) =>
      s.locked(DRILL).call('step-test-record', STANDBY, 's3', 'PutObject', { ...s.flag(), Body: Buffer.from('x') }),
    /the flag leads the users of shop/,
  ],
  [
    'capacity at home',
    (s) => s.locked(DRILL).call('step-scale-test', HOME, 'ecs', 'UpdateService', WEB),
    /shop is served in us-east-1/,
  ],
  ['the writer', (s) => s.locked(DRILL).failover(), /rds is never a rehearsal's/],
]);

test('the drill invariants allow changes to the test record and standby capacity, and ignore promotes', async () => {
  const told = async (operation: string, ...call: Parameters<Stage['call']>): Promise<string> => {
    const stage = new Stage().locked(operation);
    await stage.call(...call);
    return stage.violations().join('\n');
  };
  const change = ['us-east-1', 'route-53', 'ChangeResourceRecordSets'] as const;
  expect(await told(DRILL, 'step-test-record', ...change, record('standby-test.example.com'))).not.toMatch(
    /rehearsal-/,
  );
  expect(await told(DRILL, 'step-scale-test', STANDBY, 'ecs', 'UpdateService', WEB)).not.toMatch(/rehearsal-/);
  expect(await told(ID, 'step-test-record', ...change, record('shop.example.com'))).not.toMatch(/rehearsal-/);
});
