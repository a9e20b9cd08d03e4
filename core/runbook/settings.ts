import {
  getHealthUrl,
  getHostToResolve,
  isLoadBalancerName,
  listRecordNames,
  normalizeHostName,
} from '../aws/alias.ts';
import { getMinHealthyCount } from '../aws/capacity.ts';
import { MAX_SECRET_BYTES, RESERVED_HEADERS } from '../aws/secret-headers.ts';
import { listFurtherEntrances, splitAppByEntrance } from '../base/config/entrances.ts';
import type { ApplicationConfig, Config, ServiceConfig, WorkerConfig } from '../base/config/schema.ts';
import { NAME_PREFIX } from '../base/names.ts';
import { formatShellAssignments, shellQuote } from '../base/shell.ts';
import type { Side } from '../base/side.ts';
import { getComputeRules } from '../compute/kinds.ts';
import { getDatabaseRunbook } from '../data/kinds.ts';
import { isWorkerService } from '../plan/capacity/capacity-calls.ts';
import { hasFront } from '../plan/health/closed.ts';
import { getTrafficRunbook } from '../traffic/kinds.ts';
import { formatStartFailureAdvice } from './advice.ts';

/** The inputs of a script that moves one application in one direction. */
export interface RunbookScriptContext {
  readonly config: Config;
  readonly appName: string;
  readonly app: ApplicationConfig;
  readonly from: Side;
  readonly to: Side;
}

/** Renders a script's settings: the shell variables and loop functions that carry the application's muster.yaml values. */
export function renderScriptSettings({ config, appName, app, from, to }: RunbookScriptContext): string {
  const { verify } = app;
  const lines = [
    formatShellAssignments({ APP: appName, FROM: app[from], TO: app[to], HOME_REGION: app.home, STANDBY: app.standby }),
    // The account whose credentials are needed, if muster.yaml names it, and Muster's own account.
    formatShellAssignments({
      APP_ACCOUNT: app.account?.id ?? config.account ?? '',
      MUSTER_ACCOUNT: config.account ?? '',
      MUSTER: NAME_PREFIX,
    }),
    ...getDatabaseRunbook(app).listShellAssignments(from, to),
    formatShellAssignments({
      SERVICE_COUNT: app.services.length,
      START_ADVICE: formatStartFailureAdvice(app.services),
    }),
    formatShellAssignments({
      RESOLVERS: verify.resolvers.join(' '),
      IN_A_ROW: verify.inARow,
      VERIFY_TIMEOUT_S: verify.within_minutes * 60,
    }),
    ...(app.listener === undefined
      ? []
      : [
          formatShellAssignments({
            LISTENER: app.listener.arn,
            LISTENER_TARGET_GROUP: app.listener.activeTargetGroupArn,
          }),
        ]),
  ];

  return [
    ...lines,
    ...renderEntrances({ app, from, to }),
    '',
    ...renderForEachFunctions({ config, appName, app, from, to }),
  ].join('\n');
}

type Direction = Pick<RunbookScriptContext, 'app' | 'from' | 'to'>;

/** Renders the main entrance's settings, and for each further entrance a function that replaces them with its own. */
function renderEntrances({ app, from, to }: Direction): readonly string[] {
  const further = listFurtherEntrances(app.traffic);
  const settings = splitAppByEntrance(app).flatMap((entranceApp, index) => {
    const lines = renderEntranceSettings({ app: entranceApp, from, to });
    const entrance = further[index - 1];
    if (entrance === undefined) return lines;
    const variables = {
      FURTHER_HOST: entrance.record.replace('*', '_'),
      HAS_HEALTH_URL: entrance.healthUrl === undefined ? 'no' : 'yes',
    };
    const body = [formatShellAssignments(variables), ...lines].map((line) => `  ${line}`);
    return [`use_entrance_${index}() {`, ...body, '}'];
  });
  const items = further.map(({ record }, index) => ({
    variables: { ENTRANCE: record, USE_ENTRANCE: `use_entrance_${index + 1}` },
  }));
  if (items.length === 0) return settings;
  // A main target that is no load balancer may lead to any of them.
  const mainTarget = normalizeHostName(app.traffic[to].target);
  const targets = further
    .map((entrance) => normalizeHostName(entrance[to].target))
    .filter((target) => target !== mainTarget && isLoadBalancerName(mainTarget));
  return [
    ...settings,
    formatShellAssignments({ FURTHER_TARGETS: targets.join(' ') }),
    renderForEachFunction('each_entrance', items),
  ];
}

