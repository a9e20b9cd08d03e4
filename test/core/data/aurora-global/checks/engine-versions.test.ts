import * as v from 'valibot';
import { expect, test } from 'vitest';
import type { ReadAws } from '../../../../../core/checks/check.ts';
import { engineVersionsCheck } from '../../../../../core/data/aurora-global/checks/engine-versions.ts';
import { getShop } from '../../../fixture.ts';

test.each<[string[], RegExp]>([
  [[], /--engine-version 16\.6 # .* Add an instance first/],
  [['one'], /--engine-version 16\.6 # .* nor the writer$/],
])('the upgrade of a standby with the instances %j has the fix %s', async (instanceIds, fix) => {
  const app = getShop();
  const read: ReadAws = async ({ region, schema }) => {
    const isHome = region === app.home;
    const cluster = {
      DBClusterIdentifier: 'shop',
      EngineVersion: isHome ? '16.6' : '16.4',
      DBClusterMembers: (isHome ? ['writer'] : instanceIds).map((id) => ({ DBInstanceIdentifier: id })),
    };
    return v.parse(schema, { DBClusters: [cluster] });
  };
  expect(await engineVersionsCheck.run({ appName: 'shop', app, fleet: {}, now: '', read })).toMatchObject([
    { fix: expect.stringMatching(fix) },
  ]);
});
