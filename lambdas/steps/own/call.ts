import * as v from 'valibot';
import type { OwnCall } from '../../../core/aws/changes.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { truncateText } from '../../../core/base/shorten.ts';
import { invokeUserFunction } from '../../aws/user-function.ts';
import { sleep } from '../../aws/web.ts';
import { getClientOptions } from '../../base/client-options.ts';
import { tryCall } from '../../base/errors.ts';
import { isRetryable } from '../../base/retryable.ts';
import { startStopwatch } from '../../base/stopwatch.ts';

/** A function may take 30 s. The rest is for its cold start and the network. */
const CALL_TIMEOUT_MS = 33_000;
/** Between an answer `again` and the next call. */
export const CALL_INTERVAL_S = 5;
const MAX_DETAIL_LENGTH = 300;

const OwnAnswerSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ status: v.picklist(['done', 'again', 'failed']), detail: v.nullish(v.string()) }),
);
const FunctionErrorSchema = v.pipe(v.string(), v.parseJson(), v.object({ errorMessage: v.string() }));

export interface OwnAnswer {
  readonly status: 'done' | 'again' | 'failed';
  /** For people. It names the function. */
  readonly description: string;
}

/** Calls a team's function once. A call that Lambda throttles or does not answer counts as `again`. */
export async function callOwnFunction(app: ApplicationConfig, name: string, call: OwnCall): Promise<OwnAnswer> {
  const options = getClientOptions(app, { timeout_ms: CALL_TIMEOUT_MS, attempts: 1, bestEffort: false });
  const result = await tryCall(invokeUserFunction(call.to, options, name, call));
  if (result.ok) return parseOwnAnswer(name, result.value);
  const { failure } = result;
  const isFinal = failure.kind === 'refused' && !isRetryable(failure);
  return { status: isFinal ? 'failed' : 'again', description: `${name} in ${call.to}: ${failure.text}` };
}

export function parseOwnAnswer(
  name: string,
  { body, error }: { readonly body: string; readonly error: string | undefined },
): OwnAnswer {
  if (error !== undefined) {
    const thrown = v.safeParse(FunctionErrorSchema, body);
    return {
      status: 'failed',
      description: `${name} threw: ${truncate(thrown.success ? thrown.output.errorMessage : body)}`,
    };
  }
  const answer = v.safeParse(OwnAnswerSchema, body);
  if (!answer.success) {
    const description = `${name} gave no valid answer. It must return {"status": "done"}, "again" or "failed", and returned: ${truncate(body)}`;
    return { status: 'failed', description };
  }
  const { status, detail } = answer.output;
  const text = truncate(detail ?? '');
  return { status, description: `${name} ${STATUS_TEXTS[status]}${text === '' ? '' : `: ${text}`}` };
}

const STATUS_TEXTS = { done: 'is done', again: 'is still working', failed: 'failed' } as const;

/** Returns one line without control characters, which a terminal would act on. */
const truncate = (text: string): string => truncateText(text.replace(/[\s\p{Cc}]+/gu, ' ').trim(), MAX_DETAIL_LENGTH);

/** No call begins later, so that the last one ends within the reconciler's minute. */
const UNDO_TIMEOUT_MS = 12_000;

/** Asks a team's function to undo a call. Throws unless it is done. The reconciler then asks again. */
export async function undoOwnCall(app: ApplicationConfig, name: string, call: OwnCall): Promise<void> {
  const stopwatch = startStopwatch();
  for (;;) {
    const { status, description } = await callOwnFunction(app, name, { ...call, do: 'undo' });
    if (status === 'done') return;
    if (status === 'failed' || stopwatch.waited_ms() + CALL_INTERVAL_S * 1000 > UNDO_TIMEOUT_MS)
      throw new Error(description);
    await sleep(CALL_INTERVAL_S * 1000);
  }
}
