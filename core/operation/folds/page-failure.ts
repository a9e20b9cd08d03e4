import type { StepId } from '../../base/step-rules.ts';
import type { LedgerEvent } from '../../events/events.ts';

declare module '../../events/events.ts' {
  interface EventData {
    /** SNS did not accept a page about a running operation. `step` is set if the page is needless once that step is done. */
    'page-failed': { readonly error: string; readonly step?: StepId };
    /** SNS accepted a page about the operation after one had failed. */
    'page-recovered': Readonly<Record<string, never>>;
  }
}

export interface PageFailure {
  readonly error: string;
  readonly at: string;
  readonly step?: StepId;
  /** Set if the page asked for an approval. */
  readonly round?: number;
}

/** Keeps the failure of the operation's newest page in `state`, until a later page is sent. */
export function foldPageFailure(event: LedgerEvent, state: { pageFailure?: PageFailure | undefined }): void {
  if (event.type === 'page-failed' || event.type === 'approval-page-failed')
    state.pageFailure = { ...event.data, at: event.at };
  else if (state.pageFailure && (event.type === 'page-recovered' || event.type === 'approval-paged'))
    state.pageFailure = undefined;
}
