import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mayMove } from '../../../core/base/mode.ts';
import type { StatusData } from '../../../core/status/data.ts';
import { connectSender } from '../../../sandbox/explorer/work/senders.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import { breakPages, breakStart, failStandby, removeQuota } from './faults.ts';
import { useLaptop } from './laptop.ts';
import { addProxy, MANUAL, toManual } from './manual-team.ts';
import { readViews, SLACK_VIEWS, toVerdict, typeCommand } from './slack-views.ts';
import { deployTeam, type Setup, type Team } from './team.ts';

const askLaptop = useLaptop();

type Answer = 'ready' | 'unknown' | 'not-ready';

/** What the views say at one moment. docs/on-call/status.md explains where doctor and the audit differ from Slack. */
interface Expected {
  readonly slack: Answer;
  readonly doctor: Answer | 'warns';
  readonly audit: Answer;
  /** The action that every view of Slack names. */
  readonly action?: RegExp;
  /** Whether the status and the Home tab offer a drill. One is due until the first has passed. */
  readonly hasDrillButton?: boolean;
  readonly showsAcceptedRisk?: true;
  /** The reason for "NOT ready" hinders no move while Route 53's API answers. So only the full plan names it. */
  readonly needsRoute53?: true;
}
type Step = Expected | ((team: Team) => unknown);

const check = (team: Team) => team.runChecks();
const drill = (team: Team) => team.drill();
const repair = (team: Team) => team.failRequests(() => false);
const refuseMuster = (team: Team) => team.failRequests(() => 403);

const WHY = 'the board has agreed';
const accept = (risk: string) => ({ readiness: { leaveOut: [{ check: risk, why: WHY }] } });
const EAST: Setup = {
  file: 'aurora',
  edit: (text) => text.replaceAll('eu-west-1', 'us-east-1').replaceAll('eu-central-1', 'us-west-2'),
};

const READY: Expected = { slack: 'ready', doctor: 'ready', audit: 'ready' };
const UNSEEN: Expected = { slack: 'unknown', doctor: 'warns', audit: 'unknown' };
const NOT_READY: Expected = { slack: 'not-ready', doctor: 'not-ready', audit: 'not-ready', hasDrillButton: false };
const NEEDS_DRILL: Expected = { ...UNSEEN, action: /run a drill/i, hasDrillButton: true };
const DRILLED: Expected = { ...READY, audit: 'unknown', hasDrillButton: false };
const FAILED_DRILL: Expected = {
  ...NOT_READY,
  action: /read the .* in \w+-\w+-\d, .*, and repeat the drill/i,
  hasDrillButton: true,
};
const FAILING: Expected = { ...NOT_READY, action: /repair the application/i };
const BLIND: Expected = { ...UNSEEN, action: /make verify.healthUrl answer Muster with 200/i };
const NO_QUOTA: Expected = { ...NOT_READY, action: /Run `\/dr readiness store`|quota-increase/ };
const NEEDS_HOME: Expected = {
  ...NOT_READY,
  action: /Run `\/dr readiness store`|makes the failover pair|strategy/,
  needsRoute53: true,
};

const COLD_EXAMPLES = ['accelerator', 'database-name', 'eks', 'blog'];
const EXAMPLES = [
  ...readdirSync('examples/configs').map((file): Setup => ({ file: file.replace('.yaml', '') })),
  ...['shop', 'blog'].map((application): Setup => ({ file: 'muster', application })),
].map((setup) => {
  const name = setup.application ?? setup.file;
  const steps: readonly Step[] = COLD_EXAMPLES.includes(name) ? [check, NEEDS_DRILL, drill, DRILLED] : [check, READY];
  return [`the example ${name}`, setup, steps] as const;
});

