import { type Document, isMap, isNode, isScalar } from 'yaml';
import { CHECKS_BY_PART, type CheckName, ROUTING_CHECKS } from './parts.ts';
import type { Finding } from './result.ts';

/** A guessed configuration value. A failed check that depends on the guess is reported as unknown. */
export interface Doubt {
  /** Names the guess. Completes the sentence "That rests on ..." in the finding. */
  readonly cause: string;
  readonly checks: readonly CheckName[];
  /** A configuration key. A failure of any check depends on the guess if its text contains this key. */
  readonly key?: string;
  /** The id of the application part that the guess affects. Undefined means all parts. */
  readonly part?: string;
}

/** A line that `muster discover` has marked CHECK. */
interface Assumption extends Doubt {
  readonly text: string;
}

const CHECKS_BY_KEY: Readonly<Record<string, readonly CheckName[]>> = {
  'verify.healthUrl': ['health'],
  'traffic.bucket': ['flag-bucket'],
  'traffic.record': [...ROUTING_CHECKS, 'certificates'],
  'traffic.hostedZoneId': [...ROUTING_CHECKS, 'controllers'],
  'traffic.standby': [...CHECKS_BY_PART.traffic, 'health'],
  'services.standby': CHECKS_BY_PART.service,
  services: CHECKS_BY_PART.service,
  'traffic.home': CHECKS_BY_PART.traffic,
  data: CHECKS_BY_PART.store,
  caches: CHECKS_BY_PART.cache,
  workers: CHECKS_BY_PART.worker,
  switches: ['switches'],
};

/** Returns the lines of one application that are marked CHECK. `document` is `text`, parsed and unchanged. */
export function listAssumptions(text: string, document: Document, name: string): readonly Assumption[] {
  const application = document.getIn(['applications', name]);
  return (isMap(application) ? application.items : []).flatMap(({ key, value }) =>
    isScalar(key) && isNode(value)
      ? listSectionAssumptions(String(key.value), text.slice(key.range?.[0], value.range?.[2]))
      : [],
  );
}

function listSectionAssumptions(section: string, text: string): readonly Assumption[] {
  return [...text.matchAll(/^[ -]*(\w+):(.*?) # .*?CHECK: (.*)/gm)].map(({ 1: key, 2: value, 3: why, index }) => {
    const path = key === section ? section : `${section}.${key}`;
    const service = section === 'services' && [...text.slice(0, index).matchAll(/^[ -]*name: (\S+)/gm)].at(-1)?.[1];
    return {
      text: `${key}${service ? ` of ${service}` : ''}${value ? `:${value}` : ''} (${why})`,
      cause: `the assumed ${path}`,
      checks: CHECKS_BY_KEY[path] ?? [],
      ...(section === 'database' && key && /[A-Z]/.test(key) && { key }),
      ...(service && { part: `service ${service}` }),
    };
  });
}

/** Downgrades a failed finding to `unknown` if it depends on a guessed value. */
export function applyDoubts(finding: Finding, doubts: readonly Doubt[]): Finding {
  const doubt = doubts.find(
    ({ checks, key, part }) =>
      (checks.some((check) => check === finding.check) && (!part || !finding.part || part === finding.part)) ||
      (key !== undefined && finding.what.includes(key)),
  );
  return finding.verdict === 'fail' && doubt !== undefined
    ? { ...finding, verdict: 'unknown', what: `${finding.what.replace(/\.$/, '')}. That rests on ${doubt.cause}` }
    : finding;
}