function renderEntranceSettings({ app, from, to }: Direction): readonly string[] {
  const { traffic, verify } = app;
  return [
    formatShellAssignments({
      RECORD: traffic.record,
      ALL_NAMES: listRecordNames(traffic).join(', '),
      FROM_TARGET: traffic[from].target,
      TO_TARGET: traffic[to].target,
    }),
    formatShellAssignments(getTrafficRunbook(app, to).variables),
    formatShellAssignments({
      HOST: getHostToResolve(app),
      HEALTH_URL: verify.healthUrl,
      REGION_HEADER: verify.regionHeader ?? '',
      WRITE_URL: verify.writeUrl ?? '',
    }),
    formatShellAssignments({
      HAS_FRONT: hasFront(app) ? 'yes' : 'no',
      HEALTH_HOST: new URL(verify.healthUrl).hostname,
      WRITE_HOST: verify.writeUrl === undefined ? '' : new URL(verify.writeUrl).hostname,
      HEADERS_SECRET: verify.headers?.secret ?? '',
      ...(verify.headers && { MAX_SECRET_BYTES, RESERVED_HEADERS: RESERVED_HEADERS.join('|') }),
    }),
    renderForEachFunction(
      'each_host',
      listRecordNames(app.traffic).map((name) => ({
        variables: { NAME_HOST: getHostToResolve(app, name), NAME_HEALTH_URL: getHealthUrl(app, name) },
      })),
    ),
    ...Object.entries(getTrafficRunbook(app, to).bashLoops).map(([functionName, items]) =>
      renderForEachFunction(
        functionName,
        items.map((variables) => ({ variables })),
      ),
    ),
  ];
}

function renderForEachFunctions({ app, from, to }: RunbookScriptContext): readonly string[] {
  const sides = [
    ['from', 'FROM', from],
    ['to', 'TO', to],
  ] as const;
  return [
    ...sides.flatMap(([prefix, regionVariable, side]) => [
      renderForEachFunction(
        `each_${prefix}_service`,
        app.services.map((service) => toServiceItem(service, side, app.enough_percent)),
        regionVariable,
      ),
      renderForEachFunction(
        `each_${prefix}_worker`,
        app.workers.map((worker) => toWorkerItem(worker, side)),
        regionVariable,
      ),
    ]),
    renderForEachFunction(
      'each_home_listener',
      (app.fence?.listeners ?? []).map((arn) => ({ extraArguments: shellQuote(arn) })),
    ),
  ];
}

interface ForEachItem {
  readonly variables?: Readonly<Record<string, string | number>>;
  readonly extraArguments?: string;
}

/** Renders a bash function that runs its arguments as a command for each item, and fails if any run fails. */
function renderForEachFunction(name: string, items: readonly ForEachItem[], regionVariable?: string): string {
  if (items.length === 0) return `${name}() { :; }`;
  const calls = items.flatMap(({ variables, extraArguments }) => [
    ...(variables === undefined ? [] : [`  ${formatShellAssignments(variables)}`]),
    `  "$@"${extraArguments === undefined ? '' : ` ${extraArguments}`} || failed=1`,
  ]);
  const localsLine = regionVariable === undefined ? '  local failed=0' : `  local failed=0 REGION=$${regionVariable}`;
  return [`${name}() {`, localsLine, ...calls, '  return "$failed"', '}'].join('\n');
}

function toServiceItem(service: ServiceConfig, side: Side, enough_percent: number): ForEachItem {
  const { active, idle } = service;
  return {
    variables: {
      NAME: service.name,
      KIND: service.kind,
      ...getComputeRules(service).getScriptVariables(side),
      TARGET_GROUP: service[side].targetGroupArn ?? '',
      WORKER: isWorkerService(service) ? 'yes' : 'no',
      MIN: active.min,
      DESIRED: active.desired,
      MAX: active.max,
      MIN_HEALTHY: getMinHealthyCount(active.desired, enough_percent),
      IDLE_MIN: idle.min,
      IDLE_DESIRED: idle.desired,
      IDLE_MAX: idle.max,
    },
  };
}

function toWorkerItem(worker: WorkerConfig, side: Side): ForEachItem {
  const commonVariables = { NAME: worker.name, KIND: worker.kind };
  switch (worker.kind) {
    case 'eventbridge-rule':
      return { variables: { ...commonVariables, ID: worker[side].name, GROUP: worker[side].bus } };
    case 'schedule':
      return { variables: { ...commonVariables, ID: worker[side].name, GROUP: worker[side].group } };
    case 'event-source-mapping':
      return { variables: { ...commonVariables, ID: worker[side].uuid, GROUP: '' } };
  }
}
