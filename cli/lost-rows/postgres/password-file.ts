import { stat } from 'node:fs/promises';
import type { Client } from 'pg';
import pgpass from 'pgpass/lib/helper.js';
import { isUnmarkedUtf16, UNMARKED_UTF16_TEXT } from '../../../core/base/unmarked-utf16.ts';
import { readTextFile } from '../../../infra/user-file.ts';

type Connection = Pick<Client, 'host' | 'port' | 'database' | 'user'>;

/**
 * Returns the password of the first line of `~/.pgpass` that matches, as psql does. The package's main function takes
 * the last, and reads only UTF-8.
 */
export async function findStoredPassword(connection: Connection): Promise<string | undefined> {
  const file = pgpass.getFileName();
  const stats = await stat(file).catch(() => undefined);
  if (stats === undefined || !pgpass.usePgPass(stats, file)) return undefined;

  const text = readTextFile(file);
  if (isUnmarkedUtf16(text)) throw new Error(`the password file ${file} ${UNMARKED_UTF16_TEXT}: save it as UTF-8`);

  const password = text
    .split(/\r?\n/)
    .map(pgpass.parseLine)
    .find((entry) => entry !== null && pgpass.isValidEntry(entry) && pgpass.match(connection, entry))?.password;
  if (password?.includes('\ufffd'))
    throw new Error(`the password in ${file} cannot be read, perhaps in Windows-1252: save it as UTF-8`);
  return password;
}
