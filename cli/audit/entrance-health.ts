import { listFurtherEntrances, splitAppByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { probeHealthEndpoint } from './health.ts';
import { type Problem, toEntrancePartId } from './parts.ts';
import type { Subject } from './subjects.ts';

export interface StandbyAccess {
  /** The values of `--standby-url`, by name. */
  readonly standbyUrls: ReadonlyMap<string, string>;
  readonly hasOtherEndpoint: boolean;
}

/** Returns the names that `--standby-url` takes for a subject: its own, its merged drafts', and its entrances' records. */
export const listStandbyUrlNames = ({ name, merged = [], parts }: Subject): readonly string[] => [
  name,
  ...merged.map((each) => each.name),
  ...parts.flatMap((part) => (part.id === toEntrancePartId(part.name) ? part.name : [])),
];

/** Asks the standby's health endpoint of each further entrance, and of each other merged draft with a `--standby-url`. */
export async function askFurtherEndpoints(
  { merged = [] }: Subject,
  app: ApplicationConfig,
  { standbyUrls, hasOtherEndpoint }: StandbyAccess,
): Promise<{ readonly problems: readonly Problem[]; readonly notChecked: readonly string[] }> {
  const entrances = listFurtherEntrances(app.traffic).map(({ record, healthUrl }, index) => {
    const name = merged.find((each) => each.record === record)?.name ?? record;
    const url = standbyUrls.get(name) ?? standbyUrls.get(record);
    const config = splitAppByEntrance(app)[index + 1] ?? app;
    return { name, label: record, part: toEntrancePartId(record), url, config, canAsk: Boolean(url ?? healthUrl) };
  });
  const others = merged
    .filter(({ name }) => entrances.every((entrance) => entrance.name !== name))
    .map(({ name, record: label = name }) => {
      return { name, label, part: null, url: standbyUrls.get(name), config: app, canAsk: standbyUrls.has(name) };
    });
  const endpoints = [...entrances, ...others];
  const problems = await Promise.all(
    endpoints
      .filter(({ canAsk }) => canAsk)
      .map(async ({ name, label, part, url, config }) => {
        const subject = `the health endpoint of ${label}`;
        const { answer, gaps } = await probeHealthEndpoint(name, config, { url, hasOtherEndpoint }, subject);
        const found = answer?.result === 'failing' ? [reportFailing(subject, answer.detail, app)] : gaps;
        return found.map((problem) => ({ ...problem, part }));
      }),
  );
  const notChecked = endpoints.flatMap(({ canAsk, label }) => (canAsk ? [] : `the health of ${label}`));
  return { problems: problems.flat(), notChecked };
}

function reportFailing(subject: string, detail: string, { standby, verify }: ApplicationConfig): Problem {
  const mayNeedWriter = verify.needsWriter !== false;
  return {
    check: 'health',
    verdict: mayNeedWriter ? 'unknown' : 'fail',
    what: `${subject} in ${standby} answers ${detail}${mayNeedWriter ? ', perhaps only because its database is read-only' : ''}`,
    fix: `read the application’s log in ${standby}`,
    side: 'standby',
  };
}
