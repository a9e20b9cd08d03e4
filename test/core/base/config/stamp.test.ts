import { expect, test } from 'vitest';
import { computeConfigStamp, listChangedSections } from '../../../../core/base/config/stamp.ts';
import { buildTestConfig } from '../../fixture.ts';

const deployed = computeConfigStamp(buildTestConfig());
const changed = (change: Parameters<typeof buildTestConfig>[0]): readonly string[] | undefined =>
  listChangedSections(deployed, buildTestConfig(change));

test('lists the configuration sections that changed since the deployment', () => {
  expect(changed(() => undefined)).toEqual([]);
  expect(
    changed((raw) => {
      raw.applications.shop['bake_minutes'] = 5;
      raw['paging'] = { topicArn: 'arn:aws:sns:us-west-2:111122223333:others' };
    }),
  ).toEqual(['applications.shop', 'paging']);
  expect(listChangedSections(undefined, buildTestConfig())).toBeUndefined();
});

test('the configuration stamp fits into a function’s environment for any number of applications', () => {
  const base = buildTestConfig();
  const many = (count: number, bake_minutes: number) => ({
    ...base,
    applications: Object.fromEntries(
      Array.from({ length: count }, (_, n) => [
        `application-with-a-long-name-${n}`,
        { ...base.applications['shop'], bake_minutes },
      ]),
    ) as typeof base.applications,
  });
  const stamp = computeConfigStamp(many(300, 1));
  expect(stamp.length).toBeLessThan(2_500);
  expect(listChangedSections(stamp, many(300, 2))).toEqual(['applications']);
  expect(listChangedSections(stamp, many(300, 1))).toEqual([]);
});
