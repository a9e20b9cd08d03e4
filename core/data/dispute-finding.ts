import { type CheckOutcome, fail } from '../checks/check.ts';

/** The id of the finding that either database may have the newest data. Views that do not read AWS look for this id. */
export const DISPUTE_FINDING_ID = 'disputed';

export const reportDispute = (
  application: string,
  { home, standby }: { readonly home: string; readonly standby: string },
  why: string,
): CheckOutcome =>
  fail(
    DISPUTE_FINDING_ID,
    `either ${home} or ${standby} may have the newest data: ${why}`,
    `delete nothing. /dr status ${application} shows both, and how to choose one`,
  );
