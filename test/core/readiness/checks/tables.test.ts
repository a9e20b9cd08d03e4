import { expect, test } from 'vitest';
import { tablesCheck } from '../../../../core/readiness/checks/tables.ts';
import { fakeAnswers, NOW, ready } from '../world.ts';

test.each([
  [false, 'us-west-2', 'us-east-1'],
  [true, 'us-east-1', 'us-west-2'],
])(
  'the fix for two separate tables keeps the one that has the users (in the standby: %s)',
  async (isIntendedInStandby, idle, production) => {
    const read = fakeAnswers({ 'dynamodb:DescribeTable': { Table: { TableStatus: 'ACTIVE' } } });
    expect(
      await tablesCheck.run({ appName: 'shop', app: ready(), fleet: {}, read, now: NOW, isIntendedInStandby }),
    ).toMatchObject([
      { fix: expect.stringMatching(`delete any table carts in ${idle}.*update-table --region ${production} `) },
    ]);
  },
);
