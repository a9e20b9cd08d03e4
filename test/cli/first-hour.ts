import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { parse } from 'yaml';
import { teamOf } from '../../sandbox/rehearsal/scenarios/own-team.ts';
import type { World } from '../../sandbox/world/world.ts';
import type { WorkspaceSpec } from '../../simulator/slack/model.ts';
import { blocksOf } from '../contract/markdown.ts';
import { ROOT } from '../contract/sources.ts';
import { openFirstHour } from './first-hour-world.ts';

const README = readFileSync(join(ROOT, 'README.md'), 'utf8');
const SECTION = /^## Use it for your application\n(.*?)^## /ms.exec(README)?.[1] ?? '';
const COMMANDS = blocksOf(SECTION, 'sh')
  .flatMap((block) => block.trim().split('\n'))
  .map((line) => line.replace(/\s+#.*$/, ''));
/** What the README's paragraph on the first drill has in backticks. */
const TOWARDS_DRILL = [...(/^For the first drill.*/m.exec(SECTION)?.[0] ?? '').matchAll(/`(.+?)`/g)].map(
  ([, words = '']) => words,
);
const MUSTER = 'npx --no-install muster ';

const REGIONS = { home: 'us-east-1', standby: 'us-west-2' };
const inBoth = <T>(build: (region: string) => T) => ({ home: build(REGIONS.home), standby: build(REGIONS.standby) });
const buildFront = (record: string, toTarget: (region: string) => string, path: string) => ({
  traffic: {
    strategy: 'record',
    record,
    hostedZoneId: 'Z0EXAMPLE',
    ...inBoth((region) => ({ target: toTarget(region) })),
  },
  verify: { healthUrl: `https://${record}${path}` },
});

export const SHOP = {
  ...REGIONS,
  database: { kind: 'aurora-global', globalCluster: 'prod', home: 'prod-a', standby: 'prod-b', maxLoss_s: 30 },
  services: [
    {
      kind: 'ecs',
      name: 'web',
      ...inBoth((region) => ({
        cluster: 'prod',
        service: 'web',
        targetGroupArn: `arn:aws:elasticloadbalancing:${region}:111122223333:targetgroup/web/0123456789abcdef`,
      })),
      active: { min: 4, desired: 6, max: 24 },
      idle: { min: 1, desired: 1, max: 2 },
    },
  ],
  ...buildFront('shop.example.com', (region) => `shop-111.${region}.elb.amazonaws.com`, '/healthz'),
};
export const API = {
  ...REGIONS,
  database: 'none',
  data: [{ kind: 'dynamodb-table', name: 'orders' }],
  services: [{ kind: 'lambda', name: 'api', ...inBoth(() => ({ functions: ['handler'] })) }],
  ...buildFront(
    'api.example.com',
    (region) => `d-${region.replaceAll('-', '')}.execute-api.${region}.amazonaws.com`,
    '/',
  ),
};
const APPROVERS = { ana: 'Ana Souza', bo: 'Bo Larsen', chen: 'Chen Wei' };

const buildAccount = (applications: object) => ({
  version: 1,
  deployment: { protected: true },
  slack: { team_id: 'T0EXAMPLE', app_id: 'A0EXAMPLE', channel: 'C0INCIDENT' },
  people: Object.fromEntries(
    Object.entries(APPROVERS).map(([id, name]) => [id, { name, slack: `U0${id.toUpperCase()}`, approver: true }]),
  ),
  applications,
});

/** Answers only what the account cannot show: the team's decisions, its secrets, and who is who. */
function answerAsAna(question: string, slack: WorkspaceSpec): string {
  const answers: readonly (readonly [RegExp, string])[] = [
    [/^Home region/, REGIONS.home],
    [/^Standby region/, REGIONS.standby],
    [/^Approver \d/, Object.values(APPROVERS)[Number(/\d/.exec(question)) - 1] ?? ''],
    [/^Which approver are you/, 'Ana'],
    [/^E-mail address/, 'ops@example.com'],
    [/^Web address of your copy/, ''],
    [/Does api run without a database/, 'y'],
    [/^Deploy .*now\?/, 'y'],
    [/signing secret/i, slack.signingSecret],
    [/bot (user oauth )?token/i, slack.botToken],
    [/^Channel for operations/, 'incident'],
    [/^Is .*\? \[y\/N\]/, 'y'],
  ];
  return answers.find(([pattern]) => pattern.test(question))?.[1] ?? expect.unreachable(question);
}

const listManualPaths = (text: string): readonly string[] => text.match(/[\w./-]*\bdocs\/[\w/-]+\.md/g) ?? [];

/** The lines that mention the strategy `stop`, which `doctor` refuses below the mode `move`, and do not defer it. */
const listEarlyStopAdvice = (text: string): readonly string[] =>
  text.split('\n').filter((line) => /(strategy|write|to) [`']?stop\b/i.test(line) && !line.includes('mode: move'));

/** Starts a drill of each application in Slack, and returns the channel's text once all have passed. */
async function passDrills(world: World, applications: readonly string[]): Promise<string> {
  const script = { pause: () => world.clock.sleep(1_000), commandGiven() {}, leave: expect.unreachable };
  for (const application of applications) {
    const asked = { command: 'drill', application, region: REGIONS.standby, reason: 'our first' } as const;
    const isRequested = (): boolean =>
      world
        .operationIds()
        .map(world.operation)
        .some((one) => one?.application === application && one.plan.kind === 'drill' && one.request.requestedAt);
    // On a busy machine, Slack's three seconds can pass. A person then tries again.
    await vi.waitFor(async () => isRequested() || teamOf(world.config).drill(world, script, asked), {
      timeout: 120_000,
      interval: 5_000,
    });
  }

  const reader = world.person('U0ANA');
  return vi.waitFor(
    () => {
      const text = world.slack.workspace.messages
        .in(world.config.slack.channel)
        .map((message) => reader.read(message))
        .join('\n');
      for (const name of applications) expect(text).toMatch(new RegExp(`All \\d+ checks passed.*\\b${name}\\b`));
      return text;
    },
    { timeout: 240_000, interval: 2_000 },
  );
}

/** Follows the README in an account with these applications, and returns what that took. Call it once in a process. */
export async function followReadme(applications: object): Promise<Record<'commands' | 'questions' | 'edits', number>> {
  const effort = { commands: 0, questions: 0, edits: 0 };
  const transcript: string[] = [];
  const { world, folder, muster } = await openFirstHour(buildAccount(applications), (question) => {
    effort.questions += 1;
    return answerAsAna(question, world.slack.workspace.spec);
  });
  const file = join(folder, 'muster.yaml');

  const type = async (command: string): Promise<void> => {
    effort.commands += 1;
    // install.slow.test.ts runs the two commands that install.
    if (!command.startsWith(MUSTER)) return;
    // The demo reads no account, so once is enough.
    if (command.includes('--demo') && 'api' in applications) return;
    const { status, said } = await muster(command.slice(MUSTER.length).split(' '));
    if (process.env['TIMELINE']) appendFileSync(process.env['TIMELINE'], `$ ${command}\n${said}\n`);
    if (!command.includes('--demo')) transcript.push(said);

    // A record in us-east-1 is truly not ready for the loss of that region, so the audit must say that, and lead on.
    const isAudit = command.includes('audit --home');
    expect(status, `${command}\n${said}`).toBe(isAudit ? 3 : 0);
    if (!command.includes('audit')) expect(said).not.toMatch(/NOT READY|FAILED/);
    if (isAudit) expect(said).toMatch(/^Next: needs-home can wait/m);
  };
  const edit = (pattern: RegExp, replacement: string): void => {
    const text = readFileSync(file, 'utf8');
    effort.edits += text.match(pattern)?.length ?? 0;
    writeFileSync(file, text.replaceAll(pattern, replacement));
  };

  for (const command of COMMANDS) await type(command);

  expect(TOWARDS_DRILL).toEqual(['mode: drill', 'deployment.observeOnly', `${MUSTER}setup`, '/dr drill shop']);
  edit(/^ {4}mode: observe/gm, '    mode: drill');
  edit(/^ {2}observeOnly:.*\n/gm, '');
  await type(`${MUSTER}setup`);

  // The drill is one command, and its dialog one question.
  effort.commands += 1;
  effort.questions += 1;
  transcript.push(await passDrills(world, Object.keys(applications)));

  const texts = [...transcript, readFileSync(file, 'utf8'), readFileSync(join(folder, 'audit.html'), 'utf8')].join(
    '\n',
  );
  expect(listEarlyStopAdvice(texts)).toEqual([]);
  expect(texts).not.toMatch(/undefined|FILL IN|record for now/);
  expect(listManualPaths(texts).length).toBeGreaterThan(10);
  expect(listManualPaths(texts).filter((path) => !existsSync(join(folder, path)))).toEqual([]);

  const { shop, api } = parse(readFileSync(file, 'utf8')).applications;
  expect(shop.database).toMatchObject({ globalCluster: 'prod', writesThrough: 'cluster' });
  if ('api' in applications) expect(api).toMatchObject({ database: 'none', data: API.data, services: API.services });
  return effort;
}
