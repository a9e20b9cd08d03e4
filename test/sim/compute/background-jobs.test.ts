import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import type { Config } from '../../../core/base/config/schema.ts';
import { renderMessage } from '../../../simulator/slack/render.ts';
import { openCliWorld } from '../../cli/world.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { buildShape, formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const LINE = '- { home: shop-jobs-a, standby: shop-jobs-b }';
const PLAN_WARNING = 'expire after 4 days, until muster.yaml lists shop-jobs-a';

/** Returns what `init` writes for a web service, a backend in Cloud Map, a scheduler and a consumer. */
async function draftConfig(): Promise<Config> {
  const account = parse(formatShape(['aurora-cluster', 'ecs']));
  for (const [name, count] of Object.entries({ pricing: 2, scheduler: 1, consumer: 2 })) {
    const place = { cluster: 'shop', service: name };
    const [active, idle] = [count, 0].map((desired) => ({ min: desired, desired, max: count }));
    account.applications.shop.services.push({ kind: 'ecs', name, home: place, standby: place, active, idle });
  }
  account.applications.shop.queues = [{ home: 'jobs', standby: 'jobs' }];
  const cli = await openCliWorld(() => account);
  onTestFinished(() => cli.close());

  const { operations } = cli.world.services.ecs.service;
  const { DescribeServices } = operations;
  const serviceRegistries = [{ registryArn: `arn:aws:servicediscovery:${HOME}:111122223333:service/srv-pricing` }];
  Object.assign(operations, {
    DescribeServices: (...asked: Parameters<NonNullable<typeof DescribeServices>>) => {
      const { services } = (DescribeServices?.(...asked) ?? {}) as { services: { serviceName: string }[] };
      return { services: services.map((one) => (one.serviceName === 'pricing' ? { ...one, serviceRegistries } : one)) };
    },
  });

  const people = ['Ana:U0ANA', 'Bo:U0BO', 'Chen:U0CHEN'].flatMap((person) => ['--approver', person]);
  const slack = ['--team', 'T0MUSTER1', '--channel', 'C0INCIDENT'];
  const said = await cli.muster(['init', '--home', HOME, '--standby', STANDBY, ...slack, ...people]);
  expect(said, said.err).toMatchObject({ status: 0 });
  const file = parse(await readFile(join(cli.folder, 'muster.yaml'), 'utf8'));
  return parseConfigOrThrow(JSON.stringify({ ...file, slack: account.slack }));
}

test('with init’s file, a scheduler runs once, the backend stays up, and no queue is warned of', async () => {
  const config = await draftConfig();
  expect(config.applications['shop']?.queues).toEqual([{ home: 'jobs', standby: 'jobs' }]);

  const brokenRules = await tellStory(config, async (story) => {
    const { clock, services } = story.world;
    const runs = (service: string, region: string) => services.ecs.executingTasks(region, 'shop', service) > 0;
    const harms = new Set<string>();
    const sample = (): void => {
      for (const worker of ['scheduler', 'consumer'])
        if (runs(worker, HOME) && runs(worker, STANDBY)) harms.add(`${worker} runs twice`);
      for (const [region = '', write] of story.readUsers().map((one) => one.split(' ')))
        if (write?.startsWith('ok') && !runs('pricing', region)) harms.add(`users miss the backend in ${region}`);
      clock.after(2000, sample);
    };
    sample();

    expect((await story.run('drill shop'))?.ended?.outcome).toBe('succeeded');
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(3);
    expect([runs('scheduler', STANDBY), runs('consumer', STANDBY)]).toEqual([true, true]);

    expect((await story.run('failback shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(3);
    expect([runs('scheduler', HOME), runs('consumer', HOME)]).toEqual([true, true]);
    expect(await checkReadiness(story)).not.toContain('the queue jobs');
    expect([...harms]).toEqual([]);
  });
  expect(brokenRules).toEqual([]);
});

/** Plays a story in which the application has a queue that its file lacks, until people deploy the line. */
async function playUnlisted(words: readonly ShapeWord[], tell: (story: Story) => Promise<void>): Promise<void> {
  const changes = { queues: [{ home: 'shop-jobs-a', standby: 'shop-jobs-b' }] };
  const redeploys = () => buildShape([...words, 'queue']);
  expect(await tellStory(buildShape(words), tell, { changes, redeploys })).toEqual([]);
}

async function checkReadiness(story: Story): Promise<string> {
  await story.world.lambda.invoke(STANDBY, 'muster-readiness', {});
  return story.look('readiness shop');
}

test('a queue that only a mapping reads refuses a live drill, until its line is deployed', () =>
  playUnlisted(['aurora', 'lambda', 'mapping'], async (story) => {
    expect(await checkReadiness(story)).toContain(LINE);
    expect(await story.look('drill shop live')).toContain('a live drill would leave jobs behind in shop-jobs-a');

    await story.world.updates.deploy();
    expect(await story.ask('drill shop live')).not.toContain(PLAN_WARNING);
  }));

test('each real move goes on, and its plans and the channel name the unlisted queue', () =>
  playUnlisted(['aurora', 'ecs'], async (story) => {
    await checkReadiness(story);
    for (const command of ['promote', 'failback']) {
      expect(await story.ask(`${command} shop`)).toContain(PLAN_WARNING);
      await story.people.attend('approve', 30);
      await story.wait(3);
    }

    for (const { facts } of story.listOperations().flatMap(({ rounds }) => rounds))
      expect(facts.warnings?.filter((warning) => warning.includes(PLAN_WARNING))).toHaveLength(1);
    const { slack, config } = story.world;
    const posts = slack.workspace.messages.in(config.slack.channel).map((message) => renderMessage(message));
    expect(posts.flatMap((text) => text.match(/(?<=has left any jobs of the queue )\S+ in [\w-]+/g) ?? [])).toEqual([
      `shop-jobs-a in ${HOME}`,
      `shop-jobs-b in ${STANDBY}`,
    ]);
  }));

test('a forced plan names the unlisted queue, and the channel names it when home returns', () =>
  playUnlisted(['aurora', 'ecs', 'worker'], async (story) => {
    await checkReadiness(story);
    story.setHomeServes(false);
    await story.wait(3);
    expect(await story.ask('promote shop')).toContain(PLAN_WARNING);
    await story.people.attend('approve', 30);
    await story.wait(2);
    expect(await story.look('readiness shop')).toContain(LINE);

    const returned_ms = story.now_ms();
    story.setHomeServes(true);
    await story.wait(4);
    expect(story.readSlack(returned_ms)).toContain(`has left any jobs of the queue shop-jobs-a in ${HOME}`);
  }));
