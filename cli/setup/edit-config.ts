import { isDeepStrictEqual } from 'node:util';
import { isAlias, isMap, isNode, isScalar, parseDocument } from 'yaml';
import { detectEncoding } from '../../core/base/config/decode.ts';
import { getValueAt, isMapping } from '../../core/base/config/key-paths.ts';
import { findEntryAt } from '../../core/base/config/yaml-file.ts';
import { parseConfig } from '../../core/config/parse.ts';
import { type ConfiguredSlackId, formatSlackIdKey, isPlaceholderSlackId } from '../placeholders.ts';
import { RUN_AGAIN_HINT, SetupError } from './context.ts';

const PROTECTED_KEY_PATH = ['deployment', 'protected'];

/**
 * Returns muster.yaml with the ids in place of their placeholders, and with `deployment.protected: true`. Every other byte
 * stays. Throws SetupError if the result would be invalid, or would mean anything else.
 */
export function fillInIdsAndProtect(bytes: Uint8Array, ids: readonly ConfiguredSlackId[]): Uint8Array {
  const encoding = detectEncoding(bytes);
  const [, byteOrderMark = '', originalText = ''] =
    /^(\ufeff?)(.*)$/s.exec(new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes)) ?? [];
  const text = byteOrderMark + enableProtection(ids.reduce(replacePlaceholderId, originalText));
  const editedBytes = Buffer.from(text, encoding === 'utf-8' ? 'utf8' : 'utf16le');
  if (encoding === 'utf-16be') editedBytes.swap16();
  const [oldResult, newResult] = [parseConfig(bytes), parseConfig(editedBytes)];
  if (oldResult.ok && newResult.ok) {
    for (const { keyPath, id } of [...ids, { keyPath: PROTECTED_KEY_PATH, id: true }]) {
      const parent = getValueAt(oldResult.value.config, keyPath.slice(0, -1));
      if (isMapping(parent) || Array.isArray(parent)) Object.assign(parent, { [String(keyPath.at(-1))]: id });
    }
    if (isDeepStrictEqual(oldResult.value.config, newResult.value.config)) return editedBytes;
  }
  const [problem] = newResult.ok ? [] : newResult.failure;
  const reason = problem === undefined ? 'other keys would change too' : `${problem.key}: ${problem.fix}`;
  const editsText = [
    ...ids.map((configId) => `${formatSlackIdKey(configId)}: ${configId.id}`),
    'deployment.protected: true',
  ].join(', ');
  throw new SetupError(`the file stays as it is (${reason}): check and write ${editsText} yourself, ${RUN_AGAIN_HINT}`);
}

/** The parser takes no lone carriage return for the end of a line. A line feed in its place moves no offset. */
const parseYamlDocument = (text: string) => parseDocument(text.replace(/\r(?!\n)/g, '\n'), { merge: true });

const splice = (text: string, from: number, to: number, replacement: string): string =>
  text.slice(0, from) + replacement + text.slice(to);

function replacePlaceholderId(text: string, { keyPath, id }: ConfiguredSlackId): string {
  const document = parseYamlDocument(text);
  const entry = findEntryAt(document, keyPath)?.value;
  const node = isAlias(entry) ? entry.resolve(document) : entry;
  if (!isScalar(node) || !node.range || !isPlaceholderSlackId(String(node.value))) return text;
  const [from, to] = node.range;
  return splice(text, from, to, text.slice(from, to).replace(String(node.value), id));
}

function enableProtection(text: string): string {
  const document = parseYamlDocument(text);
  if (getValueAt(document.toJS({ maxAliasCount: -1 }), PROTECTED_KEY_PATH) === true) return text;
  const protectedNode = findEntryAt(document, PROTECTED_KEY_PATH)?.value;
  if (isNode(protectedNode) && protectedNode.range)
    return splice(text, protectedNode.range[0], protectedNode.range[1], 'true');
  const deployment = findEntryAt(document, ['deployment'])?.value;
  const parentMap = deployment ?? document.contents;
  if (!isMap(parentMap) || !parentMap.range) return text;
  // A file that is JSON stays JSON.
  const formatKey = (name: string): string => (/^\s*\{\s*"/.test(text) ? `"${name}"` : name);
  const entryText = deployment
    ? `${formatKey('protected')}: true`
    : `${formatKey('deployment')}: { ${formatKey('protected')}: true }`;
  const firstKey = parentMap.items[0]?.key;
  if (!isNode(firstKey) || !firstKey.range)
    return splice(text, parentMap.range[0] + 1, parentMap.range[0] + 1, entryText);
  const [keyOffset] = firstKey.range;
  const [lineEnd = '\n'] = /\r\n?|\n/.exec(text) ?? [];
  const indent = /[^\r\n]*$/.exec(text.slice(Math.max(0, keyOffset - 200), keyOffset))?.[0] ?? '';
  return splice(
    text,
    keyOffset,
    keyOffset,
    `${entryText}${parentMap.flow ? ',' : ''}${indent.trim() === '' ? lineEnd + indent : ' '}`,
  );
}
