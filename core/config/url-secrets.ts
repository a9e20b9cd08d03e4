import { isMapping, type KeyPath } from '../base/config/key-paths.ts';
import type { ConfigProblem } from '../base/config/problem.ts';
import type { YamlFile } from '../base/config/yaml-file.ts';
import { HEADERS_FIX, NOT_SHOWN_TEXT } from './secret-headers.ts';

const AT_HOST = String.raw`@([\w.-]+\.[a-z]{2}|\d+(\.\d+){3}|\[)`;
/** A login may have a character that should have been escaped, so that a parser takes its start for the host. */
const LOGIN_PATTERNS = [
  /https?:\/\/[^\s/?#]*@/i,
  // What follows the colon is no port.
  /:\/\/[^\s/?#:[]*:(?!\d+\b).*@/,
  // A name without a dot is a user or a token, as in `ana:12/secret@`.
  new RegExp(String.raw`https?://[^\s/?#:[.]*(:.*@|[/?#]\S*${AT_HOST})`, 'i'),
  // Digits may begin a password if a host follows, or an @ in what looks like a query: `ana.lee:12?a=b@host`.
  new RegExp(String.raw`://[^\s/?#:[]*:\d(.*${AT_HOST}|[^\s?#]*[?#]\S*@)`, 'i'),
];
const SECRET_NAME_PATTERN =
  /((?<!page|next)token|secret|passw(or)?d|passphrase|pwd|^pass|signature|credentials?|authorization|jwt|(api|app|access|auth|private|secret|subscription)key)$/;
/** These names often have harmless values, as in `?key=home`. */
const VAGUE_NAME_PATTERN = /^(key|code|sig|hmac|auth|session(id)?)$|bypass$|(?<!page|next)token|secret|passw/;

function isSecretParameter(name: string, value: string): boolean {
  const letters = name.toLowerCase().replace(/%\w\w|[^a-z]/g, '');
  if (SECRET_NAME_PATTERN.test(letters)) return !/^(true|false|none|[01])$/i.test(value);

  const isWords = /^[a-z]+([-_./]([a-z]+|\d{1,4}))+$/.test(value);
  return VAGUE_NAME_PATTERN.test(letters) && value.length >= 12 && !isWords;
}

function hasUrlSecret(text: string): boolean {
  const parameters = (text.match(/:\/\/\S*/g) ?? []).flatMap((url) => [
    ...url.matchAll(/[?&#;]([^?&#;=]+)=([^?&#;'",}]+)/g),
  ]);
  const hasLogin = LOGIN_PATTERNS.some((pattern) => pattern.test(text));
  return hasLogin || parameters.some(([, name = '', value = '']) => isSecretParameter(name, value));
}

function listSecretPaths(value: unknown, path: KeyPath): KeyPath[] {
  if (isMapping(value) || Array.isArray(value))
    return Object.entries(value).flatMap(([key, child]) =>
      hasUrlSecret(key) ? [path] : listSecretPaths(child, [...path, key]),
    );
  if (typeof value !== 'string') return [];

  // The error about a missing scheme would quote the value.
  const lacksScheme = /url$/i.test(String(path.at(-1))) && !value.includes('://');
  return hasUrlSecret(lacksScheme ? `https://${value}` : value) ? [path] : [];
}

function toProblem(key: string, line: number | undefined): ConfigProblem {
  const advice = /\.entrances\.|runbookUrl$/.test(key)
    ? 'Use an address that needs none: the secret headers of verify.headers are not sent to this one'
    : `To send it as a header, go to \`verify\`, ${HEADERS_FIX}`;
  const fix = `remove the password or token from this URL, because Muster shows and stores URLs. Rotate it if it was ever deployed. ${advice}. If an @ is no login, write it as %40`;
  return { key: key || 'a URL', value: NOT_SHOWN_TEXT, line, fix };
}

/**
 * Finds URLs with a password or a token, which the locked archive would keep for 400 days. This is no rule of the
 * schema, because stored plans may have such URLs. The lines are searched too, because YAML may split or reject a URL.
 */
export function findUrlSecrets(text: string, yaml: YamlFile | undefined): readonly ConfigProblem[] {
  const paths = listSecretPaths(yaml?.value, []);
  if (paths.length > 0) return paths.map((path) => toProblem(path.join('.'), yaml?.findLine(path)));

  const lines = text.split('\n').map((line) => line.replace(/(^|\s)#.*/, ''));
  return lines.flatMap((line, index) => (hasUrlSecret(line) ? toProblem('', index + 1) : []));
}
