import { ZONE_ROLE_GUIDE } from '../../base/config/zone-roles.ts';
import { mayMove } from '../../base/mode.ts';
import { fail, pass, type ReadinessCheck } from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { keepLastResult, OWN_RIGHTS_CHECK } from '../../checks/own-rights.ts';
import { checkEachEntrance } from '../../checks/run.ts';
import { askSwitchTrial } from '../switch-trial.ts';
import { listForeignEntrances } from './rules.ts';

const FIX = `ask the zone’s owner to deploy what \`npx --no-install muster zone-role\` prints (${ZONE_ROLE_GUIDE})`;

/** Runs every hour, because another team owns the roles, and IAM's simulation does not reach into its account. */
export const zoneWriteCheck: ReadinessCheck = {
  ...OWN_RIGHTS_CHECK,
  run: async (context) => {
    const { appName, readMusterAccount: read, means } = context;
    if (!mayMove(context.app) || read === undefined || means === undefined || means.askedBy === 'doctor') return [];

    const outcomes = await checkEachEntrance(context, async ({ app: { standby, traffic } }) => {
      if (listForeignEntrances(traffic).length === 0) return [];
      const { record } = traffic;
      const refusal = await askSwitchTrial(read, standby, { zone: { application: appName, record } });
      if (refusal === undefined)
        return [pass(`an invalid test change of ${record} was rejected as invalid, not denied. No real one was tried`)];
      const what = `Muster could not move ${record}, because its test ${refusal.action} was denied: ${refusal.text}`;
      return [fail(formatFindingId({ kind: 'zone-write', subject: record }), what, FIX)];
    });
    return outcomes.map((outcome) => keepLastResult(outcome, 'the right to change the other account’s zone'));
  },
};
