import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseConfig } from '../../../../core/config/parse.ts';
import { MANUAL_TRAFFIC_CHECKS } from '../../../../core/traffic/manual/checks.ts';
import { requireValidConfig } from '../../../../infra/config-file.ts';

const text = readFileSync('examples/configs/aurora.yaml', 'utf8')
  .replace('strategy: record', 'strategy: manual\n      names: [www.example.com]')
  .replace(/ +(hostedZoneId|record: drill).*\n/g, '');
const { applications: fleet } = requireValidConfig(parseConfig(`${text}    mode: observe\n`), 'aurora.yaml');
const app = fleet['store'] ?? expect.unreachable();
const [check = expect.unreachable()] = MANUAL_TRAFFIC_CHECKS;

test.each<[string, Record<string, boolean | undefined>, string[]]>([
  ['every name resolves', {}, []],
  ['the record is mistyped', { 'store.example.com': false }, ['correct traffic.record']],
  ['a further name is mistyped', { 'www.example.com': false }, ['correct traffic.names']],
  ['a target does not resolve either', { 'store.example.com': false, [app.traffic.home.target]: false }, []],
  ['no resolver answers', { 'store.example.com': undefined }, []],
])('the check public-names judges that %s', async (_, dns, fixes) => {
  const outcomes = await check.run({
    appName: 'store',
    app,
    fleet,
    read: () => expect.unreachable(),
    now: '',
    isInPublicDns: async (host) => (host in dns ? dns[host] : true),
  });
  expect(outcomes.filter(({ verdict }) => verdict !== 'pass')).toMatchObject(
    fixes.map((fix) => ({ verdict: 'fail', fix: expect.stringContaining(fix) })),
  );
  expect(outcomes).toContainEqual({ verdict: 'pass', notChecked: expect.stringContaining('the TTL') });
});
