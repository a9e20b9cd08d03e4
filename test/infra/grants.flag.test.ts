import { expect, test } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import { createDeploymentTarget } from '../../infra/deployment-target.ts';
import { getCrossAccountGrants } from '../../infra/grants.ts';
import { ELSEWHERE } from '../../sandbox/rehearsal/scenarios/accounts.ts';

test('the command function may read the S3 flag only when nothing else shows the active region', async () => {
  const config = await loadConfigOrExample();
  const { shop } = config.applications;
  if (shop?.traffic.strategy !== 'stop') throw new Error('shop has a flag');
  const seen = (changes: Partial<typeof shop>) => {
    const applications = { shop: { ...shop, account: { ...ELSEWHERE }, ...changes } };
    return getCrossAccountGrants('command', createDeploymentTarget({ ...config, applications }), ELSEWHERE.id)
      .filter(({ sid }) => sid.startsWith('SeeFlags'))
      .map(({ actions, resources }) => [...actions, ...resources]);
  };
  const database = { kind: 'none' } as const;
  const traffic = { ...shop.traffic, homeCheckId: 'own' };
  expect([seen({}), seen({ database }), seen({ traffic })]).toEqual([[], [], []]);
  expect(seen({ database, traffic })).toEqual([
    ['s3:GetObject', expect.stringMatching(/:s3:::muster-flag-usw2\/shop\/standby-is-active$/)],
    ['s3:ListBucket', expect.stringMatching(/:s3:::muster-flag-usw2$/)],
  ]);
});
