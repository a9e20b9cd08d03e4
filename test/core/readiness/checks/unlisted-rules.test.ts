import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { hasPassed, listNotChecked, ReadError } from '../../../../core/checks/check.ts';
import { runCheck } from '../../../../core/checks/run.ts';
import { unlistedRulesCheck } from '../../../../core/readiness/checks/unlisted-rules.ts';
import { buildShape } from '../../../sim/stories/shape.ts';
import { fakeAnswers, NOW } from '../world.ts';

const shop = buildShape(['no-db', 'lambda', 'queue', 'rule']).applications['shop'] as ApplicationConfig;
const toArn = (service: string, name: string): string => `arn:aws:${service}:us-west-2:111122223333:${name}`;
const FUNCTION = toArn('lambda', 'function:shop-write-b');
const STRANGER = toArn('lambda', 'function:shop-write-b2');
const PLACED = { Name: 'placed', bus: 'default', EventPattern: '{"source":["orders"]}', target: FUNCTION };

type Rule = Partial<typeof PLACED & Record<'State' | 'ScheduleExpression' | 'ManagedBy', string>>;
interface Account {
  readonly both?: Rule;
  readonly home?: readonly Rule[];
  readonly standby?: readonly Rule[];
  readonly denied?: string;
  readonly deniedIn?: string;
  readonly app?: ApplicationConfig;
}
type Request = { region: string; input: Record<string, unknown> };

function run({ both, home = [{}], standby = [{}], denied, deniedIn, app = shop }: Account) {
  const list = ({ region, input }: Request) =>
    (region === app.home ? home : standby)
      .map((rule) => ({ ...PLACED, State: region === app.home ? 'ENABLED' : 'DISABLED', ...both, ...rule }))
      .filter(({ bus }) => bus === input['EventBusName']);
  const answer = fakeAnswers({
    'events:ListEventBuses': { EventBuses: [{ Name: 'default' }, { Name: 'orders' }] },
    'events:ListRules': (request: Request) => ({ Rules: list(request) }),
    'events:ListTargetsByRule': (request: Request) => ({
      Targets: list(request).flatMap(({ Name, target }) => (Name === request.input['Rule'] ? { Arn: target } : [])),
    }),
  });
  const read: typeof answer = (request) =>
    request.action === denied && request.region === (deniedIn ?? request.region)
      ? Promise.reject(new ReadError('denied', denied, 'denied', 'allow it'))
      : answer(request);
  return runCheck(unlistedRulesCheck, { appName: 'shop', app, fleet: { shop: app }, read, now: NOW });
}

const listFindings = async (account: Account) => (await run(account)).filter(({ verdict }) => verdict !== 'pass');

test.each<[string, Account]>([
  ['calls a listed function', {}],
  ['calls an alias of it', { both: { target: `${FUNCTION}:live` } }],
  ['feeds a listed queue', { both: { target: toArn('sqs', 'shop-jobs-b') } }],
  [
    'has the application as its source',
    { both: { target: STRANGER, EventPattern: '{ "source": ["com.shop.orders"] }' } },
  ],
  ['is on another bus', { both: { bus: 'orders', EventPattern: '{"detail-type":["placed"]}' } }],
  ['has another name at home', { home: [{ Name: 'Shop-Placed-1A2B' }] }],
  ['is on only for another target', { standby: [{}, { Name: 'audit', State: 'ENABLED', target: STRANGER }] }],
])('a rule that is off in the standby fails if it %s', async (_, account) => {
  const command = `aws events enable-rule --region us-west-2 --event-bus-name ${account.both?.bus ?? 'default'} --name placed`;
  expect(await listFindings(account)).toMatchObject([{ verdict: 'fail', fix: expect.stringContaining(command) }]);
});

test.each<[string, Account]>([
  ['is on in both regions', { standby: [{ State: 'ENABLED' }] }],
  ['is off in both regions', { home: [{ State: 'DISABLED' }] }],
  ['exists only in the standby', { home: [] }],
  ['has a schedule', { both: { ScheduleExpression: 'rate(1 day)' } }],
  ['takes AWS’s events', { both: { EventPattern: '{"source":["aws.s3"]}' } }],
  ['belongs to another application', { both: { target: STRANGER, EventPattern: '{"source":["shop-admin"]}' } }],
  [
    'forwards to a bus',
    { both: { target: toArn('events', 'event-bus/default'), EventPattern: '{"source":["shop"]}' } },
  ],
  ['has a successor', { standby: [{}, { Name: 'placed-2', State: 'ENABLED' }] }],
  ['is under workers', { home: [{ Name: 'shop-order-placed-a' }], standby: [{ Name: 'shop-order-placed-b' }] }],
])('a rule passes if it %s', async (_, account) => {
  expect(hasPassed(await run(account))).toBe(true);
});

test('a mode without moves only warns', async () => {
  expect(await listFindings({ app: { ...shop, mode: 'observe' } })).toMatchObject([{ verdict: 'warn' }]);
});

test.each(['ListEventBuses', 'ListRules', 'ListTargetsByRule'])(
  'if %s is denied, the rules are not checked',
  async (action) => {
    const outcomes = await run({ denied: `events:${action}` });
    expect(hasPassed(outcomes)).toBe(false);
    expect(listNotChecked(outcomes)).toEqual([expect.stringContaining('EventBridge rules')]);
    expect(outcomes).toMatchObject([{ skippedIdPrefix: 'unlisted-rule ' }]);
  },
);

