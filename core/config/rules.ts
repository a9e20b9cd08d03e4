import { checkCostFigures } from '../base/config/cost.ts';
import { checkDataStores } from '../base/config/data-rules.ts';
import { findRegionPairProblem, findStandbyRegionProblem, parseLoadBalancerRegion } from '../base/config/regions.ts';
import type { ApplicationConfig, Config, Contradiction } from '../base/config/schema.ts';
import { coversHost, hasRegionCode, isWildcard, normalizeHostName } from '../base/host-names.ts';
import { SELF_TEST } from '../base/kinds.ts';
import { findUnprovenSessionRole, listAccounts } from '../base/people.ts';
import { SIDES } from '../base/side.ts';
import { formatCount } from '../base/units.ts';
import { getDatabaseRules } from '../data/kinds.ts';
import { getTrafficRules } from '../traffic/kinds.ts';
import { checkAccounts } from './accounts.ts';
import { checkArmed } from './armed.ts';
import { checkGroups } from './groups.ts';
import { checkIsolation } from './isolation.ts';
import { checkOverlaps } from './overlaps.ts';
import { checkOwnSteps } from './own-steps.ts';

/** Checks the rules between the keys of `muster.yaml`. */
export function findContradictions(config: Config): readonly Contradiction[] {
  return [
    ...checkQuorums(config),
    ...checkSoloApproval(config),
    ...checkArmed(config),
    ...checkPeople(config),
    ...checkPagingTopic(config),
    ...checkDrillSchedule(config),
    ...checkAcrossApplications(config),
    ...checkReservedNames(config),
    ...checkOverlaps(config),
    ...checkAccounts(config),
    ...checkGroups(config),
    ...Object.entries(config.applications).flatMap(([name, app]) =>
      [
        ...checkSidesDiffer(app),
        ...findNameContradictions(app),
        ...checkDataStores(app),
        ...checkServices(app),
        ...checkWorkerNames(app),
        ...checkListenerRegion(app),
        ...checkFenceListeners(app),
        ...checkRehearsal(app),
        ...checkIsolation(app),
        ...checkOwnSteps(app.steps),
        ...checkCostFigures(app.cost),
      ].map((found) => ({
        ...found,
        path: ['applications', name, ...found.path],
      })),
    ),
  ];
}

/** Rejects a quorum that the approvers can never complete. */
function checkQuorums(config: Config): Contradiction[] {
  const approvers = Object.values(config.people).filter((person) => person.approver).length;
  return Object.entries(config.approvals).flatMap(([kind, approval]) =>
    approval.people <= approvers
      ? []
      : [
          {
            path: ['approvals', kind, 'people'],
            value: approval.people,
            fix: `${approvers} of the people listed may approve: mark more with 'approver: true', or ask for fewer`,
          },
        ],
  );
}

/** One person may decide alone only after all approvers were paged, and while the request is still open. */
function checkSoloApproval({ approvals: { promote }, paging }: Config): Contradiction[] {
  const { alone_after_minutes: value, expires_minutes } = promote;
  if (value === undefined) return [];
  const path = ['approvals', 'promote', 'alone_after_minutes'];
  const requestWindow_minutes = 2 * expires_minutes;
  return [
    ...(paging === undefined ? [{ path, value, fix: 'configure paging as well: everybody is paged first' }] : []),
    ...(value < requestWindow_minutes
      ? []
      : [
          {
            path,
            value,
            fix: `write less than ${requestWindow_minutes}: people are asked twice for ${formatCount(expires_minutes, 'minute')}`,
          },
        ]),
  ];
}

/** The daily self-test's lock and its person have this name in the ledger. */
function checkReservedNames(config: Config): Contradiction[] {
  return (['applications', 'groups', 'people'] as const).flatMap((list) =>
    SELF_TEST in (config[list] ?? {})
      ? [{ path: [list, SELF_TEST], value: SELF_TEST, fix: "choose another name: this is the daily self-test's" }]
      : [],
  );
}

/** Each account belongs to one person. Otherwise one click could be two votes. */
function checkPeople(config: Config): Contradiction[] {
  const owners = new Map<string, string>();
  const found: Contradiction[] = [];
  for (const [id, person] of Object.entries(config.people)) {
    if (listAccounts(person).length === 0) {
      const fix = 'name at least one Slack user id; of a pipeline, its identity in AWS';
      found.push({ path: ['people', id, 'slack'], value: person.slack, fix });
    }
    for (const accountType of ['slack', 'aws'] as const) {
      (person[accountType] ?? []).forEach((account, index) => {
        const path = ['people', id, accountType, index];
        const other = owners.get(account);
        const fix = other === id ? 'remove it: it is there twice' : `this account is already ${other}'s`;
        if (other !== undefined) found.push({ path, value: account, fix });
        owners.set(account, id);
        const role = findUnprovenSessionRole(config, account);
        if (role !== undefined) found.push({ path, value: account, fix: formatUnprovenSessionFix(role) });
      });
    }
  }
  return found;
}

