import { readAllRecordSets } from '../../aws/list-record-sets.ts';
import { ROUTE_53_REGION } from '../../aws/record-sets.ts';
import { dispatchByKind, type HandlersByKind } from '../../base/by-kind.ts';
import type { SwitchConfig } from '../../base/config/switches.ts';
import { mayMove } from '../../base/mode.ts';
import type { Side } from '../../base/side.ts';
import {
  addPlace,
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import type { SwitchObservation } from '../../drivers/protocol.ts';
import { evaluateNameRecord, formatLostApiWarning, type NameSwitch } from '../../drivers/route53-name.ts';
import { formatLeadsTo, leadsOnlyTo } from '../../drivers/switch-state.ts';
import { listSwitchesOfKind } from '../../drivers/switches.ts';
import { RecordSetsPage } from '../../traffic/read-records.ts';
import { NEEDS_HOME_CHECK } from '../../traffic/record/needs-home.ts';
import { checkSwitchFunctions, readFunctionSwitch, toSwitchOutcomes } from '../../traffic/switch-checks.ts';

interface SwitchChecker {
  observe(): Promise<SwitchObservation>;
  checkSetup(): Promise<readonly CheckOutcome[]>;
  /** Returns the instruction for setting the switch to `side` by hand. */
  formatFix(side: Side): string;
}

const createNameChecker = (config: NameSwitch, { app, read }: CheckContext, key: string): SwitchChecker => ({
  observe: async () => {
    const { hostedZoneId, record } = config;
    const ifMissing = {
      what: `there is no hosted zone ${hostedZoneId} in Route 53`,
      fix: `correct ${key}.hostedZoneId in muster.yaml`,
    };
    const sets = await readAllRecordSets(hostedZoneId, record, (input) =>
      read({
        action: 'route53:ListResourceRecordSets',
        region: ROUTE_53_REGION,
        input: { ...input },
        schema: RecordSetsPage,
        ifMissing,
      }),
    );
    return evaluateNameRecord(config, sets, app);
  },
  formatFix: (side) => `point ${config.record} to ${config[side]} in the hosted zone ${config.hostedZoneId}`,
  checkSetup: async () => [],
});

const CHECKERS: HandlersByKind<SwitchConfig, 'kind', SwitchChecker, [context: CheckContext, key: string]> = {
  'route53-name': createNameChecker,
  function: (config, context, key) => ({
    observe: () => readFunctionSwitch(context, config.function, config.name, `${key}.function`),
    formatFix: (side) => `set it to ${context.app[side]} in the system behind ${config.function.set}`,
    checkSetup: () => checkSwitchFunctions(context, config.function, `${key}.function`),
  }),
};

function evaluateSwitch(
  { app, appName, isIntendedInStandby }: CheckContext,
  config: SwitchConfig,
  observation: SwitchObservation,
  formatFix: SwitchChecker['formatFix'],
): readonly CheckOutcome[] {
  const subject = `the switch ${config.name}`;
  const outcomes = toSwitchOutcomes(subject, observation);
  const side = isIntendedInStandby === true ? 'standby' : 'home';
  if (leadsOnlyTo(observation, app[side]) || (observation.problems ?? []).length > 0) return outcomes;
  // Doctor only warns of a `switches` entry that points to the standby. It does not read the ledger, so the application
  // may belong there.
  const report = isIntendedInStandby === undefined && leadsOnlyTo(observation, app.standby) ? warn : fail;
  const what = `${subject} points to ${formatLeadsTo(observation)}, and ${appName} belongs in ${app[side]}`;
  const fix = `if \`/dr status ${appName}\` shows the application and its writer in ${app[side]}, ${formatFix(side)}`;
  return [...outcomes, addPlace({ side }, report(`leads-to ${config.name} ${observation.leadsTo.join()}`, what, fix))];
}

export const switchesCheck: ReadinessCheck = {
  id: 'switches',
  title: 'The switches that follow the writer',
  why: 'A move pauses at a switch that Muster cannot set, after the writer has moved. One that points elsewhere sends the application to the wrong region.',
  run: (context) =>
    checkEach([...(context.app.switches ?? []).entries()], ([index, config]) => {
      const { observe, checkSetup, formatFix } = dispatchByKind(CHECKERS, 'kind', config, context, `switches.${index}`);
      return checkEach([async () => evaluateSwitch(context, config, await observe(), formatFix), checkSetup], (check) =>
        check(),
      );
    }),
};

/** A move waits at a name's switch until Route 53's API is back, and by then the writer has moved. */
export const switchesNeedHomeCheck: ReadinessCheck = {
  ...NEEDS_HOME_CHECK,
  run: async ({ app, isAudit, isDiscovered }) => {
    if (app.home !== ROUTE_53_REGION) return [];
    const repair =
      'give each region a private zone in which that name points to its own database (Hosted zones in the Route 53 console)';
    const fix = isDiscovered
      ? repair
      : `${repair}, and remove the switch. Accelerated recovery is only for public zones. To accept the wait, name needs-home in readiness.leaveOut`;
    const report = mayMove(app) || isAudit ? fail : warn;

    return listSwitchesOfKind(app, 'route53-name').map((config) => {
      const id = formatFindingId({ kind: 'api-at-home', subject: config.name });
      return addPlace({ partKind: 'database' }, report(id, formatLostApiWarning(config, app.home), fix));
    });
  },
};
