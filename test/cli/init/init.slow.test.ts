import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { PassThrough } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { initWithTerminal } from '../../../cli/init/init.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { buildPackage } from '../../../scripts/build-cli.ts';
import { type CliWorld, openCliWorld, openUndeployedCliWorld } from '../world.ts';

const REGIONS = ['--home', 'us-east-1', '--standby', 'us-west-2'];
const SLACK = ['--team', 'T0MUSTER1', '--channel', 'C0INCIDENT'];
const PEOPLE = ['--approver', 'Ana Souza:U0ANA,U0ANA2', '--approver', 'José Luís:U0BO'];
let cli: CliWorld;
/** The world of `cli` has a Muster already, which a new file would replace. This one has none. */
let undeployed: CliWorld;

beforeAll(async () => {
  cli = await openCliWorld();
  undeployed = await openUndeployedCliWorld();
  Object.assign(process.env, cli.environment);
});
afterAll(() => Promise.all([cli.close(), undeployed.close()]));

const written = async (file: string) => {
  const result = parseConfig(await readFile(join(cli.folder, file), 'utf8'));
  if (!result.ok) throw new Error(JSON.stringify(result.failure));
  return result.value.config;
};

describe('non-interactive init', () => {
  test('init writes the value of --mode to muster.yaml', async () => {
    const args = ['init', ...REGIONS, ...SLACK, ...PEOPLE, '--out', 'drill.yaml', '--mode'];
    expect(await cli.muster([...args, 'watch'])).toMatchObject({ status: 2 });
    const said = await cli.muster([...args, 'drill']);
    expect(said.out).toMatch(/Next:\n.* rehearse --config .*\n.* doctor --before-deploy --config '?drill.yaml/);
    expect((await written('drill.yaml')).applications['shop']?.mode).toBe('drill');
    const doctor = await cli.muster(['doctor', '--before-deploy', '--config', 'drill.yaml'], undeployed.environment);
    expect(doctor).toMatchObject({ status: 0, out: expect.stringContaining('cannot wait for an outage') });
  });

  test('init writes a complete configuration that passes doctor except for the Slack app', async () => {
    const said = await cli.muster(['init', ...REGIONS, ...SLACK, ...PEOPLE, '--out', 'muster.yaml']);
    expect(said).toMatchObject({ status: 0 });
    expect(said.out).toContain('npx --no-install muster setup fills them in');
    expect(said.out).toContain('No one is paged until');
    expect(said.out).toContain('Muster sends no test write yet');
    expect(said.out).toMatch(/Confirm the \d+ guesses marked CHECK/);
    const config = await written('muster.yaml');
    expect(config.applications['shop']).toHaveProperty('mode', 'move');
    expect(config.account).toBe('111122223333');
    expect(config.people).toEqual({
      ana: { name: 'Ana Souza', slack: ['U0ANA', 'U0ANA2'], approver: true },
      jose: { name: 'José Luís', slack: ['U0BO'], approver: true },
    });
    expect(config.applications['shop']?.database).toEqual({
      ...cli.config.applications['shop']?.database,
      writesThrough: 'cluster',
    });
    const doctor = await cli.muster(['doctor', '--verbose']);
    const crosses = doctor.out.split('\n').filter((line) => /^ {2}[✗?]/.test(line));
    expect(crosses).toEqual([
      '  ✗ slack.app_id of muster.yaml changed since the deployment',
      '  ✗ slack.app_id is still the placeholder',
    ]);
  });

  test('init writes deployment.observeOnly for a new trial, and never adds it to an existing file', async () => {
    const init = async (mode: string): Promise<boolean | undefined> => {
      await cli.muster(['init', ...REGIONS, ...SLACK, ...PEOPLE, '--out', 'trial.yaml', '--force', '--mode', mode]);
      return (await written('trial.yaml')).deployment.observeOnly;
    };
    expect([await init('observe'), await init('observe')]).toEqual([true, true]);
    expect([await init('drill'), await init('observe')]).toEqual([undefined, undefined]);

    await writeFile(join(cli.folder, 'trial.yaml'), 'deployment: [\n');
    expect(await init('observe')).toBeUndefined();
  });

  test.each([
    ['shp', "--no-database 'shp': write one of shop"],
    ['shop', "--no-database 'shop': it seems to use shop"],
  ])('init refuses --no-database %s', async (name, sentence) => {
    const said = await cli.muster(['init', ...REGIONS, ...PEOPLE, '--no-database', name, '--out', 'never.yaml']);
    expect(said).toMatchObject({ status: 2, err: expect.stringContaining(sentence) });
  });

  test('discover takes --mode too', async () => {
    expect((await cli.muster(['discover', ...REGIONS, '--out', '-', '--mode', 'observe'])).out).toContain(
      '    mode: observe #',
    );
  });

  test('init does not overwrite an existing file without --force', async () => {
    await writeFile(join(cli.folder, 'mine.yaml'), 'mine\n');
    const said = await cli.muster(['init', ...REGIONS, ...SLACK, ...PEOPLE, '--out', 'mine.yaml']);
    expect(said.status).toBe(2);
    expect(said.err).toContain('stays as it is');
    expect(await readFile(join(cli.folder, 'mine.yaml'), 'utf8')).toBe('mine\n');
  });

  test.each([
    ['no standby', ['--home', 'us-east-1', ...PEOPLE], /--standby is missing/],
    ['a caller who is no approver', [...REGIONS, ...PEOPLE, '--me', 'Chen'], /--me 'Chen' .* one of ana, jose/],
    ['an invalid e-mail address', [...REGIONS, ...PEOPLE, '--email', 'ops'], /--email 'ops': write an e-mail address/],
    ["a channel's name without a token", [...REGIONS, ...PEOPLE, '--channel', 'incident'], /later by muster setup/],
    [
      'an invalid workspace id',
      [...REGIONS, '--team', 'muster', '--channel', 'C0INCIDENT', ...PEOPLE],
      /--team 'muster': write the workspace's id/,
    ],
    ['an invalid --writes-through', [...REGIONS, ...PEOPLE, '--writes-through', 'both'], /'cluster' or 'global'/],
    ['one approver', [...REGIONS, ...SLACK, '--approver', 'Ana:U0ANA'], /needed 2 times/],
    [
      'an account of two people',
      [...REGIONS, ...SLACK, '--approver', 'Ana:U0ANA', '--approver', 'Bo:U0ANA'],
      /U0ANA is named twice/,
    ],
    [
      'an approver with an account that is no id',
      [...REGIONS, ...SLACK, '--approver', 'Ana:ana', '--approver', 'Bo:U0BO'],
      /--approver 'Ana:ana'/,
    ],
    ['a region twice', ['--home', 'us-west-2', '--standby', 'us-west-2', ...SLACK, ...PEOPLE], /are both/],
  ])('init prints an error and writes no file: %s', async (_, args, sentence) => {
    const said = await cli.muster(['init', ...args, '--out', 'never.yaml']);
    expect(said.status).toBe(2);
    expect(said.err.split('\n')[0]).toMatch(sentence);
    await expect(readFile(join(cli.folder, 'never.yaml'))).rejects.toThrow('ENOENT');
  });
});

describe('init without Slack ids', () => {
  const NAMES = ['--approver', 'Ana Souza', '--approver', 'Bo Larsen', '--approver', 'Chen Wei'];
  const init = (out: string, more: readonly string[] = [], environment = {}) =>
    cli.muster(['init', ...REGIONS, ...NAMES, '--out', out, ...more], environment);

  test('without an e-mail address, init’s last lines say that no one is paged', async () => {
    const said = await init('unheard.yaml');
    expect(said.status).toBe(0);
    expect(said.out.split('\n').slice(-15).join(' ')).toContain('No one is paged until you set deployment.alarmEmail');
    expect(await written('unheard.yaml')).not.toHaveProperty('paging');
  });

  test('init writes placeholders for missing Slack ids, and doctor reports them', async () => {
    const ana = { AWS_ACCESS_KEY_ID: 'ana', AWS_SECRET_ACCESS_KEY: 'any' };
    const said = await init('open.yaml', ['--me', 'Ana', '--email', 'ops@example.com'], ana);
    expect(said).toMatchObject({ status: 0 });
    expect(said.out).toMatch(/confirm the e-mail from AWS to\s+ops@example.com/);
    expect(await written('open.yaml')).toMatchObject({
      deployment: { alarmEmail: 'ops@example.com', protected: false },
      people: { ana: { aws: ['arn:aws:iam::111122223333:user/ana'] } },
      applications: {
        shop: {
          drill: {
            record: 'muster-test.shop.example.com',
            scaleOut_percent: 25,
            smokeTests: [{ url: 'https://shop.example.com/healthz' }],
          },
        },
      },
    });
    const keys = [
      'slack.team_id',
      'slack.app_id',
      'slack.channel',
      'people.ana.slack',
      'people.bo.slack',
      'people.chen.slack',
    ];
    for (const [{ environment }, flags, lines, status] of [
      [cli, [], keys.map((key) => `  ✗ ${key} is still the placeholder`), 1],
      [undeployed, ['--before-deploy'], ['  ! Slack is not connected yet'], 0],
    ] as const) {
      const doctor = await cli.muster(['doctor', '--verbose', '--config', 'open.yaml', ...flags], environment);
      expect(doctor.out.match(/^ {2}. (\S+ is still the placeholder|Slack is not connected.*)$/gm)).toEqual(lines);
      expect(doctor.status).toBe(status);
    }
    await buildPackage();
    const drill = await cli.muster(['rehearse', 'drill', '--config', 'open.yaml']);
    expect(drill).toMatchObject({ status: 0, out: expect.stringContaining('All 12 checks passed') });
  });

  test('init does not record a role session as an approver’s identity if anyone can choose its name', async () => {
    const role = { accountId: '111122223333', name: 'admin', session: 'ana' };
    cli.world.identities.open('ASIACHOSEN', {
      role,
      secretAccessKey: 'any',
      sessionToken: 'any',
      expires_ms: Infinity,
    });
    const keys = { AWS_ACCESS_KEY_ID: 'ASIACHOSEN', AWS_SECRET_ACCESS_KEY: 'any', AWS_SESSION_TOKEN: 'any' };
    const said = await init('session.yaml', ['--me', 'ana'], keys);
    expect(said.out).toMatch(/people.ana.aws is not written: anyone who may assume admin .* proves no identity/);
    expect((await written('session.yaml')).people['ana']?.aws).toBeUndefined();
  });

  test('init does not propose a drill record whose DNS name is already in use', async () => {
    const ResourceRecordSet = {
      Name: 'muster-test.shop.example.com',
      Type: 'TXT',
      TTL: 60,
      ResourceRecords: [{ Value: '"ours"' }],
    };
    const input = {
      HostedZoneId: 'Z0SHOPEXAMPLE',
      ChangeBatch: { Changes: [{ Action: 'CREATE', ResourceRecordSet }] },
    };
    await cli.world.endpoint.invoke('us-east-1', 'route-53', 'ChangeResourceRecordSets', input, {
      name: 'person:ana',
      region: undefined,
    });
    expect(await init('taken.yaml')).toMatchObject({ status: 0 });
    const { drill } = (await written('taken.yaml')).applications['shop'] ?? {};
    expect(drill?.record).toBeUndefined();
    expect(drill?.smokeTests).toHaveLength(1);
  });
});

/** A person who answers each question as it comes; what was asked. */
async function answered(
  args: readonly string[],
  answers: readonly string[],
): Promise<{ status: number; asked: string; errors: string }> {
  const input = new PassThrough();
  const output = new PassThrough();
  let asked = '';
  let next = 0;
  output.on('data', (chunk: Buffer) => {
    asked += chunk.toString();
    if (!/[:\]] $/.test(chunk.toString())) return;
    const answer = answers[next];
    next += 1;
    setImmediate(() => (answer === undefined ? input.end() : input.write(`${answer}\n`)));
  });
  const terminal = createInterface({ input, output });
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  try {
    return { status: await initWithTerminal(args, terminal), asked, errors: error.mock.calls.join('\n') };
  } finally {
    terminal.close();
    log.mockRestore();
    error.mockRestore();
  }
}

