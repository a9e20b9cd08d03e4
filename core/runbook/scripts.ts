import { listFurtherEntrances } from '../base/config/entrances.ts';
import type { ApplicationConfig, Config } from '../base/config/schema.ts';
import { usesApiGateway } from '../base/endpoint-gateway.ts';
import { mayMove } from '../base/mode.ts';
import { shellQuote } from '../base/shell.ts';
import { getOtherSide, type Side } from '../base/side.ts';
import { getComputeRules } from '../compute/kinds.ts';
import { restartsTasks } from '../config/task-restart.ts';
import { getDatabaseRunbook, hasDatabase } from '../data/kinds.ts';
import { getTrafficRunbook } from '../traffic/kinds.ts';
import { formatNeededPrograms } from './advice.ts';
import { CAPACITY_BASH } from './bash/capacity.ts';
import { ENTRANCES_BASH, NO_ENTRANCES_BASH } from './bash/entrances.ts';
import { FAILBACK_MAIN_BASH } from './bash/failback.ts';
import { FENCE_BASH } from './bash/fence.ts';
import { FORCE_HOME_MAIN_BASH } from './bash/force-home.ts';
import { HELPERS_BASH } from './bash/helpers.ts';
import { PROMOTE_MAIN_BASH } from './bash/promote.ts';
import { NO_SECRET_HEADERS_BASH, REQUESTS_BASH, SECRET_HEADERS_BASH } from './bash/requests.ts';
import { renderStopWritesBash } from './bash/stop-writes.ts';
import { listSwitchesBashParts } from './bash/switches.ts';
import { renderTargetHealthBash } from './bash/target-health.ts';
import { CACHES_BASH, SWITCH_LISTENER_BASH, VERIFY_TRAFFIC_BASH, WORKERS_BASH } from './bash/traffic.ts';
import { renderOwnStepsBash } from './own-steps.ts';
import { formatJobsNotice, formatPlannedLoss } from './planned-loss.ts';
import { renderScriptSettings } from './settings.ts';

export const PROMOTE_SCRIPT_NAME = 'promote-dr.sh';
export const FAILBACK_SCRIPT_NAME = 'failback.sh';
export const FORCE_HOME_SCRIPT_NAME = 'force-home.sh';

type UsageRows = readonly (readonly [argument: string, help: string])[];

const FENCE_USAGE_ROW = ['fence', 'stops what runs in the region that was left, when it wakes up'] as const;
const IDLE_USAGE_ROW = ['idle', 'later: gives the region that was left its idle capacity'] as const;

