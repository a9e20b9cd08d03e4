import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { LAMBDA_BUNDLES } from '../../core/flows/functions.ts';
import { embedConfigInBundle } from '../../infra/bundles.ts';
import { type Bundle, buildConfigured, buildLambdas } from '../../scripts/build.ts';
import { ROOT } from './sources.ts';

const RECEIVER_LIMIT_BYTES = 320_000;
let folder: string;
let config: Config;
let bundles: readonly Bundle[];

beforeAll(async () => {
  config = await loadConfigOrExample();
  folder = await mkdtemp(join(tmpdir(), 'muster-bundles-'));
  bundles = await buildConfigured(config, folder);
});
afterAll(async () => rm(folder, { recursive: true, force: true }));

const receiver = (): Bundle => {
  const found = bundles.find((each) => each.bundle === 'slack');
  if (found === undefined) throw new Error('no receiver was built');
  return found;
};

test('the built bundles are those that core/flows/functions.ts names', async () => {
  expect(bundles.map((each) => each.bundle)).toEqual(LAMBDA_BUNDLES);
  for (const { file, bytes } of bundles) expect((await stat(file)).size).toBe(bytes);
});

test('no bundle contains code from the sandbox, the CLI, the scripts or the tests', () => {
  for (const { bundle, inputs } of bundles) {
    expect(inputs, bundle).toContain(`lambdas/functions/${bundle}.ts`);
    expect(inputs.filter((path) => /^(simulator|sandbox|cli|test|scripts|bench|infra)\//.test(path))).toEqual([]);
  }
});

test('no bundle contains a database driver', () => {
  expect(bundles.flatMap(({ inputs }) => inputs).filter((path) => /node_modules\/(mysql2|pg)\//.test(path))).toEqual(
    [],
  );
});

test('every bundle loads and has a handler that Lambda accepts', () => {
  const require = createRequire(import.meta.url);
  for (const { bundle, file } of bundles) {
    const loaded = require(file) as { handler?: unknown };
    expect(typeof loaded.handler, bundle).toBe('function');
    // With a third argument the runtime for Node 24 refuses the handler (Runtime.CallbackHandlerDeprecated).
    expect((loaded.handler as { length: number }).length, bundle).toBeLessThanOrEqual(2);
  }
});

describe('the Slack receiver’s bundle', () => {
  test('the Slack receiver’s bundle contains no AWS SDK client', () => {
    expect(receiver().inputs.filter((path) => path.includes('@aws-sdk/client-'))).toEqual([]);
  });

  test('the Slack receiver’s bundle stays under its size limit', () => {
    expect(receiver().bytes).toBeLessThan(RECEIVER_LIMIT_BYTES);
  });

  test('the Slack receiver bundles Bolt without its servers, Socket Mode, OAuth and web client', () => {
    const { inputs } = receiver();
    expect(inputs).toContain('node_modules/@slack/bolt/dist/App.js');
    expect(inputs).toContain('node_modules/@slack/bolt/dist/receivers/AwsLambdaReceiver.js');
    const heavy =
      /node_modules\/(@slack\/(socket-mode|oauth|web-api|bolt\/dist\/receivers\/(Express|HTTP|SocketMode)Receiver)|express|raw-body|path-to-regexp|undici|iconv-lite|mime-db)\b/;
    expect(inputs.filter((path) => heavy.test(path))).toEqual([]);
  });

  test('the `notify` bundle includes Slack’s web client', () => {
    const client = 'node_modules/@slack/web-api/dist/WebClient.js';
    expect(bundles.filter(({ inputs }) => inputs.includes(client)).map(({ bundle }) => bundle)).toContain('notify');
  });
});

describe('credentials', () => {
  test('bundles include only the environment credential provider', () => {
    const sources = /credential-provider-(http|ini|process|sso|web-identity|login|imds)|token-providers/;
    for (const { bundle, inputs } of bundles) {
      expect(
        inputs.filter((path) => sources.test(path)),
        bundle,
      ).toEqual([]);
    }
    // Only the functions that work on applications assume roles in other accounts.
    const takesOnRoles = bundles.filter(({ inputs }) => inputs.some((path) => path.includes('nested-clients')));
    expect(takesOnRoles.map(({ bundle }) => bundle)).toEqual([
      'command',
      'reconciler',
      'released',
      'watch',
      'readiness',
      'step',
    ]);
    const flagEndpoint = bundles.find(({ bundle }) => bundle === 'flag-endpoint');
    expect(flagEndpoint?.inputs).toContain('node_modules/@aws-sdk/credential-provider-env/dist-es/fromEnv.js');
  });

  test('a function reports missing credentials when its environment has none', async () => {
    const flagEndpoint = bundles.find(({ bundle }) => bundle === 'flag-endpoint')?.file ?? '';
    const call = `require(${JSON.stringify(flagEndpoint)}).handler({ rawPath: '/shop' })`;
    const env = {
      AWS_REGION: 'us-west-2',
      AWS_ENDPOINT_URL: 'http://127.0.0.1:9',
      FLAG_BUCKET: 'flags',
      FLAG_KEY: 'shop',
    };
    const { stdout, stderr } = await promisify(execFile)(process.execPath, ['-e', call], { env });
    expect(stdout + stderr).toContain('no AWS credentials in the environment');
  });
});

test('the build skips an unchanged bundle and rebuilds a damaged one', async () => {
  const outdir = join(folder, 'again');
  const build = () => buildLambdas({ outdir, only: ['flag-endpoint'] });
  const [first] = await build();
  if (first === undefined) throw new Error('nothing was built');
  const before = (await stat(first.file)).mtimeMs;
  expect(await build()).toEqual([first]);
  expect((await stat(first.file)).mtimeMs).toBe(before);
  await writeFile(first.file, '');
  await build();
  expect((await stat(first.file)).size).toBe(first.bytes);
});

test('the build removes the bundle of a former function, and nothing that another build needs', async () => {
  const outdir = join(folder, 'former');
  const ofOtherBuilds = ['step.cjs', 'step.cjs.123-being-written'];
  const build = () => buildLambdas({ outdir, only: ['flag-endpoint'] });
  await build();
  for (const name of ['former.cjs', ...ofOtherBuilds]) await writeFile(join(outdir, name), '');

  await Promise.all([build(), build()]);

  expect((await readdir(outdir)).filter((name) => name.includes('.cjs'))).toEqual([
    'flag-endpoint.cjs',
    ...ofOtherBuilds,
  ]);
});

test('a bundle file is never partly written during a rebuild', async () => {
  const outdir = join(folder, 'shared');
  const build = () => buildLambdas({ outdir, only: ['step'] });
  const [first] = await build();
  if (first === undefined) throw new Error('nothing was built');
  const seen = new Set<number>();
  let isOver = false;
  await rm(join(outdir, '.build.json'));
  const again = build().finally(() => {
    isOver = true;
  });
  while (!isOver) seen.add((await readFile(first.file)).length);
  await again;
  expect([...seen]).toEqual([first.bytes]);
});

test('the configuration is embedded only in bundles that use it', async () => {
  const text = await readFile(join(folder, 'step.cjs'), 'utf8');
  expect(text.startsWith(`"use strict";const MUSTER_CONFIG=${JSON.stringify(config)};`)).toBe(true);
  expect(await readFile(join(folder, 'slack.cjs'), 'utf8')).not.toContain('MUSTER_CONFIG');
  expect(embedConfigInBundle('exports.a = MUSTER_CONFIG;', config)).toMatch(/^const MUSTER_CONFIG=/);
});

test('every bundle that core/flows/functions.ts names has its source', () => {
  for (const name of LAMBDA_BUNDLES) expect(existsSync(join(ROOT, `lambdas/functions/${name}.ts`)), name).toBe(true);
});
