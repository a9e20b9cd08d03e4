import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { HELPERS_BASH } from '../../core/runbook/bash/helpers.ts';
import { ROOT } from './sources.ts';

/** In place of the real command line: it says how it was called, and opens no connection. */
const folder = mkdtempSync(join(tmpdir(), 'muster-aws-'));
writeFileSync(join(folder, 'aws'), '#!/bin/sh\necho "$HTTPS_PROXY $NO_PROXY $*"\n');
chmodSync(join(folder, 'aws'), 0o755);
afterAll(() => rmSync(folder, { recursive: true }));

const PATH = [join(ROOT, 'test/bin'), folder, process.env['PATH']].join(delimiter);
const aws = (args: readonly string[], endpoint?: string) => {
  const env = { PATH, ...(endpoint === undefined ? {} : { AWS_ENDPOINT_URL: endpoint }) };
  const { status, stdout, stderr } = spawnSync('aws', args, { env, encoding: 'utf8' });
  return { status, out: stdout.trim(), err: stderr.trim() };
};

test('a test’s connection to a name outside this machine ends before any lookup', async () => {
  const error = await new Promise((resolve) => connect(443, 'aws.invalid').on('error', resolve));
  expect(error).toMatchObject({ code: 'ENOTFOUND', isRefusedByTests: true });
});

describe('the tests’ wrapper of the AWS CLI', () => {
  test('`aws` on the tests’ PATH resolves to the wrapper script', () => {
    expect(spawnSync('bash', ['-c', 'command -v aws'], { encoding: 'utf8' }).stdout.trim()).toBe(
      join(ROOT, 'test/bin/aws'),
    );
  });

  test('the `aws` wrapper sets the sandbox as both endpoint and proxy', () => {
    const port = 'http://127.0.0.1:4566';
    expect(aws(['rds', 'describe-global-clusters', '--region', 'us-east-1'], port)).toEqual({
      status: 0,
      out: `${port} 127.0.0.1 rds describe-global-clusters --region us-east-1 --endpoint-url ${port}`,
      err: '',
    });
  });

  test.each([undefined, '', 'http://127.0.0.1', 'http://127.0.0.1:4566.sandbox'])(
    'the `aws` wrapper refuses to run when AWS_ENDPOINT_URL is %s',
    (endpoint) => {
      expect(aws(['rds', 'describe-global-clusters'], endpoint)).toEqual({
        status: 1,
        out: '',
        err: expect.stringContaining("without the sandbox's AWS_ENDPOINT_URL"),
      });
    },
  );
});

test('a runbook script passes AWS_ENDPOINT_URL to the AWS CLI, and also runs without it', () => {
  const script = `set -u\n${HELPERS_BASH}\naws rds describe-global-clusters`;
  const said = (more: object) =>
    spawnSync('bash', ['-c', script], { env: { PATH: `${folder}:/usr/bin:/bin`, ...more }, encoding: 'utf8' }).stdout;
  expect(said({ AWS_ENDPOINT_URL: 'http://127.0.0.1:4566' })).toContain('--endpoint-url http://127.0.0.1:4566 rds');
  expect(said({})).toContain(' rds describe-global-clusters');
  expect(said({})).not.toContain('--endpoint-url');
});
