import { countFindingsByVerdict } from '../../../core/engine/readiness.ts';
import {
  type ApplicationReadiness,
  formatReadiness,
  formatReadinessVerdict,
  listBlindSpots,
} from '../../../core/features/readiness/readiness-message.ts';
import {
  getLatestReadiness,
  READINESS_HISTORY_LENGTH,
  readLastReadinessRunTime,
  readReadinessHistory,
} from '../../engine/readiness-history.ts';
import type { Query } from '../../slack/commands/query.ts';

/**
 * Returns what the last hourly check found. It needs only the ledger, so it answers even while regions and their APIs
 * do not.
 */
export const queryReadiness: Query<'readiness'> = async function* ({ config, ledger }, { application }) {
  const names = application === undefined ? Object.keys(config.applications) : [application];
  const now = new Date().toISOString();
  const [checkedAt, ...readinessLists] = await Promise.all([
    readLastReadinessRunTime(ledger),
    ...names.map(async (name): Promise<readonly ApplicationReadiness[]> => {
      const app = config.applications[name];
      if (app === undefined) return [];
      const history = await readReadinessHistory(ledger, name, names.length === 1 ? READINESS_HISTORY_LENGTH : 1);
      return [{ name, app, state: getLatestReadiness(history), history }];
    }),
  ]);
  const applications = readinessLists.flat();
  yield {
    data: {
      looked_at: checkedAt ?? null,
      age_s: checkedAt === undefined ? null : Math.round((Date.parse(now) - Date.parse(checkedAt)) / 1000),
      applications: applications.map(({ name, app, state }) => ({
        application: name,
        answer: formatReadinessVerdict(state),
        counts: countFindingsByVerdict(state),
        findings: state.findings,
        passed: state.passed,
        not_checked: listBlindSpots({ app, state }),
        left_out: app.readiness?.leaveOut ?? [],
      })),
    },
    text: formatReadiness(applications, checkedAt, now),
  };
};
