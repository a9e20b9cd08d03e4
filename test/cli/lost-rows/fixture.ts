import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import type { State } from '../../../cli/lost-rows/changes.ts';
import { lostRowsCommand } from '../../../cli/lost-rows/command.ts';
import type { LostRow } from '../../../cli/lost-rows/list-file.ts';
import type { Postgres } from '../../../scripts/postgres.ts';

export type Sides = Readonly<Record<'old' | 'base' | 'live', string>>;

/** Creates the databases `base`, `old` and `live` anew, and returns their URLs. The latter two begin as copies of `base`. */
export async function createSides(
  server: Postgres,
  { base = '', old = '', live = '' }: Partial<Sides>,
): Promise<Sides> {
  await server.query(`
    drop database if exists base; drop database if exists old; drop database if exists live; create database base;
    \\c base
    ${base};
    create database old template base; create database live template base;
    \\c old
    ${old};
    \\c live
    ${live};`);
  return { old: server.getUrl('old'), base: server.getUrl('base'), live: server.getUrl('live') };
}

export function createFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'muster-lost-rows-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

export const toArgs = (urls: Partial<Sides>): string[] =>
  Object.entries(urls).flatMap(([side, url]) => [`--${side}`, url]);

export const mapUrls = ({ old, base, live }: Sides, change: (url: string) => string): Sides => ({
  old: change(old),
  base: change(base),
  live: change(live),
});

export interface Run {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly file: string;
  readonly rows: readonly (LostRow & { readonly state: State })[];
  /** Each row as `TABLE KEY CHANGE STATE`, sorted. */
  readonly summary: readonly string[];
}

export async function runLostRows(urls: Partial<Sides>, ...args: readonly string[]): Promise<Run> {
  const file = join(createFolder(), 'lost.jsonl');
  const spies = (['log', 'error'] as const).map((name) => vi.spyOn(console, name).mockImplementation(() => {}));
  try {
    const status = await lostRowsCommand([...toArgs(urls), '--out', file, ...args]);
    const [stdout = '', stderr = ''] = spies.map((spy) => spy.mock.calls.join('\n'));
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
    const rows: Run['rows'] = lines.map((line) => JSON.parse(line));
    const summary = rows.map(
      ({ table, key, change, state }) =>
        `${table.replace('public.', '')} ${key ? Object.values(key) : '-'} ${change} ${state}`,
    );
    return { status, stdout, stderr, file, rows, summary: summary.sort() };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}

export function expectRefusal(run: Run, status: number, text: string): void {
  expect(run).toMatchObject({ status, stdout: '', stderr: expect.stringContaining(text) });
  expect(readdirSync(dirname(run.file))).toEqual([]);
}
