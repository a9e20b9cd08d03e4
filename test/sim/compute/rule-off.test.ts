import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import type { Trouble } from '../../../sandbox/explorer/stage.ts';
import { Work } from '../../../sandbox/explorer/work/work.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import type { FaultOf } from '../../../simulator/aws/latency.ts';
import { AT_HOME, countCalls, getMove, IN_STANDBY, loseHome } from '../exits/failing-call.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const CORE = { tags: ['core'] };
const SERVERLESS: readonly ShapeWord[] = ['no-db', 'lambda', 'table', 'rule'];
const RULES = { 'us-east-2': 'shop-order-placed-a', 'us-west-2': 'shop-order-placed-b' } as const;
const NO_LOSS = { once: expect.any(Number) };

const deny = (action: string, region: keyof typeof RULES): Trouble => ({
  hinders: ['capacity'],
  begin: ({ world: { rules } }) => {
    const denial = {
      kind: 'error',
      code: 'AccessDeniedException',
      status: 400,
      message: 'denied',
      latency_ms: 20,
    } as const;
    const fault: FaultOf = (call) => (call.action === action && call.region === region ? denial : undefined);
    rules.push(fault);
    return () => void rules.splice(rules.indexOf(fault), 1);
  },
});

const callRule = (story: Story, action: string, region: keyof typeof RULES) =>
  story.callByHand(region, story.world.services.eventbridge.service, action, { Name: RULES[region] });

async function type({ world }: Story, line: string, options = {}): Promise<string> {
  return (await new TerminalUser(world, 'arn:aws:iam::111122223333:user/ana').type(line, options)).out;
}

async function readVerdict(story: Story): Promise<string> {
  await story.wait(1.5);
  await story.world.lambda.invoke('us-west-2', 'muster-readiness', {});
  return JSON.parse(await type(story, 'readiness shop', { json: true })).applications[0].verdict.answer;
}

function startWork(story: Story): Work {
  story.work = new Work(story.world, story.app);
  return story.work;
}

test('if AWS refuses the standby’s rule, a planned move stops nothing, and loses no event', CORE, async () => {
  const brokenRules = await tellStory(buildShape(SERVERLESS), async (story) => {
    const work = startWork(story);
    await story.begin('rule-denied', deny('EnableRule', 'us-west-2'));

    expect((await story.run('promote shop'))?.ended?.outcome).toBe('aborted');
    expect((await work.settle(1)).events).toEqual(NO_LOSS);
    expect(story.readUsers()).toEqual(AT_HOME);
    expect(story.history.filter(({ isDown }) => isDown)).toEqual([]);
    expect(story.readSlack()).toContain('Enable the rule order-placed in us-west-2 yourself');
  });
  expect(brokenRules).toEqual([]);
});

test.each<ShapeWord>(['aurora-cluster', 'replica'])(
  '%s: that refusal also comes before the writer moves',
  async (database) => {
    const brokenRules = await tellStory(buildShape([database, 'lambda', 'rule']), async (story) => {
      await story.begin('rule-denied', deny('EnableRule', 'us-west-2'));
      expect((await story.run('promote shop'))?.ended?.outcome).toBe('aborted');
      expect(story.history.filter(({ isDown }) => isDown)).toEqual([]);
    });
    expect(brokenRules).toEqual([]);
  },
);

test('a failback waits until people have enabled home’s rule, and then loses no event', async () => {
  const brokenRules = await tellStory(buildShape(['aurora', 'ecs', 'rule']), async (story) => {
    await story.run('promote shop');
    await story.wait(12);
    const work = startWork(story);
    const heal = await story.begin('rule-denied', deny('EnableRule', 'us-east-2'));

    await story.ask('failback shop');
    await story.attendUntil(({ steps }) => steps.get('scale-out')?.status === 'paused');
    expect(story.readUsers()).toEqual(IN_STANDBY);

    heal();
    await callRule(story, 'EnableRule', 'us-east-2');
    await story.begin('rule-denied', deny('EnableRule', 'us-east-2'));
    await story.people.attend('approve', 20);
    expect(getMove(story).ended?.outcome).toBe('succeeded');
    expect((await work.settle(4)).events).toEqual(NO_LOSS);
  });
  expect(brokenRules).toEqual([]);
});

