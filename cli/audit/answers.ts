import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';

/** An answer that the audit gives up. The SDK does not ask again. `isEndless`: it would have taken all time or memory. */
export class UnusableAnswer extends Error {
  readonly isEndless: boolean;
  constructor(message: string, isEndless: boolean) {
    super(message);
    this.isEndless = isEndless;
  }
}

const MAX_BODY_MB = 16;

/** Returns a copy of a body that has ended. The SDK limits only the wait for the headers. */
export async function readWholeBody(body: AsyncIterable<Uint8Array>): Promise<Readable> {
  const chunks: Uint8Array[] = [];
  let size_bytes = 0;
  for await (const chunk of body) {
    size_bytes += chunk.length;
    if (size_bytes > MAX_BODY_MB * 2 ** 20) throw new UnusableAnswer(`its answer has over ${MAX_BODY_MB} MB`, true);
    chunks.push(chunk);
  }
  const whole = Buffer.concat(chunks);
  // The SDK would take a proxy's page with the status 404 for a missing resource.
  if (/^\s*<(!doctype )?html/i.test(whole.toString('utf8', 0, 100)))
    throw new UnusableAnswer('a web page answered, perhaps that of a proxy', false);
  return Readable.from([whole], { objectMode: false });
}

type Fields = Readonly<Record<string, unknown>>;

/** These say "there is none", or "it is there", with an empty answer. */
export const ACTIONS_WITH_EMPTY_ANSWER: readonly string[] = [
  'codebuild:ListBuildsForProject',
  'cognito-idp:ListUserPoolReplicas',
  'lambda:GetFunctionConcurrency',
  's3:GetBucketVersioning',
  's3:ListJobs',
  'sqs:GetQueueAttributes',
  'wafv2:GetWebACLForResource',
];

/** Throws for an answer without any field. It would look like an empty list, which proves that a standby is missing. */
export function requireContent(action: string, { $metadata: _, ...fields }: Fields): void {
  if (!ACTIONS_WITH_EMPTY_ANSWER.includes(action) && Object.values(fields).every((value) => value == null))
    throw new UnusableAnswer('its answer is empty', false);
}

const CURSOR_KEY_PATTERN =
  /^(nextToken|(Next)?Marker|ContinuationToken|(Start|Next)Record\w+|(ExclusiveStart|LastEvaluated)TableName)$/i;
/** A filtered list may have some empty pages in a row. */
const MAX_EQUAL_PAGES = 15;

function splitCursor({ $metadata: _, ...fields }: Fields): { readonly cursor: string; readonly content: string } {
  const entries = Object.entries(fields);
  const cursorValues = entries.flatMap(([key, value]) => (CURSOR_KEY_PATTERN.test(key) && value ? [value] : []));
  return {
    cursor: [...new Set(cursorValues)].toSorted().join(' '),
    content: JSON.stringify(entries.filter(([key]) => !CURSOR_KEY_PATTERN.test(key))),
  };
}

/** Notices a list whose pages make no progress. One that always has new items ends at its reader's limit of pages. */
export class PageTracker {
  readonly #lastPages = new Map<string, { readonly hash: string; readonly count: number }>();

  requireProgress(call: string, input: Fields, output: Fields): void {
    const asked = splitCursor(input);
    if (asked.cursor === '') return;
    // Beside `IsTruncated`, `Marker` only repeats the request's.
    const answered = splitCursor('IsTruncated' in output ? { ...output, Marker: undefined } : output);
    const list = `${call} ${asked.content}`;
    const hash = createHash('sha256').update(answered.content).digest('hex');
    const last = this.#lastPages.get(`${list} ${asked.cursor}`);
    const count = last?.hash === hash ? last.count + 1 : 1;
    if (answered.cursor === asked.cursor || count > MAX_EQUAL_PAGES)
      throw new UnusableAnswer('its pages do not end', true);
    this.#lastPages.set(`${list} ${answered.cursor}`, { hash, count });
  }
}