const STATES: readonly (readonly [string, Setup, readonly Step[]])[] = [
  ...EXAMPLES,
  ['closed load balancers', { file: 'muster', changes: { closed: 'drop' } }, [check, READY]],
  [
    'a health endpoint that needs the writer',
    { file: 'aurora', keys: { verify: { needsWriter: true } }, changes: { healthNeedsWriter: true } },
    [check, NEEDS_DRILL, drill, DRILLED],
  ],
  [
    'a cold standby in the mode observe',
    { file: 'database-name', keys: { mode: 'observe' } },
    [check, { ...UNSEEN, action: /set mode: drill in muster.yaml/i, hasDrillButton: false }],
  ],
  ['a standby that answers 500', { file: 'aurora' }, [failStandby(500), check, { ...FAILING, audit: 'unknown' }]],
  ['a gateway that answers 502', { file: 'serverless' }, [failStandby(502), check, { ...FAILING, audit: 'unknown' }]],
  [
    'a failing standby without the watch',
    { file: 'aurora', keys: { watch: false, verify: { needsWriter: false } } },
    [failStandby(500), check, FAILING, repair, check, READY],
  ],
  [
    'an application that refuses Muster',
    { file: 'serverless', changes: { closed: '403' } },
    [refuseMuster, check, BLIND, drill, BLIND],
  ],
  [
    'a failed smoke test while no drill is due',
    { file: 'serverless' },
    [check, drill, breakPages, drill, { ...FAILED_DRILL, audit: 'ready' }, check, repair, drill, READY],
  ],
  [
    'a cold standby that cannot start',
    { file: 'database-name' },
    [breakStart, check, drill, { ...FAILED_DRILL, audit: 'unknown' }],
  ],
  ['DNS at another provider', MANUAL, [check, READY, failStandby(500), check, { ...FAILING, audit: 'unknown' }]],
  [
    'another DNS provider’s proxy',
    MANUAL,
    [addProxy, check, READY, failStandby(500), check, { ...FAILING, audit: 'unknown' }],
  ],
  [
    'a cold standby with DNS at another provider',
    { ...MANUAL, edit: (text) => toManual(text).replace('min: 1, desired: 1', 'min: 0, desired: 0') },
    [check, NEEDS_DRILL, drill, DRILLED],
  ],
  ['a plain record in us-east-1', EAST, [check, drill, NEEDS_HOME]],
  ['us-east-1 in the mode observe', { ...EAST, keys: { mode: 'observe' } }, [check, { ...READY, audit: 'not-ready' }]],
  [
    'a missing quota',
    { file: 'aurora' },
    [
      removeQuota,
      { ...NOT_READY, slack: 'unknown', action: /look again after their next run/i, hasDrillButton: true },
      check,
      NO_QUOTA,
      drill,
      NO_QUOTA,
    ],
  ],
  ['an accepted needs-home', { ...EAST, keys: accept('needs-home') }, [check, { ...READY, showsAcceptedRisk: true }]],
  [
    'an accepted standby-seen',
    { file: 'database-name', keys: accept('standby-seen') },
    [check, { ...READY, audit: 'unknown', showsAcceptedRisk: true }],
  ],
  [
    'an accepted last-drill',
    { file: 'serverless', keys: accept('last-drill') },
    [breakPages, check, drill, { ...READY, showsAcceptedRisk: true }],
  ],
];