describe('interactive init', () => {
  test('init repeats a question after an invalid answer', async () => {
    const out = join(cli.folder, 'asked.yaml');
    const answers = [
      ...['us-esat-1', 'us-east-1', 'us-east-1', 'us-west-2', '#incident', 'C0INCIDENT', ''],
      ...['Ana Souza:U0ANA', '', 'Bo:U0ANA', 'Bo Larsen:https://muster.slack.com/team/U0BO', '', ''],
      ...['ops', 'ops@example.com', 'wiki', 'https://wiki.example.com/operate', 'watch', ''],
    ];
    const { status, asked } = await answered(['--team', 'T0MUSTER1', '--out', out], answers);
    expect(status).toBe(0);
    expect(asked.match(/Mode \(empty/g)).toHaveLength(2);
    expect((await written('asked.yaml')).applications['shop']?.mode).toBe('observe');
    expect(asked.match(/Home region/g)).toHaveLength(2);
    expect(asked.match(/Standby region/g)).toHaveLength(2);
    expect(asked.match(/Slack channel id/g)).toHaveLength(2);
    const config = await written('asked.yaml');
    expect(config.slack).toMatchObject({ team_id: 'T0MUSTER1', channel: 'C0INCIDENT', app_id: 'A0PLACEHOLDER' });
    expect(Object.keys(config.people)).toEqual(['ana', 'bo']);
    expect(config.deployment.alarmEmail).toBe('ops@example.com');
    expect(config.deployment.runbookUrl).toBe('https://wiki.example.com/operate');
  });

  test('without --team, init asks for no Slack id', async () => {
    const out = join(cli.folder, 'names.yaml');
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'ana');
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'any');
    const { status, asked } = await answered(
      [...REGIONS, '--out', out],
      ['Ana Souza', 'Bo Larsen', '', 'Eve', 'ana souza', '', '', '', ''],
    ).finally(() => vi.unstubAllEnvs());
    expect(status).toBe(0);
    expect(asked).not.toMatch(/Slack (workspace|channel|app) id/);
    expect((await written('names.yaml')).people['ana']?.aws).toEqual(['arn:aws:iam::111122223333:user/ana']);
  });

  test('init reads the workspace and channel ids from one pasted Slack URL', async () => {
    const out = join(cli.folder, 'left.yaml');
    const left = await answered(
      [...REGIONS, '--team', 'https://app.slack.com/client/T0MUSTER1/C0INCIDENT', '--out', out],
      ['A0MUSTER1'],
    );
    expect(left.status).toBe(130);
    expect(left.errors).toMatch(
      /npx --no-install muster init --home us-east-1 .* --team '?https:\S+C0INCIDENT.* --app A0MUSTER1/,
    );
    expect(left.asked).toContain('Slack app id');
    expect(left.asked).not.toContain('Slack channel id');
    await expect(readFile(out)).rejects.toThrow('ENOENT');
  });

  test('init checks the AWS credentials before its first question', async () => {
    vi.stubEnv('AWS_ACCESS_KEY_ID', 'ASIAUNKNOWN');
    vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'any');
    vi.stubEnv('AWS_SESSION_TOKEN', 'any');
    const result = await answered(['--out', join(cli.folder, 'never.yaml')], []).finally(() => vi.unstubAllEnvs());
    expect(result).toMatchObject({ status: 1, asked: '', errors: expect.stringContaining('What to do') });
  });

  test('init overwrites an existing file only after confirmation', async () => {
    const out = join(cli.folder, 'kept.yaml');
    const args = [...REGIONS, ...SLACK, ...PEOPLE, '--app', 'A0MUSTER1', '--out', out];
    await writeFile(out, 'kept\n');
    await expect(answered(args, [''])).rejects.toThrow('stays as it is');
    expect(await readFile(out, 'utf8')).toBe('kept\n');
    expect(await answered(args, ['y', '', '', '', '', ''])).toMatchObject({ status: 0 });
    expect((await written('kept.yaml')).slack.app_id).toBe('A0MUSTER1');
  });
});
