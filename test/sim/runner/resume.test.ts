import { describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { loadConfigFile } from '../../../infra/config-file.ts';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { buildConfig } from '../../../sandbox/explorer/settings/settings.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';
import { FAULTS } from './passing-faults.ts';

const SERVERLESS = buildShape(['no-db', 'no-compute', 'record']);
const ARMED = buildShape(['aurora-cluster', 'ecs', 'stop', 'armed']);

const withValidity = (config: Config, valid_minutes: number): Config => ({
  ...config,
  approvals: { ...config.approvals, promote: { ...config.approvals.promote, valid_minutes } },
});

const beginFault = (story: Story, what: string, begin: () => () => void) =>
  story.begin(what, { hinders: ['capacity', 'routing', 'database'], begin });
const throttle = (story: Story, ...steps: StepId[]) =>
  beginFault(story, 'throttling', () => {
    const ends = steps.map((step) => FAULTS.throttling(story, `muster-step-${step}`));
    return () => {
      for (const end of ends) end();
    };
  });
const fail = (story: Story, side: 'home' | 'standby', share = 1) =>
  story.begin(`${side}-fails`, failApplication(side, { status: 503, share }));

const isApproved = ({ rounds }: Operation) => rounds[0]?.decision !== undefined;
const isPaused = ({ steps }: Operation) => [...steps.values()].some(({ status }) => status === 'paused');
const hasEnded = ({ ended }: Operation) => ended !== undefined;
const getMove = (story: Story) => story.listOperations().at(-1);
const countResumptions = (story: Story) =>
  getMove(story)?.notes.filter(({ note }) => note.kind === 'pause-ended').length;

/** Waits while no one answers. */
async function waitUntil(story: Story, isReached: (move: Operation) => boolean): Promise<void> {
  for (let second = 0; !story.listOperations().slice(-1).some(isReached); second += 1) {
    if (second > 20 * 60) throw new Error(`${isReached.name} was not reached`);
    await story.wait(1 / 60);
  }
}

async function approveRescue(story: Story, name = 'shop'): Promise<void> {
  story.setHomeServes(false);
  await story.wait(1);
  await story.ask(`promote ${name}`);
  await story.attendUntil(isApproved);
}

async function awaitAutomaticFailover(story: Story): Promise<void> {
  await story.world.lambda.invoke(story.app.config.standby, 'muster-readiness', {});
  story.setHomeServes(false);
  await waitUntil(story, isApproved);
}

describe('a move finishes without an answer', () => {
  async function play(config: Config, tell: (story: Story) => Promise<void>): Promise<void> {
    const broken = await tellStory(config, async (story) => {
      await tell(story);
      await waitUntil(story, hasEnded);
      expect(countResumptions(story)).toBeGreaterThan(0);
      for (const app of story.world.applications) {
        expect(story.listOperations(app).at(-1)?.ended?.outcome).toBe('succeeded');
        expect(story.readUsers(app)).toEqual([expect.stringMatching(/^us-west-2 ok/)]);
      }
    });
    expect(broken).toEqual([]);
  }

  test('after Lambda has throttled an automatic failover, as its page announced', { tags: 'core' }, () =>
    play(ARMED, async (story) => {
      const heal = await throttle(story, 'promote-database');
      await awaitAutomaticFailover(story);
      await waitUntil(story, isPaused);
      await story.wait(0.3);
      heal();
      expect(story.pages.join()).toMatch(/Cause at .* on by itself.*until .*Abort/);
    }),
  );

  test('after the gate’s objection has passed', () =>
    play(buildShape(['aurora', 'ecs', 'stop']), async (story) => {
      await fail(story, 'home');
      await story.wait(2);
      await story.ask('promote shop');
      const heal = await fail(story, 'standby');
      await story.attendUntil(isApproved);
      await waitUntil(story, isPaused);
      await story.wait(2);
      expect(countResumptions(story)).toBe(0);
      heal();
    }));

  test('after a planned move has stopped home', () =>
    play(buildShape(['replica', 'ecs', 'record']), async (story) => {
      const heal = await throttle(story, 'promote-database');
      await story.ask('promote shop');
      await story.attendUntil(isApproved);
      await waitUntil(story, isPaused);
      heal();
    }));

  test('in all waves of a group, after a fault in the first', { tags: 'core' }, () =>
    play(
      buildShape(['aurora', 'ecs', 'record'], ['no-db', 'no-compute', 'record'], ['no-db', 'no-compute', 'record']),
      async (story) => {
        const heal = await throttle(story, 'promote-database');
        await approveRescue(story, 'all');
        await waitUntil(story, isPaused);
        await story.wait(1);
        heal();
        await waitUntil(story, hasEnded);
        await story.wait(7);
      },
    ),
  );

  test.each(['us-east-1', 'us-east-2'])('after a hold for a failing standby, if %s is lost again', (home) =>
    play(withValidity(buildShape(['no-db', 'no-compute', 'record', `home=${home}`]), 60), async (story) => {
      const acceptChanges = await story.begin('records-refused');
      await approveRescue(story);
      await waitUntil(story, isPaused);
      const heal = await fail(story, 'standby', 0.9);
      story.setHomeServes(true);
      await story.wait(3);
      acceptChanges();
      await waitUntil(story, ({ steps }) => steps.get('switch-traffic')?.pause?.endsWith !== undefined);

      heal();
      await story.wait(3);
      expect(countResumptions(story)).toBe(0);
      story.setHomeServes(false);
      await story.wait(4);
      // Route 53 accepts no change while us-east-1 is lost.
      if (home === 'us-east-1') story.setHomeServes(true);
    }),
  );

  test('after a lasting defect, which pages once', () =>
    play(ARMED, async (story) => {
      const heal = await beginFault(story, 'defect', () =>
        failCalls(story.world, {
          service: 'dynamodb',
          how: '500',
          isHit: ({ caller, input }) =>
            caller.name === 'muster-step-promote-database' && JSON.stringify(input).includes('step-acting'),
        }),
      );
      await awaitAutomaticFailover(story);
      await story.wait(8);
      expect(countResumptions(story)).toBeGreaterThan(1);
      expect(story.pages.filter((page) => page.includes('needs your decision'))).toHaveLength(1);
      heal();
    }));
});

describe('a pause waits for people', () => {
  async function play(config: Config, users: RegExp, tell: (story: Story) => Promise<void>): Promise<void> {
    const broken = await tellStory(config, async (story) => {
      await tell(story);
      await story.wait(4);
      expect(story.listOperations().map(isPaused)).toEqual([true]);
      expect(countResumptions(story)).toBe(0);
      expect(story.readUsers()).toEqual([expect.stringMatching(users)]);
    });
    expect(broken).toEqual([]);
  }

  test('if home fails only briefly, when the approval is old', () =>
    play(withValidity(buildShape(['replica', 'ecs', 'record']), 12), /^us-east-2 ok/, async (story) => {
      await story.ask('promote shop');
      const healStandby = await fail(story, 'standby');
      await story.attendUntil(isApproved);
      await story.wait(4);
      healStandby();
      await story.wait(3.2);
      const healHome = await fail(story, 'home', 0.5);
      await story.wait(70 / 60);
      healHome();
    }));

  test('if a lost home is back, and fails for some users', () =>
    play(ARMED, /^us-east-2 /, async (story) => {
      const heal = await throttle(story, 'fence', 'promote-database');
      await awaitAutomaticFailover(story);
      await story.wait(1);
      await fail(story, 'home', 0.3);
      story.setHomeServes(true);
      await story.wait(3);
      heal();
    }));

  test.each([
    ['has seen', false],
    ['has failed too, and has not seen', true],
  ])('if a lost home is healthy again, which the reconciler %s', { tags: 'core' }, (_, isBlind) =>
    play(buildShape(['aurora', 'ecs', 'record']), /^us-east-2 ok>us-east-2/, async (story) => {
      const heal = await throttle(story, 'fence', 'promote-database');
      await approveRescue(story);
      await waitUntil(story, isPaused);
      const healReconciler = isBlind
        ? await beginFault(story, 'no-reconciler', () => FAULTS.throttling(story, 'muster-reconciler'))
        : undefined;
      story.setHomeServes(true);
      await story.wait(isBlind ? 1.6 : 4);
      heal();
      await story.wait(1.2);
      healReconciler?.();
    }),
  );

  test('if the approval has expired', () =>
    play(withValidity(SERVERLESS, 5), /^us-east-2 /, async (story) => {
      const heal = await throttle(story, 'switch-traffic');
      await approveRescue(story);
      await story.wait(6);
      heal();
      expect(story.readSlack()).toContain('because the approval is too old');
    }));

  test('if someone has locked the application', () =>
    play(SERVERLESS, /^us-east-2 /, async (story) => {
      const heal = await throttle(story, 'switch-traffic');
      await approveRescue(story);
      await waitUntil(story, isPaused);
      expect(await story.look('lock shop moving by hand')).toContain('because shop was locked');
      heal();
    }));

  test('if AWS denies the change', () =>
    play(SERVERLESS, /^us-east-2 /, async (story) => {
      const denial = { kind: 'error', latency_ms: 50, code: 'AccessDenied', status: 403, message: 'denied' } as const;
      await beginFault(story, 'denial', () => {
        story.world.rules.push(({ action }) => (action === 'ChangeResourceRecordSets' ? denial : undefined));
        return () => undefined;
      });
      await approveRescue(story);
    }));
});

test('a rescue to a headless standby goes on when RDS creates instances again', async () => {
  const setup = { standby: 'headless' };
  const tell = async (story: Story): Promise<void> => {
    const heal = await beginFault(story, 'no-instance', () =>
      failCalls(story.world, { action: 'CreateDBInstance', how: '500' }),
    );
    await approveRescue(story);
    await waitUntil(story, isPaused);
    heal();
    await waitUntil(story, hasEnded);
    expect(getMove(story)?.ended?.outcome).toBe('succeeded');
  };
  expect(await tellStory(buildConfig(loadConfigFile('muster.yaml'), setup), tell, { setup })).toEqual([]);
});

test('a failback opens home although AWS still lists the deleted rule', async () => {
  const broken = await tellStory(buildShape(['no-db', 'ecs', 'record', 'fence']), async (story) => {
    await approveRescue(story);
    await waitUntil(story, hasEnded);
    story.setHomeServes(true);
    await story.wait(4);

    story.world.staleReads.set('elastic-load-balancing-v2', 0.5);
    await story.ask('failback shop');
    await story.attendUntil(isApproved);
    await waitUntil(story, ({ steps }) => (steps.get('lift-fence')?.status ?? 'running') !== 'running');
    expect(getMove(story)?.steps.get('lift-fence')?.outcome).toBe('done');
  });
  expect(broken).toEqual([]);
});