const toHomeArn = (service: string, name: string): string => toArn(service, name).replace(shop.standby, shop.home);
const AT_HOME = { target: toHomeArn('lambda', 'function:shop-write-a') };
const TO_QUEUE = { Name: 'billed', target: toHomeArn('sqs', 'shop-jobs-a') };
const TO_LOG = { Name: 'log', EventPattern: '{"source":["shop"]}', target: toHomeArn('logs', 'log-group:events') };
const TO_STANDBY = { Name: 'to-west', target: toArn('events', 'event-bus/default') };
const TO_HOME = { Name: 'to-east', target: toHomeArn('events', 'event-bus/default') };
const RENAMED = { Name: 'Shop-Placed-1A2B' };
const PAID = { Name: 'paid', EventPattern: '{"source":["payments"]}' };
const inRegion = (region: string): Rule => ({ Name: region, EventPattern: `{"source":["a"],"region":["${region}"]}` });
const allOn = (home: readonly Rule[], standby: readonly Rule[]): Account => ({
  both: { State: 'ENABLED' },
  home,
  standby,
});

test.each<[string, readonly Rule[], readonly Rule[], string]>([
  ['it calls a listed function', [AT_HOME], [], 'placed'],
  ['it feeds a listed queue', [TO_QUEUE], [], 'billed'],
  ['it is on another bus', [{ ...AT_HOME, bus: 'orders' }], [], 'placed'],
  ['another rule calls the same function', [AT_HOME, { ...AT_HOME, ...PAID }], [RENAMED], 'paid'],
  ['another rule has the same pattern', [AT_HOME, TO_QUEUE], [{}], 'billed'],
  ['either of two with one pattern may be it', [AT_HOME, TO_QUEUE], [RENAMED], 'billed or placed'],
  ['the standby only forwards its events', [AT_HOME, TO_STANDBY], [TO_HOME], 'placed'],
  ['the standby has another application’s rule', [AT_HOME], [{ ...PAID, target: STRANGER }], 'placed'],
  ['the standby has a retired rule', [AT_HOME], [{ ...PAID, State: 'DISABLED' }], 'placed'],
  [
    'another pattern names its region',
    [AT_HOME, { ...AT_HOME, ...inRegion(shop.home) }],
    [inRegion(shop.standby)],
    'placed',
  ],
])('a rule that the standby lacks fails if %s', async (_, home, standby, names) => {
  const what = `the rule ${names} in us-east-2 has no counterpart in us-west-2, so a move would lose its events`;
  expect(await listFindings(allOn(home, standby))).toMatchObject([{ verdict: 'fail', what }]);
});

test.each<[string, Account]>([
  ['only its source shows the application', allOn([TO_LOG], [])],
  ['Muster does not move the application', { ...allOn([AT_HOME], []), app: { ...shop, mode: 'observe' } }],
])('a rule that the standby lacks only warns if %s', async (_, account) => {
  expect(await listFindings(account)).toMatchObject([{ verdict: 'warn' }]);
});

test.each<[string, readonly Rule[], readonly Rule[]]>([
  ['has a namesake with another pattern', [AT_HOME], [{ EventPattern: PAID.EventPattern, target: STRANGER }]],
  ['has a counterpart with a generated name', [AT_HOME], [RENAMED]],
  ['has one on a bus of another name', [{ ...AT_HOME, bus: 'orders' }], [RENAMED]],
  [
    'has one with another name and a wider pattern',
    [AT_HOME],
    [{ ...RENAMED, EventPattern: '{"source":["a","orders"]}' }],
  ],
  ['shares one with another rule', [AT_HOME, TO_QUEUE], [RENAMED, { ...RENAMED, target: toArn('sqs', 'shop-jobs-b') }]],
  ['gets the standby’s events forwarded', [AT_HOME], [TO_HOME]],
  ['forwards to the standby’s bus', [{ ...TO_LOG, ...TO_STANDBY }], []],
  ['stands beside one that forwards', [AT_HOME, TO_STANDBY], [RENAMED]],
  ['is managed by AWS', [{ ...TO_LOG, ManagedBy: 'prod.vhs.events.aws.internal' }], []],
  ['is off', [{ ...AT_HOME, State: 'DISABLED' }], []],
  ['belongs to another application', [{ target: toHomeArn('lambda', 'function:blog') }], []],
  ['is under workers', [{ ...AT_HOME, Name: 'shop-order-placed-a' }], []],
])('home’s rule is not missed in the standby if it %s', async (_, home, standby) => {
  expect(hasPassed(await run(allOn(home, standby)))).toBe(true);
});

test('a rule that is off in the standby is not also called missing', async () => {
  const findings = await listFindings({ home: [AT_HOME], standby: [RENAMED] });
  expect(findings).toMatchObject([{ fix: expect.stringContaining('enable-rule') }]);
});

test('rules that pair by name or pattern cost no read of their targets', async () => {
  const account = allOn([AT_HOME, { ...AT_HOME, ...PAID }], [RENAMED, PAID]);
  expect(hasPassed(await run({ ...account, denied: 'events:ListTargetsByRule' }))).toBe(true);
});

test.each(['ListEventBuses', 'ListRules', 'ListTargetsByRule'])(
  'if the standby denies %s, no rule is called missing',
  async (action) => {
    const account = allOn([AT_HOME], [{ ...PAID, target: STRANGER }]);
    const outcomes = await run({ ...account, denied: `events:${action}`, deniedIn: shop.standby });
    expect(outcomes).toMatchObject([{ verdict: 'pass', notChecked: expect.stringContaining('EventBridge rules') }]);
  },
);
