import { getHostToResolve, hasSharedAddresses, listRecordNames } from '../aws/alias.ts';
import { getMinHealthyCount, withMinimumAtDesired } from '../aws/capacity.ts';
import { listFurtherEntrances, splitAppByEntrance } from '../base/config/entrances.ts';
import type { ApplicationConfig, ServiceConfig, WorkerConfig } from '../base/config/schema.ts';
import { hasTrafficDriver, hasZone, isAtCloudflare, isRoutedByHand } from '../base/config/traffic-zone.ts';
import { shellQuote } from '../base/shell.ts';
import type { Side } from '../base/side.ts';
import type { StepId } from '../base/step-rules.ts';
import { formatCountNouns, getComputeRules } from '../compute/kinds.ts';
import { getDatabaseRules, getDatabaseRunbook, hasDatabase } from '../data/kinds.ts';
import { listGuardedTables, listSingleWriterTables } from '../data/stores.ts';
import { getSwitchRunbook } from '../drivers/switch-bash.ts';
import { isWorkerService, listServicesToFence } from '../plan/capacity/capacity-calls.ts';
import { staysRunningWhenLeft } from '../plan/capacity/without-services.ts';
import { hasFront } from '../plan/health/closed.ts';
import { canTargetWriteToOldDatabase } from '../plan/switches.ts';
import { listListenersToClose } from '../steps/fence/definition.ts';
import { getTrafficRunbook } from '../traffic/kinds.ts';
import { formatStartFailureAdvice, listAdvice } from './advice.ts';

/** A manual step in the runbook: the commands, the expected output, and what to do if the output differs. */
export interface ManualStep {
  /** The sort key that orders this step in a planned move. */
  readonly plannedOrder: number;
  readonly commands: readonly string[];
  readonly expectedResult: string;
  readonly troubleshooting: string;
}

export type MoveMode = 'forced' | 'planned';
type BuildManualStep = (app: ApplicationConfig, mode: MoveMode) => ManualStep;

