import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { PlanFacts } from '../../core/plan/plan.ts';

/** Resolves to true if the watch has never seen the health endpoint pass at the application's public name. */
export type AllowListSource = (app: ApplicationConfig) => Promise<boolean>;

let source: AllowListSource | undefined;

/**
 * Sets where this Lambda function gets the history of the health endpoint. Only that history can distinguish an
 * allow-list that blocks just Muster from a firewall that blocks users too.
 */
export function setAllowListSource(next: AllowListSource): void {
  source = next;
}

/** Steps take the allow-list fact from the plan, so they skip only the checks that the approvers were warned about. */
export const setAllowListFromPlan = ({ hasAllowList }: PlanFacts): void =>
  setAllowListSource(async () => hasAllowList === true);

/** Returns whether the application's public name may block Muster's requests while it still serves users. */
export const mayHaveAllowList = async (app: ApplicationConfig): Promise<boolean> => (await source?.(app)) === true;
