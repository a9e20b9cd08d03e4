import { stat } from 'node:fs/promises';
import { Readable } from 'node:stream';
import type { Client } from 'pg';
import pgpass from 'pgpass/lib/helper.js';
import { isUnmarkedUtf16, UNMARKED_UTF16_TEXT } from '../../../core/base/unmarked-utf16.ts';
import { readTextFile } from '../../../infra/user-file.ts';

type Connection = Pick<Client, 'host' | 'port' | 'database' | 'user'>;

/** Looks a password up in `~/.pgpass`. The package's main function would read the file itself, and only as UTF-8. */
export async function findStoredPassword(connection: Connection): Promise<string | undefined> {
  const file = pgpass.getFileName();
  const stats = await stat(file).catch(() => undefined);
  if (stats === undefined || !pgpass.usePgPass(stats, file)) return undefined;

  const text = readTextFile(file);
  if (isUnmarkedUtf16(text)) throw new Error(`the password file ${file} ${UNMARKED_UTF16_TEXT}: save it as UTF-8`);

  const password = await new Promise<string | undefined>((resolve) =>
    pgpass.getPassword(connection, Readable.from([text]), resolve),
  );
  if (password?.includes('\ufffd'))
    throw new Error(`the password in ${file} cannot be read, perhaps in Windows-1252: save it as UTF-8`);
  return password;
}
