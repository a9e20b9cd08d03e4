/** The check verdicts that readiness stores, mapped to the names that doctor and drills use in their output. */
export const VERDICTS = {
  pass: { doctor: 'ok', drill: 'pass' },
  warn: { doctor: 'warn', drill: 'warn' },
  fail: { doctor: 'bad', drill: 'fail' },
  /** The check could not read its subject. This never counts as a pass. */
  unknown: { doctor: 'unknown', drill: 'not-measured' },
} as const;
export type ReadinessVerdict = keyof typeof VERDICTS;

/** Converts a status of doctor or of a drill to a verdict. A check that was skipped on purpose counts as a pass. */
export const findVerdict = (speaker: 'doctor' | 'drill', word: string): ReadinessVerdict =>
  (['fail', 'unknown', 'warn'] as const).find((verdict) => VERDICTS[verdict][speaker] === word) ?? 'pass';
