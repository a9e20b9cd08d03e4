import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { readTrust } from '../../cli/access/certificates.ts';
import { LOCAL_COMMANDS } from '../../cli/local-commands.ts';
import { remoteCommand } from '../../cli/remote.ts';
import { UsageError } from '../../cli/usage.ts';
import { EXAMPLE_YAML } from '../core/fixture.ts';
import { removeGuardAfterEach } from './audit-servers.ts';
import { aliasRecord, aurora, getBalancerHost, HOME, STANDBY, toState, web, ZONE } from './terraform-shapes.ts';

type Encode = (text: string) => Buffer;

const toUtf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const ENCODINGS: Readonly<Record<string, Encode>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16LE with a mark': (text) => toUtf16(`\ufeff${text}`),
  'UTF-16BE with a mark': (text) => toUtf16(`\ufeff${text}`).swap16(),
};

const folder = mkdtempSync(join(tmpdir(), 'muster-encodings-'));
const work = join(folder, 'work');
const inWork = (name: string): string => join(work, name);

const ISSUE = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=db';
execFileSync('openssl', [...ISSUE.split(' '), '-addext', 'subjectAltName=IP:127.0.0.1'], {
  cwd: folder,
  stdio: 'pipe',
});
const [key, cert] = [readFileSync(join(folder, 'key'), 'utf8'), readFileSync(join(folder, 'cert'), 'utf8')];

/** What the servers learnt during one command. */
const heard = new Set<string>();

/** Refuses every key, so that a command ends at its first call. */
const aws = createServer(({ headers }, response) => {
  heard.add(`AWS was asked in ${headers.authorization?.split('/')[2]}`);
  response.writeHead(403, { 'x-amzn-errortype': 'UnrecognizedClientException' });
  const isQuery = headers['content-type']?.includes('urlencoded');
  response.end(isQuery ? '<ErrorResponse><Error><Code>InvalidClientTokenId</Code></Error></ErrorResponse>' : '{}');
});

/** Speaks PostgreSQL's protocol up to the password, and hangs up. */
const database = createTcpServer((socket) => {
  const ASK_FOR_PASSWORD = Buffer.from('520000000800000003', 'hex');
  socket.on('error', () => {});
  socket.once('data', () => {
    socket.write('S');
    const secure = new TLSSocket(socket, { isServer: true, key, cert }).on('error', () => {});
    secure.on('data', (message: Buffer) => {
      if (message[0] === 0) return void secure.write(ASK_FOR_PASSWORD);
      if (message.toString('utf8', 0, 1) === 'p') heard.add(`the database got ${message.subarray(5, -1)}`);
      secure.end();
    });
  });
});

const getAddress = (server: Server): string => `127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  await Promise.all([aws, database].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
});
beforeEach(() => {
  vi.stubEnv('AWS_ENDPOINT_URL', `http://${getAddress(aws)}`);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'fake').stubEnv('AWS_SECRET_ACCESS_KEY', 'fake').stubEnv('AWS_PROFILE', undefined);
  vi.stubEnv('PGPASSFILE', inWork('pgpass')).stubEnv('PGPASSWORD', undefined).stubEnv('SLACK_BOT_TOKEN', undefined);
});
removeGuardAfterEach();
afterAll(() => {
  aws.close().closeAllConnections();
  database.close();
  rmSync(folder, { recursive: true });
});

const muster = (name: keyof typeof LOCAL_COMMANDS, ...args: readonly string[]): Promise<number> =>
  LOCAL_COMMANDS[name].run(args);

const CONFIG = ['--config', inWork('muster.yaml')];
const YAML = EXAMPLE_YAML.replace('Ana Souza', 'José Souza');
const WRONG_YAML = YAML.replace('protected: true', 'protected: sûr');
const STATE = JSON.stringify(
  { ...toState([ZONE, ...web(), ...aurora(), aliasRecord('desk.example', getBalancerHost(HOME))]), lineage: 'é' },
  null,
  2,
);
const OFFLINE = ['--home', HOME, '--standby', STANDBY, '--offline'];

