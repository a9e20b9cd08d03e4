import { beforeEach, describe, expect, test, vi } from 'vitest';
import { parse as parseYaml, stringify } from 'yaml';
import { readDiscovery } from '../../../cli/discover/discover.ts';
import { draftIfMissing } from '../../../cli/setup/draft.ts';
import {
  api,
  discover,
  entrance,
  getApiId,
  globalCluster,
  lambda,
  permit,
  site,
  TABLE,
  writer,
} from '../discover/accounts.ts';
import { aliasRecord, getBalancerHost, HOME, inBoth, STANDBY } from '../terraform-shapes.ts';
import { EXAMPLE, openAccount, parse, type Run } from './account.ts';

vi.mock('../../../cli/discover/discover.ts', () => ({ readDiscovery: vi.fn() }));

const SHOP = `${EXAMPLE.split(/^ {2}blog:/m)[0]?.trimEnd()}\n`
  .replaceAll('us-east-1', HOME)
  .replaceAll('us-west-2', STANDBY);
const found = await discover(
  ...['store', 'shop2', 'old'].flatMap((name) => [
    ...entrance(name, writer(`${name}-db`)),
    ...globalCluster(`${name}-db`),
  ]),
);
const listNames = (text: string): string[] => Object.keys(parse(text).applications);

beforeEach(() => void vi.mocked(readDiscovery).mockReset().mockResolvedValue(found));

