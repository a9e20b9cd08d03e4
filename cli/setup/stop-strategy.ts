import { printText } from '../../client/layout.ts';
import { filterConfigByAccount } from '../../core/base/access.ts';
import { splitByEntrance } from '../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { mayMove } from '../../core/base/mode.ts';
import { formatRaiseCommand } from '../../core/base/printed-commands.ts';
import { runCheck } from '../../core/checks/run.ts';
import { listOwnStacks, STOP_STACK_ID } from '../../core/deploy-check/own-stacks.ts';
import { needsHomeCheck } from '../../core/traffic/record/needs-home.ts';
import { formatStopAdvice, maySetupChangeStrategy } from '../../core/traffic/record/stop-advice.ts';
import { listFailoverPairBlockers, type StopTraffic } from '../../core/traffic/stop/pair.ts';
import { listFlagBuckets } from '../../core/traffic/stop/rules.ts';
import { createDoctorReader } from '../doctor/checks.ts';
import type { SetupContext } from './context.ts';
import type { KeyEdit } from './edit-config.ts';
import { readLiveSets } from './records.ts';
import { readSettledStack } from './stack-state.ts';
import { lacksCheckId, OWN_CHECK_ADVICE } from './stacks.ts';

/** Returns the edits that give an application the strategy `stop` if `needs-home` would fail, or notes what is left. */
export async function planStop(
  context: SetupContext,
  name: string,
  app: ApplicationConfig,
): Promise<readonly KeyEdit[]> {
  const { account, config, left } = context;
  // Setup's last lines name what is left of the others.
  if (formatStopAdvice(name, app) === undefined || !maySetupChangeStrategy(app)) return [];
  const [read, now] = [createDoctorReader(), new Date().toISOString()];
  const outcomes = await runCheck(needsHomeCheck, { app, appName: name, fleet: config.applications, read, now });
  const open = outcomes.filter((one) => (one.verdict === 'pass' ? one.skippedIdPrefix !== undefined : !one.isSettled));
  if (open.length === 0) return [];

  const isKnown = open.every(({ verdict }) => verdict === 'warn' || verdict === 'fail');
  const obstacle = isKnown
    ? await findObstacle(context, app)
    : 'Wait until users are at home, and you can read the zone';
  if (obstacle !== undefined) {
    const todo = `it cannot change while ${app.home} is lost. ${obstacle}. Then run ${formatRaiseCommand(name)}`;
    left.set(`the record of ${name}`, todo);
    return [];
  }

  printText(
    `\n${name} needs the strategy stop, because its record cannot change while ${app.home} is lost. Setup asks separately before it replaces that record, and until then Muster cannot move users. If Terraform or CloudFormation manages the record, first remove it there without deleting it.`,
  );
  // A new bucket could take the place of a deployed one in the stack, whose update would then fail.
  const [bucket = `muster-flags-${account}-${app.standby}`] = listFlagBuckets(filterConfigByAccount(config, undefined));
  return Object.entries({
    strategy: 'stop',
    ...('routing' in app.traffic && { routing: undefined }),
    recordsInStack: false,
    healthCheckId: `pending-${name}`,
    flag: { bucket, key: `${name}/standby-is-active` },
  }).map(([key, value]) => ({ path: ['applications', name, 'traffic', key], value }));
}

/** With `stop` and no failover pair, Muster cannot move users at all. So find out first whether the pair can follow. */
async function findObstacle(context: SetupContext, app: ApplicationConfig): Promise<string | undefined> {
  const { config, flags, prompt } = context;
  // The stack Stop serves all applications or none, and would create the team's bucket and health checks again.
  const stop = listOwnStacks(config).find(({ id }) => id === STOP_STACK_ID);
  if (stop !== undefined && !lacksCheckId(config) && (await readSettledStack(context, stop)).isMissing)
    return `Muster did not create your other health checks, so ${OWN_CHECK_ADVICE}`;

  // The blockers read only the keys that both strategies have.
  for (const entrance of splitByEntrance(app.traffic as StopTraffic)) {
    const blockers = listFailoverPairBlockers(await readLiveSets(entrance), entrance);
    if (blockers.length > 0) return blockers.join('. ');
  }
  if (mayMove(app) && (prompt === undefined || flags.yes === true))
    return 'Its replacement needs a typed yes, so use a terminal, without --yes';
  return undefined;
}
