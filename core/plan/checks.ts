/** How many of a batch of parallel requests to the health endpoint passed. This is a sample, not a share of users. */
export interface Checks {
  readonly ok: number;
  readonly of: number;
}

/** The number of probes in a batch. It is enough to distinguish a partial failure from no failure and a total failure. */
export const COUNTED_CHECKS = 10;

/** Returns whether at least 90 % of the probes passed. One failure in ten is treated as noise. */
export const doChecksPass = ({ ok, of }: Checks): boolean => ok * 10 >= of * 9;

export const doHalfOfChecksPass = ({ ok, of }: Checks): boolean => ok * 2 >= of;

/** Returns whether some probes passed and some failed. */
export const areChecksMixed = ({ ok, of }: Checks): boolean => ok > 0 && ok < of;

export const sumChecks = (samples: readonly Checks[]): Checks =>
  samples.reduce((sum, { ok, of }) => ({ ok: sum.ok + ok, of: sum.of + of }), { ok: 0, of: 0 });

/** The z-score for 99 % one-sided confidence. Two regions with the same failure rate exceed it in 1 of 100 samples. */
const MIN_STANDARD_ERRORS = 2.33;

/** Returns whether `a` passes more often than `b`, and not by chance: the z-test for two proportions. */
export function doChecksPassMore(a: Checks, b: Checks): boolean {
  if (b.ok === 0) return a.ok > 0;
  const share = (a.ok + b.ok) / (a.of + b.of);
  return a.ok / a.of - b.ok / b.of > MIN_STANDARD_ERRORS * Math.sqrt(share * (1 - share) * (1 / a.of + 1 / b.of));
}

export const formatChecks = ({ ok, of }: Checks): string => `${ok} of ${of} checks pass`;

/** Returns an answer's probe counts. An answer without `checks` counts as a single probe. */
export const getChecks = ({ result, checks }: { readonly result: string; readonly checks?: Checks }): Checks =>
  checks ?? { ok: Number(result === 'ok'), of: 1 };

/**
 * The shortest timeout that counts as a failure while other probes pass. A small region may serve ten probes
 * sequentially.
 */
export const CONCLUSIVE_WAIT_MS = 3_000;

/**
 * Merges a batch of probe results into one result with counts. It is `ok` if `isEnough` accepts the counts. Otherwise
 * it is a failure, and `silent` only if every probe timed out.
 */
export function mergeAnswers<Answer extends { readonly result: string; readonly detail: string }>(
  [first, ...others]: readonly [Answer, ...Answer[]],
  isEnough: (checks: Checks) => boolean,
  timeout_ms: number,
): Answer & { readonly checks?: Checks } {
  if (others.length === 0) return first;
  const answers = [first, ...others];
  const passed = answers.filter(({ result }) => result === 'ok');
  const isSilenceFailure = passed.length === 0 || timeout_ms >= CONCLUSIVE_WAIT_MS;
  const failed = answers.filter(({ result }) => result !== 'ok' && (result !== 'silent' || isSilenceFailure));
  const checks = { ok: passed.length, of: passed.length + failed.length };
  const [success] = passed;
  const failure = failed.find(({ result }) => result !== 'silent') ?? failed[0];
  if (success === undefined || failure === undefined) return { ...(failure ?? success ?? first), checks };
  const detail = `${formatChecks(checks)}, others get ${failure.detail}`;
  return { ...(isEnough(checks) ? success : { ...failure, result: 'failing' }), detail, checks };
}
