/**
 * Returns JSON with sorted keys and no white space, so that equal data gives equal text. Leaves out `undefined`
 * members, as JSON does.
 */
export function toCanonicalJson(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map((item) => toCanonicalJson(item ?? null)).join(',')}]`;
  if (value !== null && typeof value === 'object') {
    const members = value as Readonly<Record<string, unknown>>;
    let text = '';
    for (const key of Object.keys(members).sort()) {
      const member = members[key];
      if (member !== undefined) text += `${text === '' ? '' : ','}${quoteKey(key)}:${toCanonicalJson(member)}`;
    }
    return `{${text}}`;
  }
  return JSON.stringify(value) ?? 'null';
}

/** Caches quoted keys, because every ledger read serializes all events again and they share few keys. */
const quotedKeyCache = new Map<string, string>();

function quoteKey(name: string): string {
  const text = quotedKeyCache.get(name) ?? JSON.stringify(name);
  quotedKeyCache.set(name, text);
  return text;
}

/**
 * Returns the SHA-256 of UTF-8 text, in lower-case hex. Callers inject this function, because `core/` does not import
 * Node's modules.
 */
export type Digest = (text: string) => string;
