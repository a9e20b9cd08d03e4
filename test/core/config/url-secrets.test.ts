import { readFileSync } from 'node:fs';
import * as v from 'valibot';
import { expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { formatConfigProblem } from '../../../core/base/config/problem.ts';
import { ConfigSchema } from '../../../core/base/config/schema.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { findUrlSecrets } from '../../../core/config/url-secrets.ts';
import { seeded } from '../../../simulator/random.ts';
import { EXAMPLE_YAML } from '../fixture.ts';

type Path = readonly (string | number)[];

interface JsonSchema {
  readonly pattern?: string;
  readonly properties?: Record<string, JsonSchema>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly items?: JsonSchema;
  readonly anyOf?: JsonSchema[];
  readonly oneOf?: JsonSchema[];
  readonly allOf?: JsonSchema[];
}

function listUrlPaths(schema: JsonSchema, path: Path): Path[] {
  if (schema.pattern?.startsWith('^http')) return [path];
  const { additionalProperties, allOf = [], anyOf = [], items, oneOf = [], properties = {} } = schema;
  return [
    ...Object.entries(properties).flatMap(([key, child]) => listUrlPaths(child, [...path, key])),
    ...[...allOf, ...anyOf, ...oneOf].flatMap((variant) => listUrlPaths(variant, path)),
    ...(items ? listUrlPaths(items, [...path, 0]) : []),
    ...(typeof additionalProperties === 'object' ? listUrlPaths(additionalProperties, [...path, 'shop']) : []),
  ];
}

const schema: JsonSchema = JSON.parse(readFileSync('muster.schema.json', 'utf8'));
const URL_PATHS = new Map(listUrlPaths(schema, []).map((path) => [path.join('.'), path]));
const WRITE_URL: Path = ['applications', 'shop', 'verify', 'writeUrl'];

function withValue(path: Path, value: string): string {
  const document = parseDocument(EXAMPLE_YAML);
  document.setIn(path, value);
  return document.toString();
}

function listMessages(yaml: string): string {
  const result = parseConfig(yaml);
  const problems = result.ok ? [] : [...result.failure, ...(result.listWarnings?.() ?? [])];
  return problems.map((problem) => formatConfigProblem(problem)).join('\n');
}

const SECRET_URLS = [
  'https://ana:hush@shop.example.com/',
  'https://hush@shop.example.com/',
  'http://ana:hush@other.example.com:port/',
  ...['/', '#', '?', ' ', ','].map((character) => `https://ana:hush${character}hush@shop.example.com/`),
  'ftp://ana:hush@shop.example.com/',
  'https://ana:12/hush@shop.example.com/',
  'https://ana.lee:12/hush@shop.example.com/',
  ...['?a=hush@shop.example.com/', '/?a=hush@shop.example.com', '?a=hush@host', '#hush@host'].map(
    (rest) => `https://ana.lee:12${rest}`,
  ),
  'https://hush/hush@shop.example.com/',
  ...['token', 'access_token', 'X-Api-Key', 'api%5Fkey', 'client_secret', 'password', 'pwd', 'X-Amz-Signature'].map(
    (name) => `https://shop.example.com/?page=2&${name}=hush`,
  ),
  ...['key', 'code', 'sig', 'auth', 'token_v2', 'secret_key_base'].map(
    (name) => `https://shop.example.com/?${name}=hush7Fq2LmZ90xTa`,
  ),
  'https://shop.example.com/#access_token=hush',
];

test('the schema has a URL in these keys', () => {
  expect([...URL_PATHS.keys()].toSorted()).toEqual([
    'applications.shop.drill.smokeTests.0.url',
    'applications.shop.traffic.endpoints.0',
    'applications.shop.traffic.entrances.0.healthUrl',
    'applications.shop.verify.healthUrl',
    'applications.shop.verify.writeUrl',
    'deployment.runbookUrl',
  ]);
});

test.each([...URL_PATHS])('a secret in %s is refused, and not shown', (key, path) => {
  for (const url of SECRET_URLS) {
    const messages = listMessages(withValue(path, url));

    expect(messages, url).toContain(`${key} is (not shown): remove the password or token`);
    expect(messages).toContain('verify');
    expect(messages, url).not.toContain('hush');
  }
});

test('the error says how to send the secret as a header', () => {
  expect(listMessages(withValue(WRITE_URL, 'https://shop.example.com/?token=hush'))).toContain(
    'headers: { secret: NAME }',
  );
});

test.each([
  'writeUrl: shop.example.com/?token=hush',
  'writeUrl: ana:hush@shop.example.com',
  'writeUrll: https://shop.example.com/?token=hush',
  'writeUrl: [https://ana:hush@shop.example.com/]',
  'writeUrl: { url: https://ana:hush,hush@shop.example.com/ }',
  'writeUrl: *https://shop.example.com/?token=hush',
  'writeUrl: |https://shop.example.com/?token=hush',
  'writeUrl: "https://shop.example.com/?token=\\Uhush1234"',
  'writeUrl: "https://shop.example.com/?to\\\n        ken=hush"',
  'https://shop.example.com/?token=hush: 1',
])('no error quotes the secret of the line %j', (line) => {
  const messages = listMessages(EXAMPLE_YAML.replace(/writeUrl: .*/, () => line));

  expect(messages).toMatch(/^muster.yaml:\d+: .* remove the password or token/);
  expect(messages).not.toContain('hush');
});

test.each([
  '?page=2',
  '?key=home',
  '?key=getting-started-guide',
  '?code=SUMMER27',
  '?auth=false&token=none',
  '?pageToken=2&tokens=3&author=ana',
  '?mail=ana%40example.com',
  '#section',
  '#token',
  '@ana/token',
  'a:b@c',
])('a URL that ends in %s is accepted', (ending) => {
  for (const host of ['wiki.example.com', 'wiki.example.com:8443'])
    expect(listMessages(withValue(['deployment', 'runbookUrl'], `https://${host}/${ending}`))).toBe('');
});

test('an address in a query needs %40 only after a port, where it could be a login', () => {
  const check = (host: string): string =>
    listMessages(withValue(['deployment', 'runbookUrl'], `https://${host}/?mail=ana@example.com`));

  expect(check('wiki.example.com')).toBe('');
  expect(check('wiki.example.com:8443')).toContain('If an @ is no login, write it as %40');
});

test('a comment may show such a URL, because Muster stores none', () => {
  expect(listMessages(`# not https://ana:password@shop.example.com\n${EXAMPLE_YAML}`)).toBe('');
});

test('the schema still reads a stored configuration with such a URL', () => {
  const stored = parseDocument(withValue(WRITE_URL, 'https://shop.example.com/?token=hush')).toJS();

  expect(v.safeParse(ConfigSchema, stored).issues).toBeUndefined();
});

const SEEDS = Array.from(
  { length: Number(process.env['RUNS'] ?? 2_000) },
  (_, n) => `${process.env['SEED'] ?? 1}/${n}`,
);
const isRefused = (url: string): boolean => findUrlSecrets(`runbookUrl: ${url}`, undefined).length > 0;

function drawUrls(seed: string): { readonly plain: string; readonly withLogin: string } {
  const random = seeded(seed);
  const pick = (...values: readonly string[]): string => values[Math.floor(random.next() * values.length)] ?? '';
  const drawPart = (): string => pick('12', '8443', 'hush', 'Xy', ...'/?#:@-_.+%!,;\\&=');
  const password = Array.from({ length: 1 + Math.floor(random.next() * 6) }, drawPart).join('');
  const login = pick(
    `${pick('ana', 'ana.lee', 'ci-7', 'ana@corp.com', '')}:${password}`,
    `Xy${pick('/', '+', '?')}hush`,
  );

  const scheme = pick('https://', 'http://', 'HTTPS://');
  const host = `${pick('wiki.example.com', 'a.example.co.uk', '10.0.0.7', '[::1]')}${pick('', ':8443')}`;
  const path = pick('', '/', '/a:b', '/@ana/notes', '/pkg@1.2.3', '/?page=2#top', '/?mail=ana%40example.com');
  return { plain: `${scheme}${host}${path}`, withLogin: `${scheme}${login}@${host}${path}` };
}

test('a URL is refused with any login, escaped or not, and accepted without it', () => {
  const urls = SEEDS.map(drawUrls);
  expect(urls.map(({ withLogin }) => withLogin).filter((url) => !isRefused(url))).toEqual([]);
  expect(urls.map(({ plain }) => plain).filter(isRefused)).toEqual([]);
});