/** How to do each step of a promote by hand. A step that is not listed needs no action. */
const MANUAL_STEPS: Partial<Record<StepId, BuildManualStep>> = {
  fence: (app, mode) => ({
    plannedOrder: 2,
    commands: [...listHomeFenceCommands(app, mode), ...listTargetStopCommands(app, mode)],
    expectedResult: `${listAdvice(listServicesToFence({ forced: mode === 'forced' }, app), ({ stopResult }) => stopResult).join('; ') || 'no more writes there'}.`,
    troubleshooting:
      mode === 'forced'
        ? `after 3 seconds without an answer go on, and do this again when ${app.home} wakes up.`
        : 'stop here: two regions would do the same work.',
  }),
  'promote-database': (app, mode) => ({
    plannedOrder: 3,
    ...getDatabaseRunbook(app).buildMoveInstructions(mode === 'forced'),
  }),
  'set-switches': (app, mode) => ({
    plannedOrder: 3.5,
    commands: [
      ...(app.switches ?? []).flatMap((config) => getSwitchRunbook(config, app, 'standby').commands),
      ...(mustStopTarget(app, mode)
        ? [
            `# Start the application in ${app.standby} only when the old answers have expired.`,
            ...(mode === 'planned' ? listStartCommands('scale-out', app, mode) : []),
          ]
        : []),
    ],
    expectedResult: `no error. Then wait until old answers have expired: for a name its TTL and a minute, and for a function until it answers only ${app.standby}.`,
    troubleshooting: `set it in the console. Until then, the application may go on using ${app.home}.`,
  }),
  'scale-out': (app, mode) => ({
    plannedOrder: 1,
    commands: listStartCommands('scale-out', app, mode),
    expectedResult: `running: ${listServicesStartedByStep('scale-out', app, mode)
      .map((service) => `${service.name} ${getMinHealthyCount(service.active.desired, app.enough_percent)} or more`)
      .join(', ')}.`,
    troubleshooting: [
      formatStartFailureAdvice(app.services),
      'Lower the minimum when users have arrived.',
      ...listAdvice(app.services, ({ scaleNote }) => scaleNote),
    ].join(' '),
  }),
  'stop-writes': buildStopWritesStep,
  'switch-workers': (app, mode) => ({
    plannedOrder: 5,
    commands: [
      ...app.workers.map((worker) => formatWorkerCommand(worker, 'home', app.home, false)),
      ...app.workers.map((worker) => formatWorkerCommand(worker, 'standby', app.standby, true)),
      ...listStartCommands('switch-workers', app, mode),
    ],
    expectedResult: 'no message, or the new state.',
    troubleshooting: 'go on, and switch it in the console once users are back.',
  }),
  'restart-tasks': (app) => ({
    plannedOrder: 6,
    commands: app.services.flatMap((service) => {
      const commands = getComputeRules(service).listRestartCommands('standby', app.standby);
      return commands.length > 0 ? commands : [`# Restart ${service.name} in ${app.standby} yourself.`];
    }),
    expectedResult: 'the name of the service.',
    troubleshooting: [
      'go on, and watch the errors of the application.',
      ...app.services.flatMap(
        (service) => getComputeRules(service).formatRestartFallback?.('standby', app.standby) ?? [],
      ),
    ].join(' '),
  }),
  'promote-caches': ({ caches = [], standby }) => ({
    plannedOrder: 8,
    commands: caches.map(
      (cache) =>
        `aws elasticache failover-global-replication-group --region ${standby} --global-replication-group-id ${shellQuote(cache.globalDatastore)} --primary-region ${standby} --primary-replication-group-id ${shellQuote(cache.standby)} --query GlobalReplicationGroup.Status`,
    ),
    expectedResult: '`modifying`; a minute later the cache takes writes.',
    troubleshooting: 'go on: users are served without what the application writes there.',
  }),
  'switch-listener': ({ listener, standby }) => ({
    plannedOrder: 7,
    commands: [
      '# This replaces all default actions. If the listener signs users in first, switch it in the console instead.',
      `aws elbv2 modify-listener --region ${standby} --listener-arn ${shellQuote(listener?.arn ?? '')} --default-actions ${shellQuote(`Type=forward,TargetGroupArn=${listener?.activeTargetGroupArn}`)}`,
    ],
    expectedResult: 'the listener with its new action.',
    troubleshooting: 'switch it in the console.',
  }),
  'switch-traffic': (app) => {
    const { commands, troubleshooting } = getTrafficRunbook(app, 'standby');
    const furtherNames = app.traffic.names.map((name) => `\`${getHostToResolve(app, name)}\``).join(', ');
    const driverResult =
      app.verify.regionHeader === undefined
        ? `100 and 0. Global Accelerator’s console shows the endpoint in ${app.standby} as healthy.`
        : `within a minute \`curl -sS -m 5 -D - -o /dev/null ${app.verify.healthUrl}\` shows \`${app.verify.regionHeader}: ${app.standby}\`.`;
    const when = hasZone(app.traffic)
      ? `within ${app.traffic.ttl_s + 60} seconds`
      : 'after the record’s TTL, unless a proxy hides the target,';
    const isByHand = isRoutedByHand(app.traffic) || isAtCloudflare(app.traffic);
    const expectedResult =
      hasTrafficDriver(app.traffic) && !isByHand
        ? driverResult
        : `${when} ${formatDnsResult(app)}${furtherNames && ` Check the same for ${furtherNames}.`}`;
    const proxyResults = isByHand && app.verify.regionHeader !== undefined ? [`Behind a proxy, ${driverResult}`] : [];
    const entranceResults = splitAppByEntrance(app)
      .slice(1)
      .flatMap((one) =>
        listRecordNames(one.traffic).map(
          (name) => `\`${getHostToResolve(one, name)}\` points to \`${one.traffic.standby.target}\`.`,
        ),
      );
    return {
      plannedOrder: 9,
      commands,
      expectedResult: [expectedResult, ...proxyResults, ...entranceResults].join(' '),
      troubleshooting,
    };
  },
  verify: buildVerifyStep,
};

export const getManualStep = (id: StepId, app: ApplicationConfig, mode: MoveMode): ManualStep | undefined =>
  MANUAL_STEPS[id]?.(app, mode);

/**
 * Returns the services that a manual step starts. A planned move scales out before the fence, so its worker services
 * wait for `switch-workers`. A forced move fences first, so `scale-out` starts all services.
 */
export const listServicesStartedByStep = (
  id: StepId,
  app: ApplicationConfig,
  mode: MoveMode,
): readonly ServiceConfig[] =>
  app.services.filter(
    (service) => id === (mode === 'planned' && isWorkerService(service) ? 'switch-workers' : 'scale-out'),
  );

