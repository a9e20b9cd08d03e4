import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../core/config/parse.ts';
import { problemsOf } from './mistakes.ts';

const FILE = readFileSync('examples/configs/serverless.yaml', 'utf8');
const withHome = (text: string): string => FILE.replace(/d-abc123\S+/, text);
function load(text: string) {
  const result = parseConfig(text);
  if (!result.ok) throw new Error(JSON.stringify(result.failure));
  return { ...result.value, app: result.value.config.applications['api'] };
}

test('a short file gets its defaults, and no warning', () =>
  expect(load(FILE)).toMatchObject({
    warnings: [],
    config: { people: { mia: { slack: ['U01MIA'] } } },
    app: { services: [], traffic: { ttl_s: 60 }, verify: { resolvers: ['1.1.1.1', '8.8.8.8'] } },
  }));

test.each([
  ['d-1.execute-api.eu-west-1.amazonaws.com', 'ZLY8HYME6SFDD'],
  ['dualstack.Web-1.EU-west-1.elb.amazonaws.com.', 'Z32O12XQLNTSW2'],
  ['web-1.elb.eu-west-1.amazonaws.com', 'Z2IFOLAFXWLO4F'],
  ['d111.cloudfront.net', 'Z2FDTNDATAQYW2'],
  ['web-1.elb.eu-west-1.amazonaws.com, zoneId: Z0WRITTEN', 'Z0WRITTEN'],
])('the zone of %s is %s', (target, zoneId) =>
  expect(load(withHome(target))).toMatchObject({ warnings: [], app: { traffic: { home: { zoneId } } } }),
);

test('the hosted zone is required if it cannot be derived from the target’s name', () =>
  expect(problemsOf(withHome('ireland.example.com'))).toMatchObject([
    { key: 'applications.api.traffic.home.zoneId', value: '(missing)', fix: expect.stringContaining('hostedZoneId') },
  ]));

test('a zone of another region keeps its value, with a warning', () =>
  expect(load(withHome('web-1.eu-west-1.elb.amazonaws.com, zoneId: Z35SXDOTRQ7X7K'))).toMatchObject({
    app: { traffic: { home: { zoneId: 'Z35SXDOTRQ7X7K' } } },
    warnings: [{ fix: expect.stringMatching(/belongs to us-east-1.*Z32O12XQLNTSW2/) }],
  }));

test('`armed: false` is equivalent to omitting the key', () =>
  expect(load(`${FILE}    armed: false\n`)).toStrictEqual(load(FILE)));

test('a flat group is one wave, and a mistake is named where it was typed', () => {
  expect(load(`${FILE}groups: { all: [api] }`).config.groups).toEqual({ all: [['api']] });
  expect(problemsOf(`${FILE}groups: { all: [${Array(500).fill('api')}] }`)).toMatchObject([
    { key: 'groups.all.1', fix: expect.stringContaining('498 later places') },
  ]);
});