describe('an application that the file lacks', () => {
  test('it is drafted, shown, written last and deployed', async () => {
    const account = openAccount(SHOP, SHOP);
    const { status, said } = await account.setUp({ mode: ['drill', 'store'], answer: 'y' });
    expect({ status, said }).toEqual({
      status: 0,
      said: expect.stringMatching(/Draft of store.*# CHECK.*Deploy now/s),
    });
    expect(account.readFile().startsWith(SHOP)).toBe(true);
    expect(account.findDeployed('Muster')?.applications).toMatchObject({
      shop: parse(SHOP).applications['shop'],
      store: { mode: 'drill', home: HOME, database: { globalCluster: 'store-db' } },
    });
  });

  test('several keep their order', async () => {
    const account = openAccount(SHOP, SHOP);
    await account.setUp({ mode: ['drill', 'old', 'store'], answer: 'y' });
    const order = found.drafts.map(({ name }) => name).filter((name) => name !== 'shop2');
    expect(listNames(account.readFile())).toEqual(['shop', ...order]);
  });

  test.each<[string, Run]>([
    ['a no', { answer: 'n' }],
    ['--plan', { flags: { plan: true } }],
  ])('with %s, it is only shown', async (_, run) => {
    const account = openAccount(SHOP, SHOP);
    const said = expect.stringContaining('Draft of store');
    expect(await account.setUp({ ...run, mode: ['drill', 'store'] })).toMatchObject({ status: 3, runs: [], said });
    expect(account.readFile()).toBe(SHOP);
  });

  test.each<[string, Run]>([
    ['--mode observe', { mode: ['observe', 'store'], answer: 'y' }],
    ['--mode move', { mode: ['move', 'store'], answer: 'y' }],
    ['--yes', { mode: ['drill', 'store'], answer: 'y', flags: { yes: true } }],
    ['no terminal', { mode: ['drill', 'store'] }],
  ])('with %s, no discovery starts', async (_, run) => {
    const said = expect.stringMatching(/has no application 'store'.*setup --mode drill NAME.*discover --out -/s);
    expect(await openAccount(SHOP, SHOP).setUp(run)).toMatchObject({ status: 2, runs: [], said });
    expect(readDiscovery).not.toHaveBeenCalled();
  });

  test.each(['observe', 'drill', 'move'] as const)(
    'with --mode %s, a mistyped name gets the right one',
    async (mode) => {
      const said = expect.stringContaining("has no application 'shpo'; did you mean 'shop'?");
      const run = await openAccount(SHOP, SHOP).setUp({ mode: [mode, 'shpo'], answer: 'y' });
      expect(run).toMatchObject({ status: 2, runs: [], said });
      expect(readDiscovery).not.toHaveBeenCalled();
    },
  );

  test('a similar name is added if the person says that it is new', async () => {
    const account = openAccount(SHOP, SHOP);
    await account.setUp({ mode: ['drill', 'shop2'], answer: 'y', otherAnswers: ['y'] });
    expect(listNames(account.readFile())).toEqual(['shop', 'shop2']);
  });

  test.each(['nothing', 'old'])('for %s, setup names only those that the file has under no name', async (name) => {
    const file = SHOP.replaceAll('shop.example.com', 'old.desk.example').replaceAll('example.com', 'desk.example');
    const said = expect.stringMatching(/no new application .* the file lacks: (shop2, store|store, shop2)\./s);
    expect(await openAccount(file, file).setUp({ mode: ['drill', name], answer: 'y' })).toMatchObject({
      status: 2,
      said,
    });
  });

  test('a failed read ends setup, which names it', async () => {
    const failedReads = [{ action: 'ecs:ListServices', region: HOME, errorText: 'AccessDenied', isDenied: true }];
    vi.mocked(readDiscovery).mockResolvedValue({ ...found, failedReads, failedReadCount: 1 });
    const said = expect.stringContaining(`ecs:ListServices in ${HOME} (AccessDenied)`);
    const run = await openAccount(SHOP, SHOP).setUp({ mode: ['drill', 'store'], answer: 'y' });
    expect(run).toMatchObject({ status: 1, runs: [], said });
  });

  test('a draft with a gap is left to the person', async () => {
    vi.mocked(readDiscovery).mockResolvedValue(
      await discover(...site(HOME, 'store'), aliasRecord('store.desk.example', getBalancerHost(HOME, 'store'))),
    );
    const account = openAccount(SHOP, SHOP);
    const said = expect.stringMatching(/FILL IN.*the file stays as it is \(applications\.store\./s);
    expect(await account.setUp({ mode: ['drill', 'store'], answer: 'y' })).toMatchObject({ status: 1, said });
    expect(account.readFile()).toBe(SHOP);
  });

  test('the stack Stop does not take over a health check that it has', async () => {
    const drafts = structuredClone(found.drafts);
    for (const { traffic } of drafts)
      Object.assign(traffic, { strategyDraft: { strategy: 'stop', flagCheck: { id: 'check' } } });
    vi.mocked(readDiscovery).mockResolvedValue({ ...found, drafts });
    const said = expect.stringContaining('the stack Stop would replace the health check that store has now');
    const run = await openAccount(SHOP, SHOP).setUp({ mode: ['drill', 'store'], answer: 'y' });
    expect(run).toMatchObject({ status: 1, runs: [], said });
  });

  test('the names that SAM has generated get into the file', async () => {
    const names = { [HOME]: 'api-Orders-P5ZEjoCy6rgK', [STANDBY]: 'api-Orders-zW1T7kXS0TjK' };
    const functions = inBoth((region) => [
      lambda(region, String(names[region])),
      permit(region, String(names[region]), {
        source_arn: `arn:aws:execute-api:${region}:111122223333:${getApiId(region)}/*`,
      }),
    ]);
    vi.mocked(readDiscovery).mockResolvedValue(await discover(...api(), TABLE, ...functions));
    const { said } = await openAccount(SHOP, SHOP).setUp({ mode: ['drill', 'api'], answer: 'n' });
    expect(said).toMatch(/home:.*api-Orders-P5ZEjoCy6rgK.*standby:.*api-Orders-zW1T7kXS0TjK/s);
  });
});

describe('its home', () => {
  test('of several, one must be named', async () => {
    const said = expect.stringContaining('add --home us-east-1 or us-east-2');
    const run = await openAccount(EXAMPLE, EXAMPLE).setUp({ mode: ['drill', 'store'], answer: 'y' });
    expect(run).toMatchObject({ status: 2, said });
  });

  test('it may be new to the file', async () => {
    const account = openAccount(SHOP, SHOP);
    const flags = { config: `${account.folder}/muster.yaml`, home: 'eu-north-1' };
    await expect(draftIfMissing([], flags, 'drill', undefined, ['shop'])).rejects.toThrow('has other regions');
    await draftIfMissing([], flags, 'drill', undefined, ['store']);
    await account.setUp({ mode: ['drill', 'store'], flags, answer: 'n' });
    expect(readDiscovery).toHaveBeenCalledWith(
      expect.objectContaining({ pair: { home: flags.home, standby: STANDBY } }),
    );
  });

  test.each(['us-esat-1', STANDBY])('%s starts no discovery', async (home) => {
    const run = await openAccount(SHOP, SHOP).setUp({ mode: ['drill', 'store'], flags: { home }, answer: 'y' });
    expect(run.status).toBe(2);
    expect(readDiscovery).not.toHaveBeenCalled();
  });
});

test.each<[string, (text: string) => string]>([
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['a byte order mark', (text) => `\ufeff${text}`],
  ['a comment and no line break at the end', (text) => `${text.trimEnd()} # the end`],
  ['a section after the applications', (text) => `${text.replace(/^version: 1.*\n/m, '')}\n# Ours\nversion: 1\n`],
  ['anchors', (text) => text.replace(`standby: ${STANDBY}`, '<<: &shared { $& }')],
  ['flow style', (text) => stringify(parseYaml(text), { collectionStyle: 'flow' })],
  ['JSON', (text) => JSON.stringify(parseYaml(text), null, 2)],
  ['JSON in one line', (text) => JSON.stringify(parseYaml(text))],
])('it goes last in a file with %s', async (name, save) => {
  const account = openAccount(save(SHOP), SHOP);
  await account.setUp({ mode: ['drill', 'store'], answer: 'y' });
  const text = account.readFile();
  expect(listNames(text)).toEqual(['shop', 'store']);
  if (name.startsWith('JSON')) expect(JSON.parse(text)).toEqual(parseYaml(text));
  expect(text.lastIndexOf('\ufeff')).toBe(name === 'a byte order mark' ? 0 : -1);
  if (name === 'CRLF') expect(text).not.toMatch(/(?<!\r)\n/);
});