const formatUnprovenSessionFix = (role: string): string =>
  `anyone who may assume ${role} can choose the name of the session, so it does not prove who they are: name an IAM user or a session of IAM Identity Center, or let the role's trust policy enforce 'sts:RoleSessionName' and add the role to 'breakGlass.rolesWithNamedSessions'`;

/** Muster pages from its own region. A topic at home would be lost with home. */
function checkPagingTopic(config: Config): Contradiction[] {
  const topic = config.paging?.topicArn;
  const standbys = [...new Set(Object.values(config.applications).map((app) => app.standby))];
  if (topic === undefined || standbys.includes(topic.split(':')[3] ?? '')) return [];
  return [
    { path: ['paging', 'topicArn'], value: topic, fix: `name a topic in the standby region: ${standbys.join(' or ')}` },
  ];
}

/** A rota of people that there are, and hours in which a run of every hour finds them. */
function checkDrillSchedule({ drills, people }: Config): Contradiction[] {
  const { rota = [], quietHours } = drills;
  const rotaProblems = rota.flatMap((id, index) => {
    const fix = !(id in people)
      ? 'remove it, or list this person in people: people has no such name'
      : rota.indexOf(id) < index
        ? 'remove it: it is there twice'
        : undefined;
    return fix === undefined ? [] : [{ path: ['drills', 'rota', index], value: id, fix }];
  });
  const open_minutes = (toMinuteOfDay(quietHours.from) - toMinuteOfDay(quietHours.to) + 1_440) % 1_440;
  if (open_minutes === 0 || open_minutes >= MIN_REMINDER_WINDOW_MINUTES) return rotaProblems;
  const fix = 'leave at least two hours of the day in which people may be reminded';
  return [...rotaProblems, { path: ['drills', 'quietHours'], value: quietHours, fix }];
}

const MIN_REMINDER_WINDOW_MINUTES = 120;
const toMinuteOfDay = (time: string): number => Number(time.slice(0, 2)) * 60 + Number(time.slice(3));

function checkAcrossApplications(config: Config): Contradiction[] {
  const found: Contradiction[] = [];
  const entries = Object.entries(config.applications);
  if (entries.length === 0) {
    found.push({ path: ['applications'], value: {}, fix: 'describe at least one application' });
  }
  const owners = new Map<string, string>();
  for (const [name, app] of entries) {
    for (const { key, value, label } of getDatabaseRules(app).exclusiveKeys) {
      const id = `${app.account?.id ?? 'own'} ${label} ${value}`;
      const fix = `it belongs to ${owners.get(id)} already: ${label} moves with one application`;
      if (owners.has(id)) found.push({ path: ['applications', name, 'database', key], value, fix });
      owners.set(id, name);
    }
  }
  const standbys = new Set(entries.map(([, app]) => app.standby));
  const [standby = ''] = standbys;
  const regionProblem = findStandbyRegionProblem(standby);
  if (regionProblem !== undefined) {
    const fix = `choose another standby region: ${regionProblem}`;
    found.push({ path: ['applications', entries[0]?.[0] ?? '', 'standby'], value: standby, fix });
  }
  if (standbys.size > 1) {
    found.push({
      path: ['applications'],
      value: [...standbys],
      fix: 'give all applications one standby region: Muster runs there, once',
    });
  }
  return found;
}

/** Home and standby share no region, cluster or load balancer. */
function checkSidesDiffer(app: ApplicationConfig): Contradiction[] {
  const { traffic } = app;
  const found: Contradiction[] = [];
  if (app.home === app.standby) {
    found.push({ path: ['standby'], value: app.standby, fix: 'name another region than home' });
  }
  const partitionProblem = findRegionPairProblem(app.home, app.standby);
  if (partitionProblem !== undefined) {
    const fix = `name a region that can share a database with ${app.standby}: ${partitionProblem}`;
    found.push({ path: ['home'], value: app.home, fix });
  }
  found.push(...getDatabaseRules(app).contradictions);
  if (traffic.home.target === traffic.standby.target) {
    found.push({
      path: ['traffic', 'standby', 'target'],
      value: traffic.standby.target,
      fix: "name the standby's own load balancer: it has the same host name as home's",
    });
  }
  found.push(
    ...getTrafficRules(traffic).contradictions.map((contradiction) => ({
      ...contradiction,
      path: ['traffic', ...contradiction.path],
    })),
  );
  for (const side of SIDES) {
    const region = parseLoadBalancerRegion(traffic[side].target);
    if (region === undefined || region === app[side]) continue;
    const fix = `name a load balancer in ${app[side]}, where ${side} is`;
    found.push({ path: ['traffic', side, 'target'], value: traffic[side].target, fix });
  }
  return found;
}

