import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { parse, parseDocument } from 'yaml';
import { teamOf } from '../../sandbox/rehearsal/scenarios/own-team.ts';
import type { World } from '../../sandbox/world/world.ts';
import { CDK_QUESTION, openFirstHour } from './first-hour-world.ts';
import { AUDIT, findSetupStep, listCommands, PATH } from './readme.ts';
import { READS } from './world.ts';

const INVITE = '/invite @Muster';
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
  verify: { healthUrl: `https://${record}${path}`, writeUrl: `https://${record}/check-write` },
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
function answerAsAna(question: string, { config, slack }: World): string {
  const [app] = Object.values(config.applications);
  const answers: readonly (readonly [RegExp | string, string | undefined])[] = [
    [/^E-mail address/, 'ops@example.com'],
    [/^Deploy now\?/, 'y'],
    [CDK_QUESTION.slice(0, 20), 'y'],
    [/signing secret/i, slack.workspace.spec.signingSecret],
    [/bot (user oauth )?token/i, slack.workspace.spec.botToken],
    [/^Approvers in #incident/, '@ana @bo @chen'],
    [/harmless test write/, app?.verify.writeUrl],
    ...Object.entries(APPROVERS).map(
      ([id, name]) => [`AWS identity of ${name}`, `arn:aws:iam::111122223333:user/${id}`] as const,
    ),
    [/^Send it\? Type yes/, 'yes'],
  ];
  return answers.find(([pattern]) => question.match(pattern))?.[1] ?? expect.unreachable(question);
}

const listManualPaths = (text: string): readonly string[] => text.match(/[\w./-]*\bdocs\/[\w/-]+\.md/g) ?? [];

/** The lines that mention the strategy `stop`, which `doctor` refuses below the mode `move`, and do not defer it. */
const listEarlyStopAdvice = (text: string): readonly string[] =>
  text
    .split('\n')
    .filter((line) => /(strategy|write|to) [`']?stop\b/i.test(line) && !/mode:? move|is to move users/.test(line));

/** Starts a drill in Slack, and returns the channel's text once it has passed. */
async function passDrill(world: World, application: string): Promise<string> {
  const script = { pause: () => world.clock.sleep(1_000), commandGiven() {}, leave: expect.unreachable };
  const asked = { command: 'drill', application, region: REGIONS.standby, reason: 'our first' } as const;
  const isRequested = (): boolean =>
    world
      .operationIds()
      .map(world.operation)
      .some((one) => one?.plan.kind === 'drill' && one.request.requestedAt);
  // On a busy machine, Slack's three seconds can pass. A person then tries again.
  await vi.waitFor(async () => isRequested() || teamOf(world.config).drill(world, script, asked), {
    timeout: 120_000,
    interval: 5_000,
  });

  const reader = world.person('U0ANA');
  return vi.waitFor(
    () => {
      const text = world.slack.workspace.messages
        .in(world.config.slack.channel)
        .map((message) => reader.read(message))
        .join('\n');
      expect(text).toMatch(new RegExp(`All \\d+ checks passed.*\\b${application}\\b`));
      return text;
    },
    { timeout: 240_000, interval: 2_000 },
  );
}

type Effort = Record<'commands' | 'questions', number>;

/** A person who follows the README in an account with this application, and whose typing is counted. */
async function meetAna(name: string, application: object) {
  const typed: string[] = [];
  const transcript: string[] = [];
  let questions = 0;
  const team = await openFirstHour(buildAccount({ [name]: application }), {
    answer: (question) => {
      questions += 1;
      return answerAsAna(question, team.world);
    },
    read: (text) => {
      if (!text.includes(`Type ${INVITE}`)) return;
      typed.push(INVITE);
      Object.assign(channel, { members });
    },
  });
  const { spec } = team.world.slack.workspace;
  const channel = spec.channels[0] ?? expect.unreachable();
  const { members } = channel;
  Object.assign(channel, { members: members.filter((id) => id !== spec.botUserId) });

  async function type(command: string, expectedStatus = 0): Promise<string> {
    // Setup waits for the invitation, so she types it when setup asks.
    if (command !== INVITE) typed.push(command);
    if (command.startsWith('/dr drill')) {
      // The drill's dialog.
      questions += 1;
      return passDrill(team.world, name);
    }
    // install.slow.test.ts runs the two commands that install.
    if (!command.startsWith(MUSTER)) return '';

    const { status, said } = await team.muster(command.slice(MUSTER.length).split(' '));
    if (process.env['TIMELINE']) appendFileSync(process.env['TIMELINE'], `$ ${command}\n${said}\n`);
    expect(status, `${command}\n${said}`).toBe(expectedStatus);
    return said;
  }

  /** Types the commands, and returns what that took. She has no editor: a needed edit would make a command fail. */
  async function follow(commands: readonly string[]): Promise<Effort> {
    typed.length = 0;
    questions = 0;
    for (const command of commands) transcript.push(await type(command));
    expect(typed).toEqual(commands);
    return { commands: typed.length, questions };
  }

  return { ...team, transcript, type, follow };
}

type Ana = Awaited<ReturnType<typeof meetAna>>;

/** A record in us-east-1 is truly not ready for the loss of that region, so the audit must say that, and lead on. */
async function audit({ type, transcript, folder }: Ana, name: string): Promise<void> {
  const [demo = '', real = ''] = listCommands(AUDIT);
  // The demo reads no account, so once is enough.
  if (name === 'shop') await type(demo);
  const said = await type(real, 3);
  expect(said).toMatch(/^Next: needs-home can wait/m);
  transcript.push(said, readFileSync(join(folder, 'audit.html'), 'utf8'));
}

async function expectReady({ world }: Ana, name: string): Promise<void> {
  const ana = world.person('U0ANA');
  const isAboutStatus = (text: string): boolean =>
    /ready to promote|known to be ready/.test(text) && !text.includes('could not read its ledger');
  const readStatus = async (): Promise<string | undefined> => {
    const known = ana.messages().length;
    await ana.type(`/dr status ${name}`);
    return vi.waitUntil(() => ana.messages().slice(known).map(ana.read.bind(ana)).findLast(isAboutStatus), {
      timeout: 30_000,
      interval: 1_000,
    });
  };
  // On a busy machine, Slack's three seconds can pass.
  const status = await vi.waitFor(readStatus, { timeout: 120_000, interval: 5_000 });
  expect(status).toMatch(/(?<!NOT |partly )ready to promote/);
}

/** Follows the README in an account with this application, and returns what each part took. Call it once in a process. */
export async function followReadme(name: string, application: object) {
  const ana = await meetAna(name, application);
  const file = join(ana.folder, 'muster.yaml');
  const commands = listCommands(PATH);
  const drillEnd = commands.findIndex((command) => command.startsWith('/dr drill')) + 1;
  expect(PATH, 'an edit of muster.yaml').not.toMatch(/`[\w.]+: .+?`/);
  await audit(ana, name);

  const toDrill = await ana.follow(commands.slice(0, drillEnd));
  const texts = [...ana.transcript, readFileSync(file, 'utf8')].join('\n');
  expect(ana.transcript.slice(-drillEnd).join('\n')).not.toMatch(/NOT READY|FAILED/);
  expect(listEarlyStopAdvice(texts)).toEqual([]);
  expect(ana.deployments.splice(0)).toEqual(['Muster', 'Home-us-east-1', 'Muster']);

  const toReady = await ana.follow(commands.slice(drillEnd));
  expect(ana.deployments.splice(0)).toEqual(['Stop', 'Muster']);
  await expectReady(ana, name);

  await ana.installNewVersion();
  const upgrade = await ana.follow([/an upgrade, run `(.+?)`/.exec(PATH)?.[1] ?? '']);
  expect(ana.deployments).toEqual(['Muster', 'Stop', 'Home-us-east-1']);

  const allTexts = `${texts}\n${ana.transcript.join('\n')}`;
  expect(allTexts).not.toMatch(/undefined|FILL IN|record for now|adopt-record/);
  expect(listManualPaths(allTexts).length).toBeGreaterThan(5);
  expect(listManualPaths(allTexts).filter((path) => !existsSync(join(ana.folder, path)))).toEqual([]);
  return { ana, effort: { toDrill, toReady, upgrade }, written: parse(readFileSync(file, 'utf8')).applications[name] };
}

/** A pull request and its pipeline, with a role that is denied Slack's secrets, in a checkout without cdk.json. */
export async function changeFromPipeline({ world, folder, deployments, follow, type }: Ana): Promise<void> {
  const file = join(folder, 'muster.yaml');
  const text = readFileSync(file, 'utf8').replace(/^ {4}standby: us-west-2.*\n/m, '$&    bake_minutes: 45\n');
  writeFileSync(file, text);
  rmSync(join(folder, 'cdk.json'));
  const files = readdirSync(folder);
  deployments.length = 0;
  world.rules.push(({ caller, input }) =>
    caller.name.startsWith('person:') && String(input['SecretId']).includes('muster/slack-')
      ? { kind: 'error', latency_ms: 0, code: 'AccessDeniedException', message: 'not authorized', status: 400 }
      : undefined,
  );

  const known = world.calls.length;
  expect(await type(`${MUSTER}setup --plan`, 3)).toMatch(/~ applications\.\w+\.bake_minutes: 30 → 45/);
  expect(await type(`${MUSTER}setup --plan --mode drill`, 3)).toContain('.mode: move → drill');
  const actions = world.calls
    .slice(known)
    .flatMap(({ caller, action }) => (caller.name === 'person:ana' ? action : []));
  expect(actions).toContain('DescribeStacks');
  expect(actions.filter((action) => !READS.test(action) || /Secret|Query|GetItem/.test(action))).toEqual([]);
  expect([readFileSync(file, 'utf8'), readdirSync(folder), deployments]).toEqual([text, files, []]);

  const commands = [findSetupStep('deploy-muster.yaml'), `${MUSTER}setup --plan`];
  expect(await follow(commands)).toEqual({ commands: 2, questions: 0 });
  expect([readFileSync(file, 'utf8'), readdirSync(folder), deployments]).toEqual([text, files, ['Muster']]);
}

/** While Slack is down, an approver loses his vote, and then Muster its rights. Only the checks afterwards fail. */
export async function switchOffWithoutSlack({ world, folder, deployments, type }: Ana): Promise<void> {
  const file = parseDocument(readFileSync(join(folder, 'muster.yaml'), 'utf8'));
  file.setIn(['people', Object.keys(file.toJS().people).at(-1), 'approver'], false);
  writeFileSync(join(folder, 'muster.yaml'), String(file));
  deployments.length = 0;
  world.slack.faults.set('503');

  expect(await type(`${MUSTER}setup`, 1)).toMatch(/is no longer an approver.*Muster runs with.*slack-status\.com/s);
  expect(deployments.splice(0)).toEqual(['Muster']);
  expect(await type(`${MUSTER}setup --mode observe`, 1)).toMatch(
    /move → observe.*Muster runs with.*slack-status\.com/s,
  );
  expect(deployments).toContain('Muster');
}

/** None of the three needs an edit. */
export const GOAL = {
  toDrill: { commands: 5, questions: 6 },
  toReady: { commands: 1, questions: 6 },
  upgrade: { commands: 1, questions: 1 },
};
