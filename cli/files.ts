import { access, constants, realpath, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isUnmarkedUtf16, SAVE_AS_UTF8_TEXT, UNMARKED_UTF16_TEXT } from '../core/base/unmarked-utf16.ts';
import { UsageError } from './usage.ts';

export async function exists(file: string): Promise<boolean> {
  try {
    await access(file);
    return true;
  } catch {
    return false;
  }
}

/** Returns the text of a file. Throws UsageError if it was saved in a way that leaves nothing of it readable. */
export function requireReadableText(text: string, file: string): string {
  if (isUnmarkedUtf16(text)) throw new UsageError(`${file} ${UNMARKED_UTF16_TEXT}`, SAVE_AS_UTF8_TEXT);
  return text;
}

/**
 * Writes a file completely or not at all: a full disk or a crash leaves an existing file unchanged. Without
 * `canOverwrite`, throws if the file exists, even if it was created just now.
 */
export async function writeWholeFile(file: string, content: string | Uint8Array, canOverwrite: boolean): Promise<void> {
  const oldStats = await stat(file).catch(() => undefined);
  // Replace only regular files by renaming. Special files, such as /dev/stdout, are written directly.
  if (canOverwrite && oldStats?.isFile() === true)
    return replaceAtomically(await realpath(file), content, oldStats.mode);
  try {
    await writeFile(file, content, { flag: canOverwrite ? 'w' : 'wx' });
  } catch (error) {
    if (oldStats === undefined && (error as { code?: unknown }).code !== 'EEXIST') await rm(file, { force: true });
    throw error;
  }
}

/** Throws UsageError if `writeWholeFile` could not put its temporary file beside this one. */
export async function requireReplaceable(file: string): Promise<void> {
  const folder = dirname(await realpath(file));
  await access(folder, constants.W_OK).catch(() => {
    throw new UsageError(`${file} cannot be changed: you may not write in ${folder}`, 'Allow that, or work in a copy.');
  });
}

async function replaceAtomically(file: string, content: string | Uint8Array, mode: number): Promise<void> {
  await requireReplaceable(file);
  const tempFile = join(dirname(file), `.${basename(file)}.${process.pid}.part`);
  try {
    await writeFile(tempFile, content, { flag: 'wx', mode });
    await rename(tempFile, file);
  } finally {
    await rm(tempFile, { force: true });
  }
}

/**
 * Throws UsageError if `writeWholeFile` would fail. Commands call it before their slow work. `flag` is the option that
 * names the file.
 */
export async function requireWritableOutput(flag: string, file: string, canOverwrite: boolean): Promise<void> {
  await requireWritable(flag, file);
  if (!canOverwrite && (await exists(file))) {
    throw new UsageError(`${file} is there already: --force overwrites it, ${flag} names another file`);
  }
}

async function requireWritable(flag: string, file: string): Promise<void> {
  const folder = dirname(file);
  const folderStats = await stat(folder).catch(() => undefined);
  if (folderStats?.isDirectory() !== true) {
    throw new UsageError(`${flag} ${file}: there is no folder ${folder}; make it, or name another file`);
  }
  const fileStats = await stat(file).catch(() => undefined);
  if (fileStats?.isDirectory() === true) throw new UsageError(`${flag} ${file} is a folder: name a file in it`);
  try {
    await access(fileStats === undefined ? folder : file, constants.W_OK);
  } catch {
    throw new UsageError(`${flag} ${file}: you may not write there; name another file`);
  }
}
