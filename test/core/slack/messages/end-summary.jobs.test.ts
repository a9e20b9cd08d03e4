import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { formatGroupEndLines } from '../../../../core/groups/end-lines.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { renderReportMarkdown } from '../../../../core/report/markdown.ts';
import { buildReport } from '../../../../core/report/report.ts';
import { summarizeEnd } from '../../../../core/slack/messages/end-summary.ts';
import { formatJobsLines } from '../../../../core/slack/messages/measured.ts';
import { describeEnd } from '../../../../core/terminal/operation-screen.ts';
import { buildTestConfig, getShop, hashText } from '../../fixture.ts';
import { buildPromote, jobsNoted, SHOP_WITH_QUEUE } from '../../jobs.ts';
import { endedPromote } from '../../messages-world.ts';

/** A promote after which users are served, and no row is lost. */
const SERVED = endedPromote({}, { rpo_s: 0, noStandbySince: null }).operation();

/** Returns what Slack, a group's message, the terminal and the report say of a promote that has lost no row. */
function renderViews(promote: Operation, deployedApp: ApplicationConfig = SHOP_WITH_QUEUE) {
  const { ended, steps, users } = SERVED;
  if (ended === undefined) throw new Error('the promote has ended');
  const move = { ...promote, ended, steps, users };
  const config = { ...buildTestConfig(), applications: { shop: deployedApp } };
  const history = { events: [], votes: [], headMac: '' };
  const { result, advice } = summarizeEnd(move, ended, config, ended.at);
  const screen = describeEnd(move, ended, config, ended.at);
  return {
    slack: [...result, ...advice].join('\n'),
    group: formatGroupEndLines([move], config, true).join('\n'),
    terminal: [...screen.result, ...screen.toDos].join('\n'),
    report: renderReportMarkdown(buildReport(move, history, config, { findings: [], pastRuns: [] }, hashText)),
  };
}

function withUnlistedQueue(move: Operation): Operation {
  const choices = move.request.choices.map((choice) => ({
    ...choice,
    facts: { ...choice.facts, earlier: { ...choice.facts.earlier, unlistedQueues: ['orders'] } },
  }));
  return { ...move, request: { ...move.request, choices } } as Operation;
}

const UNLISTED = withUnlistedQueue(buildPromote([], getShop()));

test.each([
  ['are not counted yet', buildPromote(), SHOP_WITH_QUEUE, 'an unknown number may still wait in us-east-1'],
  [
    'wait',
    buildPromote([jobsNoted(450, { state: 'waiting', waiting: 1500 })]),
    SHOP_WITH_QUEUE,
    '12 have followed to us-west-2, and about 1,500 waited',
  ],
  [
    'are blocked',
    buildPromote([jobsNoted(450, { state: 'blocked', sent: 0, waiting: 3 })]),
    SHOP_WITH_QUEUE,
    'about 3 waited in us-east-1',
  ],
  ['lie in a queue that the file lacks', UNLISTED, getShop(), 'an unknown number may still wait in us-east-1'],
])('while jobs %s, no view says that nothing was lost or is needed', (_, move, app, text) => {
  const views = renderViews(move, app);

  for (const view of Object.values(views)) {
    expect(view).toContain(text);
    expect(view).not.toMatch(
      /Muster knows of nothing else|writes lost:\*? none(?!, but jobs may be left in us-east-1)/i,
    );
  }
});

test('once jobs have followed, every view says how many', () => {
  const views = renderViews(buildPromote([jobsNoted(450)]));

  for (const view of Object.values(views))
    expect(view).toContain('12 have followed to us-west-2, and none waited in us-east-1 at 2026-11-20 23:21:30 UTC.');
  expect(views.slack).toMatch(/\*Writes lost:\* none\.\n.*Muster knows of nothing else/s);
});

const DEAD_ARN = 'arn:aws:sqs:us-east-1:111122223333:orders_dead_letters';
const REDRIVE = `aws sqs start-message-move-task --region us-east-1 --source-arn ${DEAD_ARN}`;

test.each([
  [{ count: 64 }, '64 jobs have FAILED into the dead-letter queue orders_dead_letters since the request.', true],
  [
    { count: 7, mayBeOlder: true },
    'found 7 jobs in the dead-letter queue orders_dead_letters, which may be older',
    true,
  ],
  [{ count: 64, isEmpty: true }, 'orders_dead_letters since the request. It is empty now.', false],
  [{ count: undefined }, 'Muster could not count the dead-letter queue orders_dead_letters.', false],
] as const)('every view has the dead letters %o, and the redrive while it is due', (dead, text, isRedriveDue) => {
  const views = renderViews(buildPromote([jobsNoted(450, { dead: { arn: DEAD_ARN, ...dead } })]));

  for (const [name, view] of Object.entries(views)) {
    const plain = view.replaceAll('\\_', '_');
    expect(plain, name).toContain(text);
    expect(plain.includes(REDRIVE), name).toBe(isRedriveDue);
    expect(plain, name).not.toMatch(/writes lost:\*? none(?!, but)/i);
  }
});

test('a group adds up its jobs, for each home region', () => {
  const [move, other] = [buildPromote([jobsNoted(450)]), buildPromote([jobsNoted(450, { region: 'eu-west-1' })])];

  expect(formatJobsLines([move, { ...other, plan: { ...other.plan, from: 'eu-west-1' } }, move])).toEqual([
    expect.stringContaining('24 have followed to us-west-2, and none waited in us-east-1'),
    expect.stringContaining('12 have followed to us-west-2, and none waited in eu-west-1'),
  ]);
});

test('without queues, no view speaks of jobs', () => {
  expect(Object.values(renderViews(buildPromote([], getShop()), getShop())).join()).not.toMatch(/Jobs|jobs may/);
});

test('people are asked to act only while Muster cannot forward', () => {
  expect(renderViews(UNLISTED, getShop()).slack).toContain('the line that readiness gives to queues');
  expect(renderViews(buildPromote(), { ...SHOP_WITH_QUEUE, mode: 'drill' }).slack).toContain(
    'mode: move in muster.yaml',
  );

  const { slack } = renderViews(UNLISTED, SHOP_WITH_QUEUE);
  expect(slack).toContain('Muster keeps trying to forward the jobs in us-east-1');
  expect(slack).not.toContain('Do this now');
});
