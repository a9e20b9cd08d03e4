import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { MAX_SECRET_BYTES, parseSecretHeaders, RESERVED_HEADERS } from '../../core/aws/secret-headers.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { SECRET_HEADERS_BASH } from '../../core/runbook/bash/requests.ts';
import { UNUSABLE_SECRETS } from '../core/unusable-secrets.ts';
import { type Answers, HOME, play, SILENT, STANDBY, shop } from './runbook-answers.ts';

const BEHIND_CDN: ApplicationConfig = { ...shop, traffic: { ...shop.traffic, record: 'origin.example.com' } };
const WITH_HEADERS: ApplicationConfig = {
  ...BEHIND_CDN,
  verify: { ...shop.verify, headers: { secret: 'shop/headers' } },
};
const CDN_ADDRESS = '192.0.2.9';
const DROP = 'printf "connected=0.000000\\n000"; exit 28';
const HANG = 'printf "connected=0.012000\\n000"; exit 28';

/** Returns a `curl` that answers by address. */
const answerAt = (home: string, standby: string, cdn: string): Answers => ({
  'curl.sh': `case "$*" in *use1*) ${home} ;; *${CDN_ADDRESS}*) ${cdn} ;; *) ${standby} ;; esac`,
  'dig.shop.example.com': CDN_ADDRESS,
});

describe('promote-dr.sh with an unresponsive RDS API at home', () => {
  const usersAtHome = { 'describe-db-clusters.us-east-1': SILENT, 'dig.origin.example.com': '198.51.100.1' };
  test.each<readonly [string, Answers, string]>([
    ['stays if the CDN serves users', answerAt(DROP, DROP, 'echo 200'), 'DO NOT MOVE: users are served from us-east-1'],
    ['moves if the CDN fails', answerAt(DROP, DROP, 'echo 504'), 'BY FORCE'],
    ['moves if home hangs after connecting', answerAt(HANG, DROP, DROP), 'BY FORCE'],
    ['stays if an allow-list answers 403', answerAt('echo 403', 'echo 403', 'echo 403'), 'but it answers 403'],
    ['moves if only home answers 403', answerAt('echo 403', 'echo 200', 'echo 403'), 'BY FORCE'],
    ['stays if home’s targets are healthy', answerAt(DROP, DROP, DROP), 'but its targets are healthy'],
    [
      'moves if home’s target health is unreadable',
      { ...answerAt(DROP, DROP, DROP), 'describe-target-health': SILENT },
      'BY FORCE',
    ],
  ])('when home’s RDS API times out, promote-dr.sh %s', (_, answers, expected) => {
    expect(play('promote-dr.sh', [], 'no', { ...usersAtHome, ...answers }, BEHIND_CDN).said).toContain(expected);
  });
});

describe('verification in promote-dr.sh', () => {
  const moved = {
    'describe-global-clusters': `available\tNone\t${STANDBY}\t${HOME}\tpending-resync`,
    'get-health-check': 'True\tFalse',
  };
  const finish = (answers: Answers, app: ApplicationConfig) =>
    play('promote-dr.sh', [], 'us-west-2', { ...moved, ...answers }, app);

  test.each<readonly [string, Answers, number, string]>([
    ['verifies through the CDN', answerAt(DROP, DROP, 'echo 200'), 0, 'a write was taken'],
    [
      'lists the checks that an allow-list blocked',
      answerAt(DROP, DROP, 'echo 403'),
      0,
      'NOT CHECKED: the health endpoint and a write',
    ],
    ['fails if only the standby refuses', answerAt('echo 200', 'echo 403', 'echo 403'), 1, 'not served well'],
  ])('after a move, promote-dr.sh %s', (_, answers, code, text) => {
    expect(finish(answers, BEHIND_CDN)).toMatchObject({ code, said: expect.stringContaining(text) });
  });

  const demandHeader = `echo "curl $*" >>calls
case "$*" in
  *@-*POST*) [ "$(cat)" = 'X-Hush: hush' ] && echo 200 ;;
  *POST*) echo 401 ;;
  *@-*) echo 500 ;;
  *) echo 200 ;;
esac`;

  test('promote-dr.sh passes the secret verify.headers to curl through standard input', () => {
    const { said, calls } = finish({ 'curl.sh': demandHeader, 'get-secret-value': '{"X-Hush":"hush"}' }, WITH_HEADERS);
    expect(said).toContain('a write was taken');
    expect(calls).toContain('get-secret-value us-west-2');
    expect(said + calls).not.toMatch(/hush/i);
  });

  test.each(['!AccessDeniedException', 'X-Hush: hush'])(
    'promote-dr.sh skips the test write if reading the headers secret returns %s',
    (secret) => {
      const { code, said } = finish({ 'curl.sh': demandHeader, 'get-secret-value': secret }, WITH_HEADERS);
      expect([code, said]).toEqual([0, expect.stringMatching(/shop\/headers cannot be used.*NOT CHECKED: a write/s)]);
      expect(said).not.toMatch(/hush/i);
    },
  );
});

describe('parse_headers in the runbook scripts', () => {
  const parse = (text: string) =>
    spawnSync('bash', ['--norc', '-c', `${SECRET_HEADERS_BASH}\nparse_headers "$1"`, 'bash', text], {
      env: {
        PATH: process.env['PATH'],
        MAX_SECRET_BYTES: String(MAX_SECRET_BYTES),
        RESERVED_HEADERS: RESERVED_HEADERS.join('|'),
      },
      encoding: 'utf8',
    });

  test('parse_headers decodes escape sequences like JSON.parse', () => {
    const text = `{\r\n "A": ${String.raw`"a\"b\\n\/\u0026\\u0041 %s $HOME,}"`},\n"B" : "c" }\n`;
    expect(parse(text)).toMatchObject({ status: 0, stdout: `A: ${JSON.parse(text).A}\nB: c\n` });
  });

  test('parse_headers accepts a byte order mark and CRLF line ends', () => {
    const text = '\uFEFF{\r\n"a": "b"\r\n}\r\n';
    expect([parse(text).stdout, parseSecretHeaders(text)]).toEqual(['a: b\n', { ok: true, value: { a: 'b' } }]);
  });

  test.each(UNUSABLE_SECRETS)('parse_headers rejects a secret if %s', (_, text) => {
    expect(parse(text)).toMatchObject({ status: 1, stderr: '' });
  });
});