async function init(): Promise<string> {
  writeFileSync(inWork('state.json'), STATE);
  const flags = ['--approver', 'Ana', '--approver', 'Bo', '--mode', 'observe', '--force'];
  const status = await muster(
    'init',
    ...OFFLINE,
    ...flags,
    '--tfstate',
    inWork('state.json'),
    '--out',
    inWork('muster.yaml'),
  );
  return `${status} ${status === 2 ? '' : readFileSync(inWork('muster.yaml'), 'utf8')}`;
}

function lostRows(query: string, user = 'me:pw'): Promise<number> {
  const url = `postgresql://${user}@${getAddress(database)}/shop?${query}`;
  return muster('lost-rows', '--old', url, '--base', url, '--live', url, '--out', inWork('lost.jsonl'));
}

interface Reading {
  readonly command: string;
  readonly file: string;
  readonly text: string;
  readonly run: () => Promise<unknown>;
  /** Shows that the command has understood the file. */
  readonly expected: RegExp;
  /** The command uses only the file's ASCII, so Windows-1252 does no harm. */
  readonly usesOnlyAscii?: true;
  /** What it says of a file that it cannot read, if that is not the usual message. */
  readonly refusal?: RegExp;
}

const readsConfig = (command: keyof typeof LOCAL_COMMANDS, expected: RegExp, ...args: readonly string[]): Reading => ({
  command,
  file: 'muster.yaml',
  text: YAML,
  run: () => muster(command, ...args, ...CONFIG),
  expected,
});

/** For commands that take seconds with a valid file. The refusal quotes the value and its line. */
const refusesWrongValue = (command: keyof typeof LOCAL_COMMANDS): Reading => ({
  ...readsConfig(command, /muster\.yaml:\d+: deployment\.protected .*sûr/),
  text: WRONG_YAML,
});

const ASKS_STANDBY = /AWS was asked in us-west-2/;

const READINGS: readonly Reading[] = [
  readsConfig('validate', /shop/),
  readsConfig('rehearse', /home-lost/, '--list'),
  readsConfig('runbook', /blog/, 'blog', '--out', work),
  readsConfig('doctor', ASKS_STANDBY),
  readsConfig('setup', ASKS_STANDBY),
  readsConfig('audit', /AWS was asked/),
  readsConfig('ledger', ASKS_STANDBY, 'verify'),
  readsConfig('adopt-record', /AWS was asked/, 'shop'),
  readsConfig('zone-role', /has no zoneRole/),
  readsConfig('cost', ASKS_STANDBY),
  {
    command: 'status',
    file: 'muster.yaml',
    text: YAML,
    run: () => remoteCommand('status', CONFIG),
    expected: ASKS_STANDBY,
  },
  {
    ...readsConfig('manifest', /\/failover/, '--url', 'https://example.com/'),
    text: '# é\nslack:\n  command: /failover\n',
  },
  refusesWrongValue('app'),
  refusesWrongValue('package'),
  refusesWrongValue('sandbox'),
  {
    ...readsConfig('debug', ASKS_STANDBY, '--out', inWork('debug.json')),
    text: WRONG_YAML,
    usesOnlyAscii: true,
    refusal: /muster\.yaml is not valid.*validate/,
  },
  {
    command: 'init',
    file: 'muster.yaml',
    text: '# é\ndeployment:\n  observeOnly: true\n',
    run: init,
    expected: /observeOnly: true/,
  },
  {
    command: 'init',
    file: 'cdk.json',
    text: '{\n  "app": "npx muster app",\n  "//": "é"\n}\n',
    run: init,
    expected: /^(?!.*another CDK app).*Next:/,
    usesOnlyAscii: true,
  },
  {
    command: 'discover',
    file: 'state.json',
    text: STATE,
    run: () => muster('discover', ...OFFLINE, '--tfstate', inWork('state.json'), '--out', '-'),
    expected: /desk\.example/,
    usesOnlyAscii: true,
  },
  {
    command: 'discover',
    file: 'standard input',
    text: STATE,
    run: () => {
      vi.spyOn(process, 'stdin', 'get').mockReturnValue(
        Readable.from([readFileSync(inWork('standard input'))]) as never,
      );
      return muster('discover', ...OFFLINE, '--tfstate', '-', '--out', '-');
    },
    expected: /desk\.example/,
    usesOnlyAscii: true,
  },
  {
    command: 'rehearse',
    file: 'run.json',
    text: '{"seed":"é",\n"acts":[{"people":"dance"}]}\n',
    run: () => muster('rehearse', '--tell', inWork('run.json')),
    expected: /acts\.0\.people/,
    usesOnlyAscii: true,
  },
  ...Object.entries({
    'prod.tfvars': 'active_region = "eu-west-1"\n# é\n',
    'variables.tf': 'variable "active_region" {\n  default = "eu-west-1" # é\n}\n',
    'prod.tfvars.json': '{\n  "active_region": "eu-west-1",\n  "//": "é"\n}\n',
    'cdk.json': '{\n  "context": { "active_region": "eu-west-1" },\n  "//": "é"\n}\n',
  }).map(
    ([file, text]): Reading => ({
      command: 'drift',
      file,
      text,
      run: () => muster('drift', work, '--active', 'us-east-1'),
      expected: /active_region is eu-west-1, and must be us-east-1/,
      usesOnlyAscii: true,
    }),
  ),
  {
    command: 'lost-rows',
    file: 'ca.pem',
    text: `# é\n${cert}`,
    run: () => lostRows(`sslrootcert=${inWork('ca.pem')}`),
    expected: /the database got pw/,
    usesOnlyAscii: true,
  },
  {
    command: 'lost-rows',
    file: 'pgpass',
    text: '127.0.0.1:*:shop:me:sésame\n*:*:*:*:of-a-later-line\n',
    run: () => lostRows('sslmode=require', 'me'),
    expected: /the database got sésame$/,
  },
  {
    command: 'each command that calls AWS',
    file: 'bundle.pem',
    text: `# é\n${cert}`,
    run: async () => {
      vi.stubEnv('AWS_CA_BUNDLE', inWork('bundle.pem'));
      try {
        return Object.keys(readTrust());
      } catch (error) {
        if (error instanceof UsageError) return error.message;
        throw error;
      } finally {
        vi.stubEnv('AWS_CA_BUNDLE', undefined);
      }
    },
    expected: /secureContext/,
    usesOnlyAscii: true,
  },
];

