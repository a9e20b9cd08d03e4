import { randomUUID } from 'node:crypto';
import { type FileHandle, link, open, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { exists } from '../files.ts';
import type { State } from './changes.ts';

type Row = Readonly<Record<string, string | null>> | null;

/** One line of the output file, without its `state` field. */
export interface LostRow {
  readonly table: string;
  readonly key: Row;
  readonly change: 'insert' | 'update' | 'delete';
  readonly transaction: string | null;
  readonly before: Row;
  readonly after: Row;
  readonly live: Row;
}

/** The output file. Rows are buffered on disk until all states are known, because a state can depend on a later table. */
export interface ListFile {
  append(rows: readonly LostRow[]): Promise<void>;
  /** Writes the whole file or none. `states` has one state for each appended row. */
  publish(states: readonly State[], signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}

const OWNER_ONLY = 0o600;
/** The placeholder for a row's state in the buffered lines. JSON escapes tabs, so a raw tab occurs nowhere else. */
const STATE_MARK = '\t';

export async function openListFile(file: string): Promise<ListFile> {
  const tempFile = join(dirname(file), `.lost-rows.${randomUUID()}.part`);
  const draft = await open(tempFile, 'wx+', OWNER_ONLY);
  // Unlink the open file at once, so that the operating system frees it even if the process is killed.
  await rm(tempFile);
  const wholeFile = `${tempFile}2`;
  return {
    append: (rows) => draft.appendFile(rows.map(formatDraftLine).join('')),
    async publish(states, signal) {
      try {
        await writeFile(wholeFile, insertStates(draft, states), { flag: 'wx', mode: OWNER_ONLY, signal });
        // Publish with a hard link, which never overwrites a file. Fall back to a rename on file systems without links.
        await link(wholeFile, file).catch(async (error: unknown) => {
          if (await exists(file)) throw error;
          await rename(wholeFile, file);
        });
      } finally {
        await rm(wholeFile, { force: true });
      }
    },
    close: () => draft.close(),
  };
}

const formatDraftLine = ({ table, key, change, ...rest }: LostRow): string =>
  `${JSON.stringify({ table, key, change }).slice(0, -1)},"state":"${STATE_MARK}",${JSON.stringify(rest).slice(1)}\n`;

async function* insertStates(draft: FileHandle, states: readonly State[]): AsyncGenerator<string> {
  let place = 0;
  for await (const chunk of draft.createReadStream({ start: 0, encoding: 'utf8' }))
    yield (chunk as string).replaceAll(STATE_MARK, () => states[place++] as State);
}
