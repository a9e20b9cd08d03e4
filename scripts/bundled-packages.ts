import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT } from './unless-unchanged.ts';

export interface BundledPackage {
  /** Such as `yaml@2.9.1`. */
  readonly id: string;
  readonly name: string;
  readonly version: string;
  readonly licence: string;
  readonly text: string;
}

/** Matches up to the innermost package, because a nested one may have another version. */
const PACKAGE_FOLDER_PATTERN = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const LICENCE_FILE_PATTERN = /^(licen[sc]e|copying)\b/i;
const NOTICE_FILE_PATTERN = /^(copyright|third.?party.?)?notices?\b/i;
const README_LICENCE_PATTERN = /^#+ licen[sc]e\s*$([\s\S]*?copyright[\s\S]*)/im;

/** Returns each package that the bundled files belong to, once for each version. Throws if a licence is unknown. */
export function listBundledPackages(bundledFiles: readonly string[]): readonly BundledPackage[] {
  const folders = new Set(bundledFiles.flatMap((file) => PACKAGE_FOLDER_PATTERN.exec(file)?.[0] ?? []));
  const copies = [...folders].map((folder) => readPackage(resolve(ROOT, folder)));
  return [...new Map(copies.map((one) => [one.id, one])).values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function readPackage(folder: string): BundledPackage {
  const readFiles = (pattern: RegExp): string[] =>
    readdirSync(folder, { withFileTypes: true })
      .flatMap((entry) => (entry.isFile() && pattern.test(entry.name) ? entry.name : []))
      .sort()
      .map((name) => readText(join(folder, name)));
  const { name, version, license }: Record<string, unknown> = JSON.parse(readText(join(folder, 'package.json')));
  const id = `${name}@${version}`;
  const licenceText =
    readFiles(LICENCE_FILE_PATTERN).join('\n\n') ||
    // Apache's text names no copyright holder, so Muster's own copy fits any package.
    (license === 'Apache-2.0'
      ? readText(join(ROOT, 'LICENSE'))
      : README_LICENCE_PATTERN.exec(readFiles(/^readme\b/i).join('\n'))?.[1]?.trim());
  if (typeof license !== 'string' || !licenceText)
    throw new Error(
      `${id} is bundled, but its licence was not found. Replace it, or adapt scripts/bundled-packages.ts`,
    );
  return {
    id,
    name: String(name),
    version: String(version),
    licence: license,
    text: [licenceText, ...readFiles(NOTICE_FILE_PATTERN)].join('\n\n'),
  };
}

const readText = (file: string): string => readFileSync(file, 'utf8').replaceAll('\r\n', '\n').trim();
