import { request } from 'node:http';
import { expect, test, vi } from 'vitest';
import { loadConfigOrExample } from '../../../cli/artifacts.ts';
import { runBrowserSandbox } from '../../../cli/browser.ts';
import { loadSandboxPage } from '../../../cli/built.ts';
import { serve } from '../../../sandbox/browser/server.ts';
import { Stage } from '../../../sandbox/browser/stage.ts';

const config = await loadConfigOrExample();
const failed: unknown[] = [];
const stage = new Stage({
  config,
  load: () => Promise.reject(new Error('not needed')),
  onError: (e) => failed.push(e),
});
const port = await serve(new Map([['/', { type: 'text/html', content: 'the page' }]]), stage, 0);

interface Asked {
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** Node's `fetch` sets Host and Origin itself. */
const ask = ({ path = '/', method = 'GET', headers = {}, body }: Asked): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    const asked = request({ host: '127.0.0.1', port, path, method, headers }, (response) => {
      response.resume();
      resolve(response.statusCode);
    });
    asked.on('error', reject).end(body);
  });

const post = { method: 'POST', path: '/act' };

test.each<[string, Asked, number]>([
  ['the page', {}, 200],
  ['the page under the other name of this machine', { headers: { host: `localhost:${port}` } }, 200],
  ['another host', { headers: { host: 'muster.example' } }, 403],
  ['a page of another site', { ...post, headers: { origin: 'http://muster.example' }, body: '{}' }, 403],
  ['a page of another port', { ...post, headers: { origin: 'http://127.0.0.1:1' }, body: '{}' }, 403],
  ['an unknown path', { path: '/../etc/passwd' }, 404],
  ['no path at all', { path: '//' }, 404],
  ['a file that was never posted', { path: '/files/F1' }, 404],
  ['another method', { ...post, method: 'GET' }, 405],
  ['no JSON', { ...post, body: 'speed=1' }, 400],
  ['JSON of another kind', { ...post, body: '{"do":"speed","speed":1000}' }, 400],
  ['a whole block', { ...post, body: '{"do":"press","as":"bo","action":"approve","nth":0,"value":"x"}' }, 400],
  ['a body of 65 KB', { ...post, body: `"${'x'.repeat(65 * 1024)}"` }, 413],
  ['an action before there is a world', { ...post, body: '{"do":"close","as":"zoe"}' }, 409],
])('the server returns the expected HTTP status for %s', async (_, asked, status) => {
  expect(await ask(asked)).toBe(status);
  expect(failed).toEqual([]);
});

test('the page’s files have less than 100 KB', async () => {
  const files = Object.values(await loadSandboxPage()).join('');
  expect(files.length).toBeGreaterThan(5_000);
  expect(files.length).toBeLessThan(100_000);
});

test.each([
  [['--port', '70000'], "--port takes a port from 1 to 65535, or 0 for any that is free, not '70000'"],
  [['--speed', '10'], '--speed does not go with --browser'],
])('the arguments %j are a usage error', async (args, words) => {
  await expect(runBrowserSandbox(args)).rejects.toThrow(words);
});

test('the server exits with a one-sentence error if its port is in use', async () => {
  const told = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  expect(await runBrowserSandbox(['--port', String(port)])).toBe(1);
  const sentence = `muster sandbox: port ${port} is used by another program: choose another one with --port.`;
  expect(told.mock.calls).toEqual([[sentence]]);
  told.mockRestore();
});
