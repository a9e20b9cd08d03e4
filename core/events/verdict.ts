import type { ReadinessVerdict } from '../base/verdicts.ts';

/** Why an application is not ready (`fail`), or not known to be (`unknown`). Both texts are plain, with no full stop. */
export interface StoredReason {
  readonly source:
    | 'assessment'
    | 'standby'
    | 'unseen'
    | 'readiness'
    | 'daily-test'
    | 'rights'
    | 'records'
    | 'signing'
    | 'drill-check'
    | 'doctor';
  readonly verdict: 'fail' | 'unknown';
  readonly what: string;
  /** How to fix the problem or, for `unknown`, how to find out. */
  readonly fix: string;
  /** Kept apart from `fix`, because it names one application's resources. Lists leave it out. */
  readonly lookup?: Lookup;
  /** A drill of the deployed muster.yaml can clear this reason, so views offer its button. */
  readonly needsDrill?: true;
  /** A promote showed this, and a drill of the deployed muster.yaml cannot clear it. */
  readonly outlastsDrill?: true;
  /** The failure concerns only some requests, so it must not speak against a rescue. */
  readonly isPartial?: true;
  /** A failure would go unnoticed, but nothing speaks against the standby (core/evidence/verdict/blind-spots.ts). */
  readonly isBlindSpot?: true;
}

/** A fix that has a command, a key of muster.yaml, a console page or a link. */
type PlacedFix = `${string}${'aws ' | 'muster ' | '/dr ' | 'muster.yaml' | ' console' | 'https://'}${string}`;

/** A failure must say where to go, in its fix or its lookup. One that an earlier release has stored may not. */
export type Reason = StoredReason &
  ({ readonly verdict: 'unknown' } | { readonly fix: PlacedFix } | { readonly lookup: Lookup });

/** The only reason of a verdict that would be `ready`, if a second check were not still to come. */
export const PENDING_RECHECK: Reason = {
  source: 'assessment',
  verdict: 'unknown',
  what: 'a second check follows in a few seconds',
  fix: 'wait for the second answer',
};

/** Where to find the cause of a failure. */
export interface Lookup {
  /** A plain sentence with no full stop. It introduces the command, if there is one. */
  readonly place: string;
  readonly command?: string;
}

/** Whether a promote would work now. The verdict is informational and never blocks a move. */
export interface Verdict {
  readonly answer: 'ready' | 'not-ready' | 'unknown';
  /** Failures first, and partial ones last among them. Empty if the application is ready. */
  readonly reasons: readonly StoredReason[];
  /** The parts that the answer does not cover. */
  readonly notChecked: readonly string[];
  /** It changes no answer, because no rescue is refused. Absent in an outage, and while a move runs. */
  readonly plannedRefusal?: PlannedRefusal | undefined;
}

/** Why Muster would refuse a move that can wait, by the last hourly checks. `what` is plain, with no full stop. */
export interface PlannedRefusal {
  readonly move: 'promote' | 'failback';
  readonly code: 'nothing-to-stop' | 'stream-repeats' | 'unsafe-move';
  readonly what: string;
}

/** The contribution of one source of evidence to a readiness verdict. Passes and warnings contribute nothing. */
export type VerdictPart =
  | (Omit<StoredReason, 'verdict'> & {
      readonly verdict: ReadinessVerdict;
      /** The name of the service at fault. */
      readonly service?: string;
      readonly isOfHealthPage?: boolean;
    })
  | { readonly notChecked: string };

export const refusesMove = ({ plannedRefusal }: Verdict, move: PlannedRefusal['move']): boolean =>
  plannedRefusal?.move === move;

/** Returns whether to offer a drill: the action that a view names is a drill, or one is due and nothing is known to fail. */
export const shouldOfferDrill = ({ reasons }: Verdict, isDue: boolean): boolean =>
  reasons[0]?.needsDrill === true || (isDue && reasons.every(({ source }) => source === 'unseen'));

/** Returns whether something fails, and every failure concerns only some requests. */
export const isPartlyReady = ({ answer, reasons }: Verdict): boolean =>
  answer === 'not-ready' && reasons[0]?.isPartial === true;

/** The reasons whose fix is a drill or a wait. No one should do that in an outage. */
export const isAboutProof = ({ source }: StoredReason): boolean => source === 'unseen' || source === 'drill-check';

/** Returns the reason with the advice that holds in an outage. */
export function postponeProof(reason: StoredReason): StoredReason {
  const { source, verdict, what, outlastsDrill } = reason;
  const fix = 'leave this until the outage is over';
  return isAboutProof(reason) ? { source, verdict, what, fix, ...(outlastsDrill && { outlastsDrill }) } : reason;
}

export const formatApplicationRepair = (region: string): string => `repair the application in ${region}`;

/** Combines parts into one verdict. `muster doctor` and drills use it to add their results to those of `evaluateReadiness`. */
export function joinVerdict(parts: readonly VerdictPart[]): Verdict {
  const isPartial = (part: VerdictPart): boolean => 'verdict' in part && part.isPartial === true;
  const sortedParts = parts.toSorted((a, b) => Number(isPartial(a)) - Number(isPartial(b)));
  const reasons = (['fail', 'unknown'] as const).flatMap((verdict) =>
    sortedParts.flatMap((part): StoredReason[] =>
      'verdict' in part && part.verdict === verdict
        ? [
            {
              source: part.source,
              verdict,
              what: part.what.replace(/\.$/, ''),
              fix: part.fix.replace(/\.$/, ''),
              ...(part.lookup && { lookup: part.lookup }),
              ...(part.needsDrill && { needsDrill: true }),
              ...(part.outlastsDrill && { outlastsDrill: true }),
              ...(part.isPartial && { isPartial: true }),
              ...(part.isBlindSpot && { isBlindSpot: true }),
            },
          ]
        : [],
    ),
  );
  const [worst] = reasons;
  return {
    answer: worst === undefined ? 'ready' : worst.verdict === 'fail' ? 'not-ready' : 'unknown',
    reasons: reasons.filter((reason, index) => reasons.findIndex(({ what }) => what === reason.what) === index),
    notChecked: [...new Set(parts.flatMap((part) => ('notChecked' in part ? part.notChecked : [])))],
  };
}
