import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readTerraform } from '../../../../cli/discover/terraform/terraform.ts';
import { parseConfig } from '../../../../core/config/parse.ts';
import { type Deployed, type Estate, estates } from '../../terraform-estates.ts';
import { applicationsOf, discovered, filledIn } from '../../terraform-filled.ts';
import { statesOf } from '../../terraform-states.ts';

test('a muster.yaml drafted from random Terraform state is valid once its placeholders are filled in', async () => {
  const isTrue = fc.asyncProperty(estates, async (estate) => {
    const text = await discovered(estate);
    const result = parseConfig(filledIn(text, estate));
    expect(result.ok ? [] : result.failure, text).toEqual([]);
    expect(result.ok && result.value.config.applications, text).toMatchObject(applicationsOf(estate));
  });
  await fc.assert(isTrue, { numRuns: 100 });
});

const TILL: Deployed = {
  name: 'till',
  kind: 'ecs',
  services: [
    { name: 'web', isScaled: true, active: { min: 2, desired: 4, max: 9 }, idle: { min: 0, desired: 1, max: 3 } },
  ],
  database: 'generated',
  dns: 'record',
  naming: 'generated',
  active: 'home',
  isBlueGreen: false,
  healthPath: '/up',
};
const ESTATE: Estate = {
  home: 'eu-west-1',
  standby: 'eu-central-1',
  applications: [TILL],
  files: 'by-region',
  isRefreshed: false,
  provider: 5,
};
const withTill = (change: Partial<Deployed>): Estate => ({ ...ESTATE, applications: [{ ...TILL, ...change }] });
/** The keys that are left open, without those of Slack and people. */
const openKeys = (text: string): readonly string[] =>
  [...text.matchAll(/^ +(\w+): # FILL IN/gm)].flatMap(([, key = '']) =>
    ['team_id', 'app_id', 'channel'].includes(key) ? [] : [key],
  );

describe('one Terraform state file per region', () => {
  test('discover finds a global cluster’s members across two state files', async () => {
    const text = await discovered(ESTATE);
    expect(openKeys(text)).toEqual([]);
    const result = parseConfig(filledIn(text, ESTATE));
    expect(result.ok && result.value.config.applications).toMatchObject(applicationsOf(ESTATE));
  });

  test('discover counts a resource once if it appears in several state files', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'muster-twice-'));
    const files: string[] = [];
    for (const { name, text } of [...statesOf(ESTATE), ...statesOf({ ...ESTATE, provider: 6 })]) {
      const file = join(folder, `${files.length}-${name}`);
      await writeFile(file, text);
      files.push(file);
    }
    const found = await readTerraform(files, ESTATE);
    await rm(folder, { recursive: true });
    expect([found.globalClusters, found.zones, found.home.services].map(({ items }) => items.length)).toEqual([
      1, 1, 1,
    ]);
  });

  test.each(['one', 'by-layer'] as const)('the draft is the same with the state file layout %s', async (files) => {
    const body = (text: string): string => text.slice(text.indexOf('version: 1'));
    expect(body(await discovered({ ...ESTATE, files }))).toBe(body(await discovered(ESTATE)));
  });
});

describe('Terraform state without a DNS record', () => {
  test('discover takes the record name from the load balancer’s certificate if there is no record', async () => {
    const estate = withTill({ dns: 'certificate' });
    const text = await discovered(estate);
    expect(openKeys(text)).toEqual([]);
    expect(text).toMatch(/record: till\.example\.com # CHECK: it is on the load balancer's certificate/);
    const result = parseConfig(filledIn(text, estate));
    expect(result.ok && result.value.config.applications).toMatchObject(applicationsOf(estate));
  });

  test('discover infers only the hosted zone from a wildcard certificate', async () => {
    const text = await discovered(withTill({ dns: 'wildcard' }));
    expect(openKeys(text)).toEqual(['record', 'healthUrl']);
    expect(text).toContain('hostedZoneId: Z0EXAMPLEZONE');
  });

  test('discover finds an EC2 application without a DNS record through its load balancer', async () => {
    const blog: Deployed = { ...TILL, name: 'blog', kind: 'ec2', dns: 'certificate' };
    const text = await discovered({ ...ESTATE, applications: [TILL, blog] });
    expect(openKeys(text)).toEqual([]);
    expect(text).toMatch(/^ {2}till:$[\s\S]*^ {2}blog:$/m);
  });
});

test('discover drafts the serving target group of a blue/green pair', async () => {
  const estate = withTill({ isBlueGreen: true });
  const text = await discovered(estate);
  expect(text).toContain('# blue/green: this one served when it was read');
  const result = parseConfig(filledIn(text, estate));
  expect(result.ok && result.value.config.applications).toMatchObject(applicationsOf(estate));
});

describe('an application that runs in the standby region', () => {
  test.each(['record', 'certificate'] as const)(
    'discover takes the active capacity from the standby if the application runs there (%s)',
    async (dns) => {
      const estate = withTill({ active: 'standby', dns });
      const text = await discovered(estate);
      expect(text).toContain('active: { min: 2, desired: 4, max: 9 } # as eu-central-1 runs now');
      expect(text).toContain('idle: { min: 0, desired: 1, max: 3 } # as eu-west-1 runs now');
      expect(text.includes('# NOTE: till.example.com points to eu-central-1 now')).toBe(dns === 'record');
    },
  );

  test('discover leaves a placeholder for the active capacity if neither region runs tasks', async () => {
    const [web] = TILL.services;
    const nothing = { min: 0, desired: 0, max: 4 };
    const text = await discovered(withTill({ services: web ? [{ ...web, active: nothing, idle: nothing }] : [] }));
    expect(text).toMatch(/active: # FILL IN: .*it runs in neither region now/);
  });
});
