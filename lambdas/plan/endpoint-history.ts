import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Side } from '../../core/base/side.ts';
import type { SuccessHistory } from '../../core/plan/health/health-answer.ts';
import { mayRedirectAt } from '../../core/plan/health/redirects.ts';
import type { PlanFacts } from '../../core/plan/plan.ts';

export type EndpointHistorySource = (app: ApplicationConfig) => Promise<{
  /** True if the watch has never seen the health endpoint pass at the application's public name. */
  readonly hasNeverPassed: boolean;
  readonly successes?: SuccessHistory | undefined;
}>;

let source: EndpointHistorySource | undefined;

/**
 * Sets where this Lambda function gets the history of the health endpoint. Only that history can distinguish an
 * allow-list that blocks just Muster from a firewall that blocks users too, or a usual redirect from a new one.
 */
export function setEndpointHistorySource(next: EndpointHistorySource): void {
  source = next;
}

/** Steps take the history from the plan, so they skip only the checks that the approvers were warned about. */
export const setEndpointHistoryFromPlan = ({ hasAllowList, earlier }: PlanFacts): void =>
  setEndpointHistorySource(async () => ({ hasNeverPassed: hasAllowList === true, successes: earlier?.successes }));

/** Returns whether the application's public name may block Muster's requests while it still serves users. */
export const mayHaveAllowList = async (app: ApplicationConfig): Promise<boolean> =>
  (await source?.(app))?.hasNeverPassed === true;

export const isRedirectUsual = async (app: ApplicationConfig, side: Side | undefined): Promise<boolean> =>
  mayRedirectAt((await source?.(app))?.successes, app, side);