const listStartCommands = (id: StepId, app: ApplicationConfig, mode: MoveMode): readonly string[] =>
  listServicesStartedByStep(id, app, mode).flatMap((service) =>
    getComputeRules(service).listScaleCommands('standby', app.standby, withMinimumAtDesired(service.active)),
  );

const listStopCommands = (service: ServiceConfig, app: ApplicationConfig, side: Side = 'home'): readonly string[] =>
  getComputeRules(service).listScaleCommands(side, app[side], { min: 0, desired: 0, max: service.active.max });

const listEndCheckCommands = (
  services: readonly ServiceConfig[],
  app: ApplicationConfig,
  side: Side = 'home',
): readonly string[] =>
  services.length === 0
    ? []
    : [
        '# Go on only when the running count is 0, and this prints nothing. What is still stopping works, and is not counted.',
        ...services.map((service) => getComputeRules(service).formatStoppingCommand(side, app[side])),
      ];

export const listHomeFenceCommands = (app: ApplicationConfig, mode: MoveMode): readonly string[] => [
  ...listListenersToClose({ forced: mode === 'forced' }, app).flatMap((arn) => [
    '# Not if other applications are behind this load balancer: it answers everybody with 503.',
    `aws elbv2 create-rule --region ${app.home} --listener-arn ${shellQuote(arn)} --priority 1 --conditions 'Field=path-pattern,Values=*' --actions 'Type=fixed-response,FixedResponseConfig={StatusCode=503,ContentType=text/plain,MessageBody=muster-fence}'`,
  ]),
  ...listServicesToFence({ forced: mode === 'forced' }, app).flatMap((service) => listStopCommands(service, app)),
  ...(needsStopByHand(app, mode)
    ? [`# Stop all that writes in ${app.home} yourself: muster.yaml names no services.`]
    : []),
  ...(mode === 'planned' && getDatabaseRules(app).plannedFenceScope === 'everything'
    ? app.workers.map((worker) => formatWorkerCommand(worker, 'home', app.home, false))
    : []),
  ...(mode === 'planned' ? listEndCheckCommands(listServicesToFence({ forced: false }, app), app) : []),
];

const mustStopTarget = (app: ApplicationConfig, mode: MoveMode): boolean =>
  canTargetWriteToOldDatabase(app, { database: getDatabaseRunbook(app).planMove(mode === 'forced') });

const listTargetStopCommands = (app: ApplicationConfig, mode: MoveMode): readonly string[] =>
  mustStopTarget(app, mode)
    ? [
        `# Stop the application in ${app.standby} too. Through a switch, it may keep connections to the old database.`,
        ...app.services.flatMap((service) => listStopCommands(service, app, 'standby')),
        ...(mode === 'planned' ? listEndCheckCommands(app.services, app, 'standby') : []),
      ]
    : [];

function formatWorkerCommand(worker: WorkerConfig, side: Side, region: string, shouldEnable: boolean): string {
  switch (worker.kind) {
    case 'eventbridge-rule':
      return `aws events ${shouldEnable ? 'enable' : 'disable'}-rule --region ${region} --name ${shellQuote(worker[side].name)} --event-bus-name ${shellQuote(worker[side].bus)}`;
    case 'event-source-mapping':
      return `aws lambda update-event-source-mapping --region ${region} --uuid ${worker[side].uuid} ${shouldEnable ? '--enabled' : '--no-enabled'} --query State`;
    case 'schedule':
      return `# ${shouldEnable ? 'enable' : 'disable'} it in the console (EventBridge Scheduler, ${region}): ${shellQuote(worker[side].name)}`;
  }
}

export const needsStopByHand = (app: ApplicationConfig, mode: MoveMode): boolean =>
  app.services.length === 0 &&
  !staysRunningWhenLeft(app) &&
  (mode === 'forced' || getDatabaseRules(app).plannedFenceScope === 'everything');

function buildStopWritesStep(app: ApplicationConfig): ManualStep {
  const tables = listGuardedTables(app).join(', ');
  const isDeclared = listSingleWriterTables(app).length > 0;
  const hasServices = app.services.length > 0;
  const stopResult = hasServices
    ? `${listAdvice(app.services, (advice) => advice.stopResult).join('; ')}, and nothing that still stops, when you type it again after a minute`
    : 'no writes there';
  return {
    plannedOrder: 4,
    commands: [
      ...(isDeclared
        ? []
        : [
            `# Users get errors from now on. Skip this step if they already do, or if ${tables} is strongly consistent.`,
          ]),
      ...app.services.flatMap((service) => listStopCommands(service, app)),
      ...(hasServices
        ? []
        : [`# Stop everything that writes to ${tables} in ${app.home}. muster.yaml does not name it.`]),
      ...listEndCheckCommands(app.services, app),
      ...app.workers.map((worker) => formatWorkerCommand(worker, 'home', app.home, false)),
    ],
    expectedResult: `${stopResult}. Then wait ${isDeclared ? '5 minutes' : 'a minute'}, until DynamoDB has copied the last writes.`,
    troubleshooting: 'stop here: two regions would write to the same items.',
  };
}

