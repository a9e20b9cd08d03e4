import { RegionInfo } from 'aws-cdk-lib/region-info';
import { describe, expect, test } from 'vitest';
import { getRegionPartition, isOptInRegion, REGIONS } from '../../../core/base/config/regions.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { isKnownRegion } from '../../../simulator/aws/places.ts';
import { EXAMPLE_YAML, HOME, STANDBY } from '../fixture.ts';

/** The example with its regions exchanged, also in ARNs and host names. */
const moved = (home: string, standby: string): string =>
  EXAMPLE_YAML.replaceAll('us-east-2', home).replaceAll(HOME, home).replaceAll(STANDBY, standby);
const problemsOf = (yaml: string): Readonly<Record<string, string>> => {
  const result = parseConfig(yaml);
  return result.ok ? {} : Object.fromEntries(result.failure.map(({ key, fix }) => [key, fix]));
};

test('the simulator has every commercial region', () => {
  expect(REGIONS.filter(isKnownRegion)).toEqual(REGIONS.filter((region) => getRegionPartition(region) === 'aws'));
});

test('the region list matches the CDK’s, excluding isolated partitions', () => {
  const known = RegionInfo.regions.filter(({ partition = '' }) => !partition.startsWith('aws-iso'));
  expect([...REGIONS].sort()).toEqual(known.map(({ name }) => name).sort());
  const partitions = known.map(({ name, partition = '' }) => [name, partition.replace(/^aws-/, '')]);
  expect(known.map(({ name }) => [name, getRegionPartition(name)])).toEqual(partitions);
});

describe('a region that Muster does not know', () => {
  const yaml = moved('eu-north-7', STANDBY);

  test('rejects an unknown region and suggests the closest name', () => {
    const fix =
      "there is no such region: did you mean 'eu-north-1'? If AWS has it by now, add 'newRegions: [eu-north-7]' at the top.";
    expect(problemsOf(yaml)).toEqual({
      'applications.shop.home': fix,
      'applications.shop.infrastructureCode.plans.0.region': fix,
      'applications.blog.home': fix,
    });
  });

  test('accepts an unknown region that is listed in `newRegions`', () => {
    expect(problemsOf(`newRegions: [eu-north-7]\n${yaml}`)).toEqual({});
  });
});

test.each(['us-gov-east-1', 'cn-northwest-1'])('the standby cannot be %s: it has no function URLs', (standby) => {
  const home = standby.startsWith('cn') ? 'cn-north-1' : 'us-gov-west-1';
  const problems = problemsOf(moved(home, standby));
  expect(problems['applications.shop.standby']).toMatch(`Lambda has no function URLs in ${standby}`);
});

test('rejects home and standby regions in different partitions', () => {
  expect(problemsOf(moved('us-gov-west-1', STANDBY))['applications.shop.home']).toMatch(/different partitions/);
});

test('a standby region without function URLs requires `entrance: api-gateway`', () => {
  const yaml = moved('eu-central-1', 'eu-central-2');
  expect(problemsOf(yaml)['applications.shop.standby']).toMatch('set deployment.entrance to api-gateway');
  expect(problemsOf(yaml.replace(/^deployment:.*/m, '$&\n  entrance: api-gateway'))).toEqual({});
});

test('a standby in Mexico is valid, with a warning unless it uses API Gateway', () => {
  const listWarnings = (yaml: string) => {
    const result = parseConfig(yaml);
    if (!result.ok) throw new Error(JSON.stringify(result.failure));
    return result.value.warnings.filter(({ fix }) => fix.includes('function URLs'));
  };
  const yaml = moved(HOME, 'mx-central-1');
  expect(listWarnings(yaml)).toMatchObject([{ key: 'deployment.entrance' }]);
  expect(listWarnings(yaml.replace(/^deployment:.*/m, '$&\n  entrance: api-gateway'))).toEqual([]);
  expect(listWarnings(EXAMPLE_YAML)).toEqual([]);
});

test.each(REGIONS.filter((region) => getRegionPartition(region) === 'aws'))(
  '%s is opt-in only if the CDK calls it so',
  (region) => {
    expect(isOptInRegion(region)).toBe(RegionInfo.get(region).isOptInRegion);
  },
);
