import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { withoutScaleOut } from '../../../sandbox/explorer/settings/drill-settings.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { answersFor, atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];

interface Team {
  readonly words: readonly ShapeWord[];
  /** In a control, only the health endpoint needs the writer. */
  readonly isControl?: boolean;
  readonly change?: (shop: ApplicationConfig) => Partial<ApplicationConfig>;
}

async function play({ words, isControl, change }: Team, tell: (story: Story) => Promise<void>): Promise<void> {
  const config = changeShop(buildShape(['aurora-cluster', 'record', ...words]), (shop) => ({
    ...shop,
    verify: { ...shop.verify, needsWriter: true },
    ...change?.(shop),
  }));
  expect(await tellStory(config, tell, { setup: isControl ? {} : { targetsNeedWriter: true } })).toEqual([]);
}

const dropScaleTest: Team['change'] = ({ drill }) => (drill ? { drill: withoutScaleOut(drill) } : {});
const failHome = (story: Story): Promise<() => void> =>
  story.begin('home fails', {
    begin: ({ app }) => {
      app.fail(HOME, { status: 503 });
      return () => app.fail(HOME, undefined);
    },
  });

/** Returns how many seconds `scale-out` waited before it asked. */
async function moveUntilAsked(story: Story, command: string): Promise<number> {
  await story.ask(`${command} shop`);
  await story.attendUntil(({ steps }) => steps.get('scale-out')?.pause !== undefined);
  const step = story.findOpenOperation()?.steps.get('scale-out');
  await story.wait(0.3);
  return (Date.parse(step?.pause?.at ?? '') - Date.parse(step?.startedAt ?? '')) / 1000;
}

async function skipAndFinish(story: Story, region: string): Promise<void> {
  for (const person of ['bo', 'chen'])
    await atTerminal(story.world, person).type('skip shop', { answers: answersFor(region) });
  await story.people.attend('approve', 15);
  expect(story.listOperations().at(-1)?.ended?.outcome).toBe('succeeded');
  expect(story.readUsers()).toEqual([`${region} ok>${region}`]);
}

async function readReadiness(story: Story): Promise<string> {
  await sampleLoad(story.world);
  return story.look('readiness shop');
}

function delayTargets({ app, world }: Story, start_s: number): void {
  const firstSeen_ms = new Map<string, number>();
  world.services.elb.setProbe(app.config.services[0]?.standby.targetGroupArn ?? '', ({ id }) => {
    const since_ms = firstSeen_ms.get(id) ?? world.clock.now_ms();
    firstSeen_ms.set(id, since_ms);
    return world.clock.now_ms() - since_ms >= start_s * 1000;
  });
}

test.each<[ShapeWord[], number]>([
  [['asg'], 150],
  [['eks'], 150],
  [['ecs', 'cold'], 300],
])('in an outage, Muster asks early about targets that need the writer: %j', (words, limit_s) =>
  play({ words }, async (story) => {
    await failHome(story);
    await story.wait(1.5);

    expect(await moveUntilAsked(story, 'promote')).toBeLessThan(limit_s);
    expect(story.readSlack()).toContain('skip only if they just lack the writer');
    await skipAndFinish(story, STANDBY);
  }),
);

test('the writer does not move to broken targets by itself, so a home that recovers serves users again', () =>
  play({ words: ['asg'], isControl: true }, async (story) => {
    delayTargets(story, Number.POSITIVE_INFINITY);
    const heal = await failHome(story);
    await story.wait(1.5);
    await moveUntilAsked(story, 'promote');

    await story.wait(4);
    heal();
    await story.wait(2);
    expect(story.readUsers()).toEqual([`${HOME} ok>${HOME}`]);
  }));

test('a planned move waits for slow targets, and offers no Skip', () =>
  play({ words: ['asg', 'cold'], isControl: true }, async (story) => {
    delayTargets(story, 240);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    expect(story.readSlack()).not.toContain('DECISION NEEDED');
  }));

test.each<[string, Team, RegExp]>([
  [
    'warm targets',
    { words: ['ecs'], change: dropScaleTest },
    /: ready.*no target of web is healthy.*without the writer/s,
  ],
  ['sound targets', { words: ['ecs'], change: dropScaleTest, isControl: true }, /^(?!.*no target of).*: ready/s],
  ['warm pods', { words: ['eks'], change: dropScaleTest }, /NOT READY.*without the writer/s],
  ['a scale test', { words: ['ecs', 'cold'] }, /NOT READY.*without the writer/s],
])('after a drill with %s, readiness says whether they need the writer', (_, team, expected) =>
  play(team, async (story) => {
    await story.look('drill shop');
    if (story.listOperations().length === 0) await story.submit();
    await story.people.attend('approve', 30);
    expect(await readReadiness(story)).toMatch(expected);
  }),
);

test('a team that cannot drill becomes ready by a real move, whose switchovers wait 15 minutes', () => {
  const change: Team['change'] = () => ({ readiness: { leaveOut: [{ check: 'last-drill', why: 'it migrates' }] } });
  return play({ words: ['ecs', 'cold'], change }, async (story) => {
    expect(await readReadiness(story)).toContain('UNKNOWN');

    expect(await moveUntilAsked(story, 'promote')).toBeGreaterThanOrEqual(900);
    await skipAndFinish(story, STANDBY);
    await moveUntilAsked(story, 'failback');
    await skipAndFinish(story, HOME);

    await story.wait(15);
    expect(await readReadiness(story)).toContain(': ready');
  });
});