/** Returns, as one line, what the command returned and printed, and what the servers heard. */
async function observe({ file, run }: Reading, bytes: Buffer): Promise<string> {
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work);
  writeFileSync(inWork(file), bytes, { mode: 0o600 });
  heard.clear();

  const printed: unknown[] = [];
  const print = (text: unknown): boolean => printed.push(text) > 0;
  vi.spyOn(console, 'log').mockImplementation(print);
  vi.spyOn(console, 'error').mockImplementation(print);
  vi.spyOn(process.stdout, 'write').mockImplementation(print);
  try {
    const parts = [await run(), ...printed, ...[...heard].sort()];
    return stripVTControlCharacters(parts.join(' ')).replace(/\s+/g, ' ');
  } finally {
    vi.restoreAllMocks();
  }
}

test('the table has every local command', () => {
  expect(READINGS.map(({ command }) => command)).toEqual(expect.arrayContaining(Object.keys(LOCAL_COMMANDS)));
});

describe.each(READINGS)('$command with $file', { timeout: 120_000 }, (reading) => {
  const { text, expected, usesOnlyAscii, refusal } = reading;

  test('gives the same result for each encoding and line ending', async () => {
    const wanted = await observe(reading, Buffer.from(text));
    expect(wanted).toMatch(expected);

    for (const [name, encode] of Object.entries(ENCODINGS)) {
      expect(await observe(reading, encode(text)), `${name}, LF`).toBe(wanted);
      expect(await observe(reading, encode(text.replaceAll('\n', '\r\n'))), `${name}, CRLF`).toBe(wanted);
    }
  });

  test('says how to save a file that it cannot read', async () => {
    for (const bytes of [toUtf16(text), toUtf16(text).swap16()])
      expect(await observe(reading, bytes)).toMatch(
        refusal ?? /UTF-16 without a byte order mark[:.]? save it as UTF-8/i,
      );

    expect(await observe(reading, Buffer.from(text, 'latin1'))).toMatch(
      usesOnlyAscii ? expected : /Windows-1252: .*save (it|the file) as UTF-8/,
    );
  });
});