test('a move that goes back disables the rule that it has enabled early', async () => {
  const brokenRules = await tellStory(buildShape(SERVERLESS), async (story) => {
    await story.begin('stop-denied', deny('PutFunctionConcurrency', 'us-east-2'));
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('failed');
    await story.wait(1);

    expect(countCalls(story, 'EnableRule')).toBe(1);
    expect(await callRule(story, 'DescribeRule', 'us-west-2')).toMatchObject({ State: 'DISABLED' });
    expect(await callRule(story, 'DescribeRule', 'us-east-2')).toMatchObject({ State: 'ENABLED' });
  });
  expect(brokenRules).toEqual([]);
});

test('a rescue goes on without the rule, pages once, and reports for how long it was off', CORE, async () => {
  const brokenRules = await tellStory(buildShape(SERVERLESS), async (story) => {
    const work = startWork(story);
    const heal = await story.begin('rule-denied', deny('EnableRule', 'us-west-2'));
    await loseHome(story);

    const move = await story.run('promote shop');
    expect(story.readUsers()).toEqual(IN_STANDBY);
    await story.wait(3);
    expect(story.readSlack()).toMatch(/Writes lost:\W+the events of the rule order-placed, which has not been seen on/);

    heal();
    await story.wait(3);
    const since_ms = story.now_ms();
    await story.wait(0.5);
    expect((await work.settle(0.5, since_ms)).events).toEqual(NO_LOSS);
    expect(story.pages.filter((page) => page.includes('the rule order-placed'))).toHaveLength(1);
    expect(story.readSlack()).not.toMatch(/Writes lost:\W+none|nothing else/);

    const span = /the rule order-placed, which was off in us-west-2 for up to [4-7] min/;
    expect(story.readSlack()).toMatch(span);
    expect((await type(story, `report ${move?.id}`)).replace(/\s+/g, ' ')).toMatch(span);
  });
  expect(brokenRules).toEqual([]);
});

test('a rule that Muster may not read holds a planned move, and pages after a rescue', async () => {
  const brokenRules = await tellStory(buildShape(SERVERLESS), async (story) => {
    startWork(story);
    await story.begin('rule-unreadable', deny('DescribeRule', 'us-west-2'));
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('aborted');
    expect(story.history.filter(({ isDown }) => isDown)).toEqual([]);

    await loseHome(story);
    await story.run('promote shop');
    await story.wait(2);
    expect(story.pages.filter((page) => page.includes('loses events'))).toHaveLength(1);
    expect(story.readSlack()).toMatch(/Writes lost:\W+the events of the rule order-placed/);
    expect(story.readSlack()).not.toMatch(/Writes lost:\W+none|nothing else/);
  });
  expect(brokenRules).toEqual([]);
});

test('a file that lacks a rule which is off in the standby is not ready, until its fix is applied', CORE, async () => {
  const withoutRule = (config: Config): Config => ({
    ...config,
    applications: buildShape(['no-db', 'lambda', 'table', 'failover']).applications,
  });

  const brokenRules = await tellStory(
    buildShape([...SERVERLESS, 'failover']),
    async (story) => {
      await story.world.updates.deploy();
      expect(await readVerdict(story)).toBe('not-ready');
      expect(story.readSlack()).toContain(`--event-bus-name default --name ${RULES['us-west-2']}`);

      await callRule(story, 'EnableRule', 'us-west-2');
      expect(await readVerdict(story)).toBe('ready');
      const work = new Work(story.world, story.app);
      await story.run('promote shop');
      await story.wait(1);
      expect((await work.settle(1)).events).toEqual(NO_LOSS);
    },
    { redeploys: withoutRule },
  );
  expect(brokenRules).toEqual([]);
});

test('a rule that the standby lacks is not ready, until it is deployed there under any name', CORE, async () => {
  const config = buildShape(['no-db', 'lambda', 'table']);
  const brokenRules = await tellStory(config, async (story) => {
    const { service } = story.world.services.eventbridge;
    const deployRule = async (region: string, Name: string, target: string): Promise<void> => {
      const Targets = [{ Id: 'function', Arn: `arn:aws:lambda:${region}:111122223333:function:${target}` }];
      await story.callByHand(region, service, 'PutRule', { Name, EventPattern: '{"source":["orders"]}' });
      await story.callByHand(region, service, 'PutTargets', { Rule: Name, Targets });
    };

    await deployRule('us-east-2', 'placed-1A2B', 'shop-write-a');
    expect(await readVerdict(story)).toBe('not-ready');
    expect(story.readSlack()).toContain('he rule placed-1A2B in us-east-2 has no counterpart in us-west-2');

    await deployRule('us-west-2', 'placed-3C4D', 'shop-write-b');
    expect(await readVerdict(story)).toBe('ready');
  });
  expect(brokenRules).toEqual([]);
});