function checkServices(app: ApplicationConfig): Contradiction[] {
  return app.services.flatMap((service, index) => {
    const path = ['services', index];
    const found = checkUniqueName(app.services, index, path, 'services');
    for (const side of SIDES) {
      const arn = service[side].targetGroupArn;
      if (arn === undefined || parseArnRegion(arn) === app[side]) continue;
      found.push({
        path: [...path, side, 'targetGroupArn'],
        value: arn,
        fix: `name a target group in ${app[side]}, where ${side} is`,
      });
    }
    if ('worker' in service && service.worker && service.idle.desired > 0) {
      found.push({
        path: [...path, 'idle', 'desired'],
        value: service.idle.desired,
        fix: 'make it 0: a worker runs in one region only',
      });
    }
    return found;
  });
}

function checkWorkerNames(app: ApplicationConfig): Contradiction[] {
  return app.workers.flatMap((_, index) => checkUniqueName(app.workers, index, ['workers', index], 'workers'));
}

function checkListenerRegion(app: ApplicationConfig): Contradiction[] {
  const { listener } = app;
  if (listener === undefined) return [];
  return (['arn', 'activeTargetGroupArn'] as const)
    .filter((key) => parseArnRegion(listener[key]) !== app.standby)
    .map((key) => ({
      path: ['listener', key],
      value: listener[key],
      fix: `name one in ${app.standby}: it is the standby's`,
    }));
}

/** Muster closes these listeners when users leave home. A listener of the standby would turn away the moved users. */
const checkFenceListeners = (app: ApplicationConfig): Contradiction[] =>
  (app.fence?.listeners ?? []).flatMap((arn, index) =>
    parseArnRegion(arn) === app.home
      ? []
      : [{ path: ['fence', 'listeners', index], value: arn, fix: `name one in ${app.home}: it is home's` }],
  );

/** Rejects duplicate smoke tests, a bucket that is its own copy, and a test record outside the users' zone. */
function checkRehearsal({ drill, traffic }: ApplicationConfig): Contradiction[] {
  if (drill === undefined) return [];
  const smokeTestProblems = drill.smokeTests.flatMap((_, index) =>
    checkUniqueName(drill.smokeTests, index, ['drill', 'smokeTests', index], 'smoke tests'),
  );
  const selfCopyProblems = drill.buckets.flatMap(({ home, standby }, index) =>
    home === standby
      ? [
          {
            path: ['drill', 'buckets', index, 'standby'],
            value: standby,
            fix: 'name the bucket that home’s is copied to',
          },
        ]
      : [],
  );
  const { record } = drill;
  const domain = traffic.record.toLowerCase().split('.').slice(-2).join('.');
  const isOutside = record !== undefined && !record.toLowerCase().endsWith(`.${domain}`);
  return [
    ...smokeTestProblems,
    ...selfCopyProblems,
    ...(isOutside
      ? [
          {
            path: ['drill', 'record'],
            value: record,
            fix: `name one below ${domain}, in the hosted zone of traffic.record`,
          },
        ]
      : []),
  ];
}

function checkUniqueName(
  list: readonly { readonly name: string }[],
  index: number,
  path: readonly PropertyKey[],
  what: string,
): Contradiction[] {
  const name = list[index]?.name;
  return list.findIndex((item) => item.name === name) === index
    ? []
    : [{ path: [...path, 'name'], value: name, fix: `give it another name: two ${what} share it` }];
}

/** `arn:aws:elasticloadbalancing:us-west-2:...` -> `us-west-2`. */
const parseArnRegion = (arn: string): string => arn.split(':')[3] ?? '';

/** A region's own name never moves, and a wildcard is verified through a host that it covers. */
function findNameContradictions({ traffic, standby, verify }: ApplicationConfig): Contradiction[] {
  const targets = [traffic.home.target, traffic.standby.target].map(normalizeHostName);
  const regionalNameProblems = [traffic.record, ...traffic.names].flatMap((name, index) => {
    const path = index === 0 ? ['traffic', 'record'] : ['traffic', 'names', index - 1];
    const owner = hasRegionCode(name, standby)
      ? standby
      : targets.includes(normalizeHostName(name))
        ? 'a region'
        : undefined;
    const fix = `name only what users resolve: this is the own name of ${owner}, and a move would lead it to the other region`;
    return owner === undefined ? [] : [{ path, value: name, fix }];
  });
  if (!isWildcard(traffic.record) || coversHost(traffic.record, new URL(verify.healthUrl).hostname))
    return regionalNameProblems;
  const fix = `write an address whose host ${traffic.record} covers: Muster verifies the wildcard through it`;
  return [...regionalNameProblems, { path: ['verify', 'healthUrl'], value: verify.healthUrl, fix }];
}