export function renderRunbookScripts(config: Config, appName: string, app: ApplicationConfig) {
  const { home, standby } = app;
  const databaseRunbook = getDatabaseRunbook(app);
  const toPlannedMoveHelp = (help: string): string =>
    databaseRunbook.manualFailbackSection === null ? help : 'stops and points to runbook.md: this move needs people';
  const promoteUsage: UsageRows = [
    ['', 'checks both regions, and proposes the method that loses the least data'],
    ['switchover', toPlannedMoveHelp('planned: home must answer')],
    ['failover', 'forced: what was not copied is lost'],
  ];

  const renderScript = (
    fileName: string,
    to: Side,
    purpose: string,
    usage: UsageRows,
    mainBashParts: readonly string[],
  ) => ({
    name: fileName,
    text: `${[
      renderHeader(app, fileName, purpose, usage),
      renderScriptSettings({ config, appName, app, from: getOtherSide(to), to }),
      ...(mayMove(app)
        ? []
        : [`# With mode: ${app.mode}, Muster takes over none of this work.\nMANUAL_ADVICE='follow runbook.md'`]),
      ...listSharedBashParts(config, app, to),
      renderOwnStepsBash(appName, app, to),
      ...mainBashParts,
    ].join('\n\n')}\n`,
  });

  return [
    renderScript(
      PROMOTE_SCRIPT_NAME,
      'standby',
      `Moves ${appName} from ${home} to ${standby}`,
      [...promoteUsage, ...databaseRunbook.extraMethods, FENCE_USAGE_ROW, IDLE_USAGE_ROW],
      [...databaseRunbook.promoteBash, renderTargetHealthBash(app, 'standby'), PROMOTE_MAIN_BASH],
    ),
    renderScript(
      FAILBACK_SCRIPT_NAME,
      'home',
      `Brings ${appName} from ${standby} home to ${home}`,
      [
        [
          '',
          toPlannedMoveHelp(
            `waits until home has everything, asks, and brings ${hasDatabase(app) ? 'writer and users' : 'users'} home`,
          ),
        ],
        IDLE_USAGE_ROW,
      ],
      [...databaseRunbook.failbackBash, renderTargetHealthBash(app, 'home'), FAILBACK_MAIN_BASH],
    ),
    renderScript(
      FORCE_HOME_SCRIPT_NAME,
      'home',
      `Brings ${appName} home to ${home} by force when ${standby} is lost`,
      [
        ['', 'checks that the standby is lost, shows the lag, and asks'],
        ['failover', 'also if the standby answers'],
        FENCE_USAGE_ROW,
      ],
      [...databaseRunbook.forceHomeBash, FORCE_HOME_MAIN_BASH],
    ),
  ];
}

function listSharedBashParts(config: Config, app: ApplicationConfig, to: Side): readonly string[] {
  const { script, gatewayScript = script, isPerEntrance } = getTrafficRunbook(app, to);
  const strategyScript = usesApiGateway(config) ? gatewayScript : script;
  const hasEntrances = listFurtherEntrances(app.traffic).length > 0;
  const { listener, caches = [] } = app;
  const finishMoveLines = [
    ...(restartsTasks(app) ? getDatabaseRunbook(app).reconnectBash : []),
    ...(listener === undefined ? [] : ['  [ "$TO" != "$STANDBY" ] || switch_listener']),
    ...caches.map(
      (cache) => `  promote_cache ${[cache.globalDatastore, cache.home, cache.standby].map(shellQuote).join(' ')}`,
    ),
  ];
  return [
    `PLANNED_LOSS=${shellQuote(formatPlannedLoss(app))}`,
    `JOBS_NOTICE=${shellQuote(formatJobsNotice(app) ?? '')}`,
    HELPERS_BASH,
    CAPACITY_BASH,
    ...new Set(app.services.map((service) => getComputeRules(service).script)),
    FENCE_BASH,
    WORKERS_BASH,
    app.verify.headers === undefined ? NO_SECRET_HEADERS_BASH : SECRET_HEADERS_BASH,
    REQUESTS_BASH,
    VERIFY_TRAFFIC_BASH,
    renderStopWritesBash(app),
    hasEntrances && isPerEntrance ? `use_strategy() {\n${strategyScript}\n}\nuse_strategy` : strategyScript,
    hasEntrances ? ENTRANCES_BASH : NO_ENTRANCES_BASH,
    ...listSwitchesBashParts(app, to).filter((part) => !script.includes(part)),
    ...(listener === undefined ? [] : [SWITCH_LISTENER_BASH]),
    ...(caches.length === 0 ? [] : [CACHES_BASH]),
    ['finish_move() {', ...(finishMoveLines.length === 0 ? ['  :'] : finishMoveLines), '}'].join('\n'),
  ];
}

/**
 * Returns a script's header and usage text. The only muster.yaml values in it are application and region names. These
 * contain only letters, digits and hyphens, so they are safe in a bash comment.
 */
function renderHeader(app: ApplicationConfig, fileName: string, purpose: string, usage: UsageRows): string {
  const usageLines = usage.map(([argument, help]) => `#   ${`bash ${fileName} ${argument}`.trim().padEnd(32)} ${help}`);
  const argumentPattern = usage.map(([argument]) => (argument === '' ? "''" : argument)).join(' | ');
  return `#!/usr/bin/env bash
# ${purpose}, without Muster: ${formatNeededPrograms(app)} are enough.
# Run it as often as you like: it does only what remains to be done. You confirm each step that cannot be undone.
# Written by 'npx --no-install muster runbook' from muster.yaml: change that, not this.
# It starts the counts of muster.yaml, and does not follow the load: raise them by hand if more was running.
#
${usageLines.join('\n')}
# shellcheck disable=SC2016,SC2034,SC2317
set -uo pipefail
# The script's path, quoted for the commands that it prints.
printf -v SCRIPT %q "$0"
ACTION=\${1:-}
case $ACTION in ${argumentPattern}) ;; *) sed -n '2,/^# shell/p' "$0"; exit 2 ;; esac`;
}