async function expectSlack(team: Team, { action, hasDrillButton, showsAcceptedRisk, slack }: Expected): Promise<void> {
  const texts = await readViews(team);
  for (const view of SLACK_VIEWS) {
    const text = texts[view];
    const label = `${view}: ${text}\n`;
    expect.soft(toVerdict(text), label).toBe(slack);
    // A board has a sentence and a button, and leaves the fix to the details.
    const isBoard = view === 'list' || view === 'tab';
    const step = isBoard ? /\.\n\[(Details|Open drill)/m : action;
    if (slack !== 'ready') expect.soft(step?.test(text), `the action in ${label}`).toBe(true);
    if (hasDrillButton !== undefined && (view === 'status' || view === 'tab'))
      expect.soft(text.includes('[Open drill'), `the button in ${label}`).toBe(hasDrillButton);
    if (showsAcceptedRisk) expect.soft(text, view).toContain(isBoard ? 'risk accepted' : WHY);
  }
}

const BAD_NEWS = /not ready|proposes not to move/i;

/** The plan and the dialog have only part of the verdict's evidence. So they repeat its bad news, and give no good news. */
async function expectPlans(team: Team, { needsRoute53, slack }: Expected): Promise<void> {
  for (const command of mayMove(team.app.config) ? ['plan', 'promote'] : ['plan']) {
    const text = await typeCommand(team, `${command} ${team.app.name}`);

    expect.soft(text, command).toContain('Data loss');
    expect.soft(text, command).not.toMatch(/is ready|no problem/);
    if (needsRoute53 && command === 'plan') expect.soft(text).toMatch(/Route 53 record change.*If it is lost/);
    if (slack === 'not-ready' && !needsRoute53) expect.soft(text, command).toMatch(BAD_NEWS);
    if (slack === 'ready') expect.soft(text, command).not.toMatch(BAD_NEWS);
  }
}

test.each(STATES)('all views judge %s', async (_, setup, steps) => {
  const team = await deployTeam(setup);
  for (const step of steps) {
    if (typeof step === 'function') await step(team);
    else {
      await expectSlack(team, step);
      await expectPlans(team, step);
      expect.soft(await askLaptop(team)).toEqual({ doctor: step.doctor, audit: step.audit });
    }
  }
});

test.each(EXAMPLES)('with watch: false, %s is ready in Slack after at most one drill', async (_, setup, steps) => {
  const team = await deployTeam({ ...setup, keys: { watch: false } });
  for (const step of steps) await (typeof step === 'function' ? step(team) : expectSlack(team, step));
});

const PAIR = { home: 'shop-jobs-a', standby: 'shop-jobs-b' };
const shape = (...words: readonly ShapeWord[]): Setup => ({ file: 'muster', edit: () => formatShape(words) });
const QUEUED: Setup = { ...shape('no-db', 'table', 'lambda', 'mapping', 'queue'), changes: { queues: [PAIR] } };
const leaveJob = ({ app }: Team) =>
  app.services.sqs.seedQueue(app.config.standby, PAIR.standby).send({ MessageBody: 'the job of a test write' });

const REFUSALS: readonly (readonly [string, Setup, (team: Team) => unknown, string, RegExp])[] = [
  ['jobs in the standby', QUEUED, leaveJob, 'unsafe-move', /jobs wait in the queue shop-jobs-b/],
  [
    'a sender of both queues',
    QUEUED,
    ({ app, world }) => connectSender('one-topic', world, app, PAIR),
    'unsafe-move',
    /queues get each job of shop-jobs-a/,
  ],
  [
    'a consumer of a global table’s stream',
    { ...shape('no-db', 'table', 'lambda', 'mapping'), changes: { mappingSource: 'global-table' } },
    () => undefined,
    'stream-repeats',
    /global table’s stream again/,
  ],
  [
    'a table without services',
    shape('no-db', 'table', 'no-compute'),
    () => undefined,
    'nothing-to-stop',
    /names nothing that Muster could stop/,
  ],
];

test.each(REFUSALS)('no view offers a planned move that is refused for %s', async (_, setup, arrange, code, cause) => {
  const team = await deployTeam(setup);
  await arrange(team);
  await check(team);
  expect(await typeCommand(team, 'promote shop')).toMatch(new RegExp(`Nothing was started: .*${cause.source}`));

  const terminal = new TerminalUser(team.world, 'arn:aws:iam::111122223333:user/ana');
  const type = async (words: string, json = false) =>
    (await team.play(() => terminal.type(words, { json, width: 80 }))).out;
  const typedList = await type('status');
  const texts = { ...(await readViews(team)), details: await typeCommand(team, 'status shop details'), typedList };
  for (const [view, text] of Object.entries(texts)) {
    expect.soft(text.replace(/\s+/g, ' '), view).toMatch(cause);
    expect.soft(text, view).toMatch(/would refuse a planned promote|NOT ready/);
    expect.soft(text, view).not.toMatch(/If you promote now|Open promote|ready to promote to [\w-]+\./);
  }
  expect(texts.status).toContain('Muster would refuse a planned promote');
  expect(typedList.split('\n').filter((line) => line.length > 80)).toEqual([]);
  const { applications }: StatusData = JSON.parse(await type('status shop', true));
  expect(applications[0]).toMatchObject({ promote: { ready: false, code }, verdict: { plannedRefusal: { code } } });
});

test('jobs in the standby: the advice names the test write, and a drill promises only a rescue', async () => {
  const team = await deployTeam(QUEUED);
  await check(team);
  expect(await typeCommand(team, 'status shop')).toMatch(/is ready to promote to [\w-]+\.\n.*If you promote now/);

  leaveJob(team);
  await check(team);
  for (const command of ['readiness', 'promote'])
    expect(await typeCommand(team, `${command} shop`)).toMatch(/Muster may be the sender: its test write/);
  expect(await typeCommand(team, 'readiness')).toContain('*No planned move:* shop.');

  await drill(team);
  const messages = team.world.slack.workspace.messages.in(team.config.slack.channel);
  expect(JSON.stringify(messages)).toMatch(/shop could move to [\w-]+ in an outage/);
});

test('a group’s plan names the member that is not ready', async () => {
  const team = await deployTeam({ file: 'aurora', edit: (text) => `${text}\ngroups: { all: [[store, wiki]] }` });
  removeQuota(team);
  await check(team);

  expect(await typeCommand(team, 'plan all')).toMatch(/\*store\* .*The standby is NOT ready/);
});

test('a drill without smoke tests does not doubt the status', async () => {
  const team = await deployTeam({ file: 'database-name', keys: { drill: { smokeTests: undefined } } });
  await check(team);
  await drill(team);

  const texts = team.world.slack.workspace.messages.in(team.config.slack.channel).map(({ text }) => text);
  expect(texts.join()).toMatch(/INCOMPLETE/);
  expect(texts.filter((text) => text.includes('INCOMPLETE')).join()).not.toContain('not known to be ready');
  await expectSlack(team, READY);
});

test('a 404 in both regions points to the health endpoint’s path', async () => {
  const team = await deployTeam({ file: 'serverless', keys: { watch: false } });
  team.failRequests(() => 404);
  await check(team);

  expect(await typeCommand(team, `status ${team.app.name}`)).toMatch(/check the path in verify.healthUrl/i);
});
