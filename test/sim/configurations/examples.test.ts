import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Closure } from '../../../sandbox/application/admission.ts';
import { lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { expectTranscript, recordChapter } from '../wording/transcript.ts';
import { listStreamEvents, setStage } from '../world.ts';

const FOLDER = 'examples/configs';
/** How long each example then runs on its schedules. `npm run test:week` sets it. */
const QUIET_HOURS = Number(process.env['QUIET_HOURS'] ?? 0);
/** An hour before the daily self-test. */
const START_MS = Date.parse('2026-11-20T08:14:00Z');
/** The warnings that follow from an example's design: a cold standby behind an accelerator, without a certificate. */
const FIRST_WARNINGS: Readonly<Record<string, RegExp>> = {
  'accelerator.yaml': /^warn: (Global Accelerator avoids eu-central-1|verify.(health|write)Url uses http:)/,
};

const COLD_FILES = ['accelerator.yaml', 'database-name.yaml', 'eks.yaml'];

/** A drill cannot send an HTTP smoke test to a load balancer that is closed to Muster. */
const withLambdaSmokeTest = (text: string): string =>
  text.replace(/smokeTests:.*/, 'smokeTests: [{ kind: lambda, name: order, function: pay-smoke-test }]');

async function deployExample(file: string, closed?: Closure, edit = (text: string): string => text) {
  const config = parseConfigOrThrow(edit(readFileSync(`${FOLDER}/${file}`, 'utf8')));
  const stage = await setStage(file, () => config, [], { start_ms: START_MS, isWatched: true, changes: { closed } });
  const { world } = stage;
  const [app] = world.applications;
  if (app === undefined) throw new Error(`${file} has no application`);
  const listPosts = (): readonly string[] =>
    world.slack.workspace.messages.in(config.slack.channel).map(({ text }) => text);
  return {
    ...stage,
    app,
    listPosts,
    checkReadiness: () => stage.play(() => world.lambda.invoke(app.config.standby, 'muster-readiness', {})),
    /** Returns the findings of all runs so far. */
    listFindings: (): readonly string[] =>
      world.applications
        .flatMap(({ name }) => listStreamEvents(world, world.streams.ready(name)))
        .flatMap((event) =>
          event.type === 'readiness-changed'
            ? event.data.state.findings.map(({ verdict, what }) => `${verdict}: ${what}`)
            : [],
        ),
    askStatus: async (): Promise<string> => {
      const postCount = listPosts().length;
      await stage.play(() =>
        world.person(Object.values(config.people)[0]?.slack[0] ?? '').type(`/dr status ${app.name}`),
      );
      await stage.pass(25);
      return listPosts().slice(postCount).join('\n');
    },
  };
}

async function expectPromoteWording(file: string, example: Awaited<ReturnType<typeof deployExample>>): Promise<void> {
  const { world, config, script, app, play, pass } = example;
  const { home, standby } = app.config;
  await pass(30);
  const chapter = await recordChapter(example, 'succeeded', async () => {
    world.lose(home);
    await pass(120);
    const asked = { command: 'promote', application: app.name, region: standby, reason: 'a test' } as const;
    expect(await play(() => teamOf(config).move(world, script, asked))).toBe(true);
    return lastOf(world, 'promote', app.name);
  });
  expect(chapter.texts.join('\n'), 'a command that stops the serving region').not.toMatch(
    new RegExp(`--region ${standby} .*--(desired-count|desired-capacity|replicas) 0`),
  );
  await expectTranscript(`examples/${file.replace('.yaml', '')}`, `promote, with ${FOLDER}/${file}. ${home} is lost.`, [
    chapter,
  ]);
}

const DEPLOYMENTS: readonly (readonly [title: string, deployment: Parameters<typeof deployExample>])[] = [
  ...readdirSync(FOLDER).map((file): (typeof DEPLOYMENTS)[number] => [
    file,
    [file, file === 'cloudfront.yaml' ? '403' : undefined],
  ]),
  [
    'cloudfront.yaml, closed by 403,',
    ['cloudfront.yaml', '403', (text) => withLambdaSmokeTest(text).replace(/ +headers:.*/, '')],
  ],
  ['cloudfront.yaml, closed by drop,', ['cloudfront.yaml', 'drop', withLambdaSmokeTest]],
];

test.each(DEPLOYMENTS)(
  '%s is ready, passes its drill, and has no new finding',
  { timeout: (10 + QUIET_HOURS) * 60_000 },
  async (title, deployment) => {
    const example = await deployExample(...deployment);
    const { world, config, script, play, pass, until, checkReadiness, listFindings, listPosts, askStatus } = example;
    await checkReadiness();
    const listNewFindings = () => listFindings().filter((text) => !FIRST_WARNINGS[title]?.test(text));
    await pass(120);
    expect.soft(listNewFindings()).toEqual([]);
    expect
      .soft(await askStatus())
      .toContain(COLD_FILES.includes(title) ? 'no drill has seen it serve' : 'is ready to promote');

    for (const app of world.applications) {
      await play(() =>
        teamOf(config).drill(world, script, {
          command: 'drill',
          application: app.name,
          region: app.config.standby,
          reason: 'a test',
        }),
      );
      const findEnd = () => lastOf(world, 'drill', app.name)?.ended;
      await until(() => findEnd() !== undefined, 1_800);
      expect(findEnd()?.why).toContain('The drill PASSED');
      expect(
        listStreamEvents(world, world.streams.watch(app.name)).filter(({ data }) => 'ts' in data),
        'alerts',
      ).toEqual([]);
    }
    if (QUIET_HOURS === 0) return title === deployment[0] ? expectPromoteWording(title, example) : undefined;

    await pass(120);
    const postCount = listPosts().length;
    for (let hour = 1; hour <= QUIET_HOURS; hour += 1) {
      await pass(3_600);
      // The calls of a week would fill the memory.
      Object.assign(world.calls, { length: 0 });
      const posts = listPosts()
        .slice(postCount)
        .filter((text) => !text.startsWith('Self-test: passed'));
      expect({ findings: listNewFindings(), posts }, `hour ${hour}`).toEqual({
        findings: [],
        posts: [],
      });
    }
    expect(listStreamEvents(world, world.streams.ready('_runs')).length).toBeGreaterThan(QUIET_HOURS);
    expect(await askStatus()).toContain('is ready to promote');
  },
);

test('readiness fails if a configured Kubernetes Deployment has been deleted', async () => {
  const { world, checkReadiness, listFindings } = await deployExample('eks.yaml');
  const { eks } = world.services;
  // The sandbox's users ask for the pods every second, so only Kubernetes' API loses them.
  const pods = eks.findDeployment('eu-west-1', { cluster: 'main', namespace: 'pay', deployment: 'web' });
  eks.findDeployment = () => pods;
  eks.findCluster('eu-west-1', 'main')?.deployments.clear();
  eks.findCluster('eu-central-1', 'spare')?.deployments.clear();
  await checkReadiness();
  for (const region of ['eu-west-1', 'eu-central-1'])
    expect(listFindings()).toContainEqual(expect.stringMatching(`^fail: .*web in ${region}`));
});

test('readiness warns if the load balancers reject an outdated verify.headers secret', async () => {
  const { world, app, checkReadiness, listFindings, pass } = await deployExample('cloudfront.yaml', '403');
  const { home, standby, verify } = app.config;
  world.services.secrets.createSecret({ name: verify.headers?.secret ?? '', region: standby, value: '{"x-old":"1"}' });
  await pass(61);
  await checkReadiness();
  expect(listFindings()).toEqual([
    ...[home, standby].map((region) => `warn: ${region} refuses verify.headers (HTTP 403)`),
    'warn: verify.writeUrl answers HTTP 401, so no move could be verified',
  ]);
  expect(JSON.stringify(listStreamEvents(world, world.streams.ready(app.name)))).toContain(
    `the health endpoint, because the load balancer in ${standby} is closed to Muster`,
  );
});
