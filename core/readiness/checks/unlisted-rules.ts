import * as v from 'valibot';
import { isForOwnEvents } from '../../aws/event-rules.ts';
import { groupBy } from '../../base/group-by.ts';
import type { Side } from '../../base/side.ts';
import {
  type CheckContext,
  type CheckOutcome,
  PASS,
  type ReadinessCheck,
  skipIfReadFailed,
  toIsolatedReader,
  warn,
} from '../../checks/check.ts';
import { listSchema } from '../../checks/response-schemas.ts';
import { listServicesOfKind } from '../../compute/rules.ts';
import { failIfMoved } from './unnamed-stop.ts';

const ID_PREFIX = 'unlisted-rule ';
const BusesResponse = listSchema('EventBuses', v.object({ Name: v.string() }));
const TargetsResponse = listSchema('Targets', v.object({ Arn: v.string() }));
const RulesResponse = listSchema(
  'Rules',
  v.object({
    Name: v.string(),
    State: v.string(),
    ManagedBy: v.optional(v.string()),
    EventPattern: v.optional(v.string()),
    ScheduleExpression: v.optional(v.string()),
  }),
);

/** Returns the rules for own events on all buses of a region, except AWS's and those under any application's `workers`. */
async function readUnlistedRules({ app, fleet, read }: CheckContext, side: Side) {
  const region = app[side];
  const listed = [app, ...Object.values(fleet)].flatMap(({ workers }) =>
    workers.flatMap((one) => ('bus' in one[side] ? `${one[side].bus}/${one[side].name}` : [])),
  );
  const buses = await read({ action: 'events:ListEventBuses', region, input: {}, schema: BusesResponse });
  const pending = buses.map(async ({ Name: bus }) => {
    const rules = await read({
      action: 'events:ListRules',
      region,
      input: { EventBusName: bus },
      schema: RulesResponse,
    });
    return rules
      .filter((rule) => !rule.ManagedBy && isForOwnEvents(rule, bus) && !listed.includes(`${bus}/${rule.Name}`))
      .map(({ Name, State, EventPattern = '' }) => ({
        name: Name,
        bus,
        side,
        isOn: State !== 'DISABLED',
        pattern: EventPattern.replace(/\s/g, '').replaceAll(app.standby, app.home),
      }));
  });
  return (await Promise.all(pending)).flat();
}

type Rule = Awaited<ReturnType<typeof readUnlistedRules>>[number];

/** Returns the rule's targets that are listed, or all except other buses if its events' source names the application. */
async function readOwnTargets({ app, appName, read }: CheckContext, { name, bus, side, pattern }: Rule) {
  const input = { Rule: name, EventBusName: bus };
  const targets = await read({ action: 'events:ListTargetsByRule', region: app[side], input, schema: TargetsResponse });
  const listed = [
    ...listServicesOfKind(app, 'lambda').flatMap((service) =>
      service[side].functions.map((one) => `:function:${one}:`),
    ),
    ...(app.queues ?? []).map((queue) => `:${queue[side]}:`),
  ];
  const isOwnSource = new RegExp(`"source":\\[[^\\]]*(?<=[".])${appName}[".]`).test(pattern);
  return targets
    .map(({ Arn }) => ({ arn: Arn, rule: name, isListed: listed.some((part) => `${Arn}:`.includes(part)) }))
    .filter(({ arn, isListed }) => isListed || (isOwnSource && !arn.includes(':event-bus/')));
}

const readAllOwnTargets = async (context: CheckContext, rules: readonly Rule[]) =>
  (await Promise.all(rules.map((rule) => readOwnTargets(context, rule)))).flat();

const omitNamesakes = (rules: readonly Rule[], others: readonly Rule[]): readonly Rule[] =>
  rules.filter(({ bus, name }) => !others.some((other) => other.bus === bus && other.name === name));

/** Pairs rules by name, then by pattern. Only the rest have their targets read, because an account may have hundreds. */
async function findMissingRules(context: CheckContext, homeRules: readonly Rule[], rules: readonly Rule[]) {
  const { home, standby } = context.app;
  const unpaired = omitNamesakes(rules, homeRules);
  // A pattern that home lacks may be the same one in other words.
  const reworded = unpaired.filter(({ isOn, pattern }) => isOn && !homeRules.some((one) => one.pattern === pattern));
  const onRules = omitNamesakes(homeRules, rules).filter(({ isOn }) => isOn);

  const pending = [...groupBy(onRules, ({ pattern }) => pattern)].map(async ([pattern, group]) => {
    const alike = unpaired.filter((one) => one.pattern === pattern);
    const wanted = alike.length >= group.length ? [] : await readAllOwnTargets(context, group);
    const fed = wanted.length === 0 ? [] : await readAllOwnTargets(context, [...alike, ...reworded]);
    if (fed.length >= wanted.length) return [];

    // An unlisted target, such as a log, may be meant for home alone.
    const report = wanted.filter(({ isListed }) => isListed).length > fed.length ? failIfMoved(context) : warn;
    const names = [...new Set(wanted.map(({ rule }) => rule))].toSorted().join(' or ');
    const what = `the rule ${names} in ${home} has no counterpart in ${standby}, so a move would lose its events`;
    const fix = `deploy the rule and its targets in ${standby} too, with the same name or event pattern`;
    return report(`${ID_PREFIX}missing ${group[0]?.bus}/${names}`, what, fix);
  });
  return (await Promise.all(pending)).flat();
}

async function findOffRules(context: CheckContext, homeRules: readonly Rule[], rules: readonly Rule[]) {
  const { home, standby } = context.app;
  const offRules = rules.filter(({ isOn }) => !isOn);

  const pending = offRules.map(async (rule) => {
    const isAlike = ({ isOn, name, pattern }: Rule): boolean =>
      isOn && (name === rule.name || pattern === rule.pattern);
    if (!homeRules.some(isAlike)) return [];
    // A newer rule may have replaced this one.
    const [targets, fed] = await Promise.all([
      readOwnTargets(context, rule),
      readAllOwnTargets(context, rules.filter(isAlike)),
    ]);
    if (targets.every(({ arn }) => fed.some((one) => one.arn === arn))) return [];

    const what = `the rule ${rule.name} is on in ${home} and off in ${standby}, so a move would lose its events`;
    const fix = `run \`aws events enable-rule --region ${standby} --event-bus-name ${rule.bus} --name ${rule.name}\`, and enable it in your infrastructure code. If both regions’ buses get each event, add it to workers instead`;
    return failIfMoved(context)(`${ID_PREFIX}${rule.bus}/${rule.name}`, what, fix);
  });
  return (await Promise.all(pending)).flat();
}

async function checkRules(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const [home, standby] = await Promise.all([
    readUnlistedRules(context, 'home'),
    readUnlistedRules(context, 'standby'),
  ]);
  return [PASS, ...(await findOffRules(context, home, standby)), ...(await findMissingRules(context, home, standby))];
}

export const unlistedRulesCheck: ReadinessCheck = {
  id: 'other-services',
  title: 'Workers and inner services that muster.yaml lacks',
  why: 'After a promote, its work may stay undone, or it may go on using the old database.',
  place: { side: 'standby' },
  run: async (context) => {
    // An audit without a file has listed each rule that is off in the standby.
    if (context.isDiscovered) return [];
    const pending = checkRules({ ...context, read: toIsolatedReader(context.read) });
    // No later run makes up for an audit's failed read.
    return context.isAudit
      ? pending
      : skipIfReadFailed(pending, 'EventBridge rules that muster.yaml lacks', [ID_PREFIX]);
  },
};