/** Returns the step that ends the stop of a planned move, or undefined if home must stay stopped, or never was. */
export function buildRestoreIdleStep(app: ApplicationConfig): ManualStep | undefined {
  const mustStayStopped =
    listSingleWriterTables(app).length > 0 || getDatabaseRules(app).plannedFenceScope === 'everything';
  const services = app.services.filter((service) => !isWorkerService(service));
  if (listGuardedTables(app).length === 0 || mustStayStopped || services.length === 0) return undefined;

  return {
    plannedOrder: 12,
    commands: [
      `# Only when no user reaches ${app.home} any more: wait for the records’ TTL and a minute after their change.`,
      ...services.flatMap((service) => getComputeRules(service).listScaleCommands('home', app.home, service.idle)),
      ...listAfterStartCommands(app, 'home'),
    ],
    expectedResult: 'no error.',
    troubleshooting: `start it in the console. While ${app.home} is stopped, it cannot take over.`,
  };
}

const listAfterStartCommands = (app: ApplicationConfig, side: Side): readonly string[] =>
  app.services.flatMap((service) => getComputeRules(service).listAfterStartCommands?.(side, app[side]) ?? []);

/** Returns the step that follows the users' arrival. Most kinds of service have no command in it. */
export const buildFinishStartStep = (app: ApplicationConfig): ManualStep => ({
  plannedOrder: 10.5,
  commands: listAfterStartCommands(app, 'standby'),
  expectedResult: 'no error.',
  troubleshooting: 'go on, and repeat it later. The services run without it.',
});

function buildVerifyStep(app: ApplicationConfig): ManualStep {
  const { headers, healthUrl, writeUrl } = app.verify;
  // Discard the response body and jq's errors, because either could print a secret.
  const statusOnly = "-o /dev/null -w '%{http_code}\\n'";
  const curl = `curl -sS -m 5 ${statusOnly}`;
  const curlWithHeaders =
    headers &&
    `aws secretsmanager get-secret-value --region ${app.standby} --secret-id ${shellQuote(headers.secret)} --query SecretString --output text | jq -r 'to_entries[] | .key + ": " + .value' 2>/dev/null | curl -q -H @- -sS -m 5 ${statusOnly}`;
  const firstRemedy = hasDatabase(app)
    ? `old connections to the database: restart the ${formatCountNouns(app)}`
    : `read the application’s log in ${app.standby}`;
  return {
    plannedOrder: 10,
    commands: [
      `${(!hasFront(app) && curlWithHeaders) || curl} ${shellQuote(healthUrl)}`,
      ...(writeUrl === undefined ? [] : [`${curlWithHeaders ?? curl} -X POST ${shellQuote(writeUrl)}`]),
      ...listFurtherEntrances(app.traffic).flatMap(({ healthUrl: url }) =>
        url === undefined ? [] : `${curl} ${shellQuote(url)}`,
      ),
    ],
    expectedResult: `200${writeUrl === undefined ? '' : ', and 2xx for the write'}. Write down the time.`,
    troubleshooting: `${firstRemedy}. After 401, 403 or no connection, ${headers ? 'check that jq is installed, or ' : ''}send the request from where users are.`,
  };
}

/** Returns how `dig` shows that the record leads to the standby. Two lookups of API Gateway may share no address. */
function formatDnsResult(app: ApplicationConfig): string {
  const lookup = `dig +short ${getHostToResolve(app)}`;
  const { target } = app.traffic.standby;
  if (!hasSharedAddresses(target)) return `\`${lookup}\` ends with the addresses that \`dig +short ${target}\` gives.`;
  const zone = app.standby === 'us-east-1' ? 'compute-1' : `${app.standby}.compute`;
  return `\`dig +short -x "$(${lookup} | tail -1)"\` ends with \`${zone}.amazonaws.com\`. If it prints nothing, look for requests in the API’s metrics in ${app.standby}.`;
}
