import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { remoteCommand } from '../../cli/remote.ts';
import { buildLostRowsAppendix } from '../../core/report/lost-rows.ts';
import { buildReport } from '../../core/report/report.ts';
import type { CliResponse } from '../../core/slack/inbound.ts';
import { CliResponder } from '../../lambdas/slack/cli-responder.ts';
import { hashText } from '../core/fixture.ts';
import { endedPromote, OPERATION_ID, TEAM_CONFIG } from '../core/messages-world.ts';
import { buildPromote } from '../core/report/lost-rows-promote.ts';

/** The command as it is typed; Muster's function URL answers what it is made to. */
const WHERE = ['--region', 'us-west-2', '--url', 'https://muster.lambda-url.us-west-2.on.aws/'];
const streams = endedPromote();
const history = { events: streams.events(), votes: streams.votes(), headMac: 'MAC' };
const report = buildReport(streams.operation(), history, TEAM_CONFIG, { findings: [], pastRuns: [] }, hashText);

let folder: string;
let answer: CliResponse;
let fetched: ReturnType<typeof vi.fn>;
const out: string[] = [];
const err: string[] = [];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'report-'));
  answer = { data: report, said: ['in short'], answer: null };
  fetched = vi.fn(async () => new Response(JSON.stringify(answer)));
  vi.stubGlobal('fetch', fetched);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIAEXAMPLE');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'made up');
  out.length = 0;
  err.length = 0;
  vi.spyOn(console, 'log').mockImplementation((text: string) => void out.push(text));
  vi.spyOn(console, 'error').mockImplementation((text: string) => void err.push(text));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

const ask = (...args: readonly string[]): Promise<number> => remoteCommand('report', [OPERATION_ID, ...args, ...WHERE]);

test('muster report --html writes the report to a file and prints the path', async () => {
  const file = join(folder, 'report.html');
  expect(await ask('--html', file)).toBe(0);
  expect(readFileSync(file, 'utf8')).toMatch(/^<!doctype html>[\s\S]*REAL promote of shop/i);
  expect([out, err]).toEqual([[], [`The report is in ${file}: open it in a browser.`]]);
});

test('muster report --markdown prints the report to stdout', async () => {
  expect(await ask('--markdown')).toBe(0);
  expect(out.join('\n')).toMatch(/^# .*REAL promote of shop/);
});

test('muster report overwrites an existing file only with --force', async () => {
  const file = join(folder, 'report.html');
  writeFileSync(file, 'mine');
  expect(await ask('--html', file)).toBe(2);
  expect(err.join()).toContain(`${file} is there already: --force overwrites it, --html names another file`);
  expect([readFileSync(file, 'utf8'), fetched.mock.calls]).toEqual(['mine', []]);
  expect(await ask('--html', file, '--force')).toBe(0);
  expect(readFileSync(file, 'utf8')).toContain(OPERATION_ID);
});

test('no report is written for an unknown operation', async () => {
  const file = join(folder, 'report.html');
  answer = { data: { refused: 'unknown-operation' }, said: ['There is no operation `x`.'], answer: null };
  expect(await ask('--html', file)).toBe(1);
  expect([existsSync(file), out, err.join()]).toEqual([false, [], expect.stringContaining('There is no operation')]);
});

test('a report from another Muster version is refused, with advice to install that version', async () => {
  answer = { data: { ...report, version: 2 }, said: [], answer: null };
  expect(await ask('--markdown')).toBe(1);
  expect(err.join()).toContain('install the same one');
});

test.each<readonly [string, readonly string[], string]>([
  ['a folder that is not there', ['--html', '/no/such/report.html'], 'there is no folder /no/such; make it'],
  ['an empty file name', ['--html', ''], '--html is empty'],
  ['two output formats', ['--markdown', '--json'], 'choose one of --html, --markdown and --json'],
  ['--force without a file', ['--force'], '--force overwrites the file of --html'],
])('muster report rejects %s before it sends a request', async (_, args, why) => {
  expect(await ask(...args)).toBe(2);
  expect(err.join().split('\n')[0]).toContain(why);
  expect(fetched).not.toHaveBeenCalled();
});

test('muster status rejects the output options of muster report', async () => {
  expect(await remoteCommand('status', ['--markdown', ...WHERE])).toBe(2);
  expect(err.join()).toContain('are options of `muster report`');
});

test('a report from before ledger version 5 prints the restore commands, and its JSON gains no key', async () => {
  const promote = buildPromote();
  const events = history.events.map((event) => ({ ...event, v: 4 as const }));
  const data = buildReport(promote, { ...history, events }, TEAM_CONFIG, { findings: [], pastRuns: [] }, hashText);
  const responder = new CliResponder({} as never, TEAM_CONFIG);
  responder.setResult({ data, text: '', appendix: buildLostRowsAppendix(data, promote) });
  answer = responder.toCliResponse(null);
  await ask('--markdown');
  expect(out.at(-1)).toMatch(/## Find the lost rows.*npx --no-install muster lost-rows /s);
  await ask('--json');
  expect(out.at(-1)).toBe(JSON.stringify(data));
  expect(data).not.toHaveProperty('lostRows');
});
