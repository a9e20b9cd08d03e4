import { FILE_LIMITS, formatTooLarge } from '../file-limits.ts';
import type { Result } from '../result.ts';
import type { ConfigProblem } from './problem.ts';

export const CONFIG_TOO_LARGE_PROBLEM: ConfigProblem = {
  key: '(the file)',
  value: '',
  line: undefined,
  fix: `the file ${formatTooLarge(FILE_LIMITS.config_bytes)}: check that it is the right one`,
};

/** Decodes a UTF-8 or UTF-16 file, as editors, Windows and PowerShell save it. Line endings become `\n`. */
export function decodeConfigFile(content: string | Uint8Array): Result<string, ConfigProblem> {
  if (content.length > FILE_LIMITS.config_bytes) return { ok: false, failure: CONFIG_TOO_LARGE_PROBLEM };
  if (typeof content === 'string')
    return normalizeAndCheckText(content, 'type it again: it was lost when the file was saved');
  const encoding = detectEncoding(content);
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(content);
    return normalizeAndCheckText(text, 'type it again: it was lost when the file was saved');
  } catch {
    return normalizeAndCheckText(new TextDecoder(encoding).decode(content), 'save the file as UTF-8');
  }
}

/** Removes the BOM and normalizes line endings. An undecodable character fails with the advice `badCharFix`. */
function normalizeAndCheckText(text: string, badCharFix: string): Result<string, ConfigProblem> {
  const normalized = text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
  const badCharIndex = normalized.search(/[\ufffd\0]/);
  if (badCharIndex < 0) return { ok: true, value: normalized };
  const linesUpToChar = normalized.slice(0, badCharIndex).split('\n');
  const excerpt = `${linesUpToChar.at(-1)}${normalized.slice(badCharIndex).split('\n')[0]}`
    .replaceAll('\0', '\ufffd')
    .trim()
    .slice(0, 60);
  const message = `'${excerpt}' has a character that cannot be read: ${badCharFix}`;
  return { ok: false, failure: { key: '(the file)', value: '', line: linesUpToChar.length, fix: message } };
}

/**
 * Returns the encoding by the byte order mark. Without one, it looks for the zero that UTF-16 has beside every ASCII
 * character (YAML 1.2.2, 5.2).
 */
export function detectEncoding([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf-16be';
  return 'utf-8';
}
