import { expect, test } from 'vitest';
import { findNoSkipReason } from '../../../core/operation/folds/steps.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { OWN_STEPS, withSteps } from '../../../sandbox/rehearsal/scenarios/own-steps.ts';
import { atTerminal } from '../../../sandbox/rehearsal/scenarios/without-slack.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { skipTime } from '../../../sandbox/world/schedules.ts';
import { AwsError } from '../../../simulator/aws/service.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const HOUR_MS = 3_600_000;
const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];
const KINDS = ['replica', 'aurora-cluster'] as const;

async function play(kind: (typeof KINDS)[number], tell: (story: Story) => Promise<void>): Promise<void> {
  const options = kind === 'replica' ? { setup: { replica: 'postgres' } } : { changes: { standbyVersion: '16.8' } };
  const config = buildShape([kind, 'ecs', 'record']);
  const approvals = { ...config.approvals, delete: { ...config.approvals.delete, expires_minutes: 60 } };
  expect(await tellStory({ ...config, approvals }, tell, options)).toEqual([]);
}

const getNewest = (story: Story): Operation | undefined => story.listOperations().at(-1);
const describeHome = (story: Story): Promise<unknown> =>
  story.callByHand(HOME, story.world.services.rds.service, 'DescribeDBInstances', { DBInstanceIdentifier: 'shop-a' });
const askToDeploy = ({ world }: Story, region: string) => atTerminal(world, 'ana').type(`may-deploy shop ${region}`);
const listStuckAlarms = ({ world }: Story): string[] =>
  world.lambda.logs.map(({ message }) => message).filter((message) => message.includes('"OperationStuck":1'));
const listEventTimes = ({ world }: Story, type: string): string[] =>
  [...world.ledger().values()].flat().flatMap(({ event }) => (event.type === type ? event.at : []));

/** Leaves a lost home, and asks for its rebuild. */
async function askForRebuild(story: Story, command: 'failback' | 'reprotect', copy_hours: number): Promise<void> {
  for (const work of ['snapshot', 'delete-instance', 'delete-cluster'])
    story.world.environment.fix(`rds.${work}`, 30_000);
  story.world.environment.fix('rds.resync', copy_hours * HOUR_MS);
  story.setHomeServes(false);
  await story.wait(2);
  await story.run('promote shop');
  story.setHomeServes(true);
  await story.wait(8);
  await story.ask(`${command} shop`);
}

/** Attends a rebuild until Muster asks AWS for the new database. */
async function beginCopy(story: Story, command: 'failback' | 'reprotect', copy_hours: number): Promise<void> {
  await askForRebuild(story, command, copy_hours);
  await story.attendUntil(({ steps }) => steps.has('recreate-home'));
  await story.wait(3);
  expect(getNewest(story)?.steps.get('recreate-home')?.acts.length).toBeGreaterThan(0);
}

test.each(KINDS)('a failback with a 14-hour copy needs no one overnight, and the hourly checks go on: %s', (kind) =>
  play(kind, async (story) => {
    await beginCopy(story, 'failback', 14);
    const pageCount = story.pages.length;
    for (const hours of [3, 10]) await skipTime(story.world, hours * HOUR_MS);
    const checkCount = listEventTimes(story, 'readiness-looked').length;
    await sampleLoad(story.world);
    expect(listEventTimes(story, 'readiness-looked').length).toBeGreaterThan(checkCount);
    expect(await askToDeploy(story, STANDBY)).toMatchObject({ status: 3, out: expect.stringContaining('abort shop') });
    expect(getNewest(story)?.steps.has('scale-out')).toBe(false);
    await skipTime(story.world, HOUR_MS);
    expect(story.pages.slice(pageCount)).toEqual([]);
    await story.people.attend('approve', 90);
    expect(getNewest(story)?.ended?.outcome).toBe('succeeded');
    expect(story.readUsers()).toEqual([`${HOME} ok>${HOME}`]);
    expect([...listStuckAlarms(story), ...listEventTimes(story, 'step-paused')]).toEqual([]);
  }),
);

test.each(KINDS)('a failback starts no tasks on a database that someone else has promoted: %s', (kind) =>
  play(kind, async (story) => {
    await beginCopy(story, 'failback', 0.1);
    await story.attendUntil(({ notes }) => notes.some(({ note }) => note.kind === 'in-sync'));
    await story.begin('hand:follower-promoted');
    await story.wait(10);
    expect(getNewest(story)?.steps.has('scale-out')).toBe(false);
    await story.people.attend('approve', 15);
    expect(story.readSlack()).toContain('shop-a was promoted outside Muster');
    expect(getNewest(story)?.ended?.outcome).toBe('aborted');
    expect(await story.look('status shop')).toContain('/dr promote shop keep shop-b');
  }),
);

test.each(['failback', 'reprotect'])('a %s gives an interrupted replica its old parameter group', (command) =>
  play('replica', async (story) => {
    const readGroup = async (): Promise<string | undefined> =>
      /"DBParameterGroups":\[.*?\]/.exec(JSON.stringify(await describeHome(story)))?.[0];
    const oldGroup = await readGroup();
    await beginCopy(story, 'reprotect', 2);
    expect((await askToDeploy(story, STANDBY)).status).toBe(0);
    expect((await askToDeploy(story, HOME)).status).toBe(3);
    await story.people.abort(getNewest(story) as Operation);
    await skipTime(story.world, 3 * HOUR_MS);
    await story.wait(4);
    expect(await readGroup()).not.toBe(oldGroup);
    expect((await story.run(`${command} shop`))?.ended?.outcome).toBe('succeeded');
    expect(await readGroup()).toBe(oldGroup);
  }),
);

test('a creation that AWS keeps refusing raises the alarm after an hour', () =>
  play('replica', async (story) => {
    Object.assign(story.world.services.rds.service.operations, {
      CreateDBInstanceReadReplica: () => {
        throw new AwsError('InvalidDBInstanceStateFault', 'The source is not available.');
      },
    });
    await beginCopy(story, 'reprotect', 1);
    expect(listStuckAlarms(story)).toEqual([]);
    await skipTime(story.world, HOUR_MS);
    expect(listStuckAlarms(story).at(-1)).toContain('recreate-home has not advanced');
  }));

/** Makes a service deny an action. Returns what allows it again. */
function deny(operations: object, action: string): () => unknown {
  const working = { ...operations };
  Object.assign(operations, {
    [action]: () => {
      throw new AwsError('AccessDeniedException', 'A policy forbids it.');
    },
  });
  return () => Object.assign(operations, working);
}

test.each(KINDS)('Retry starts no tasks on a database that was promoted during the pause: %s', (kind) =>
  play(kind, async (story) => {
    await beginCopy(story, 'failback', 0.1);
    await story.attendUntil(({ notes }) => notes.some(({ note }) => note.kind === 'in-sync'));
    const { ecs, scaling } = story.world.services;
    const allowScaling = await story.begin('a policy forbids scaling', {
      hinders: ['capacity'],
      begin: () => {
        const undos = [
          deny(ecs.service.operations, 'UpdateService'),
          deny(scaling.service.operations, 'RegisterScalableTarget'),
        ];
        return () => undos.map((undo) => undo());
      },
    });
    const getPause = () => getNewest(story)?.steps.get('scale-out')?.pause;
    await story.wait(8);
    expect(getPause()?.why).toContain('A policy forbids it');
    await story.begin('hand:follower-promoted');
    allowScaling();
    await story.attendUntil(({ steps }) => (steps.get('scale-out')?.retryCount ?? 0) > 0);
    await story.wait(8);
    expect(story.app.application.write(HOME)).toMatchObject({ served: false, reason: 'no-tasks' });
    expect(getPause()?.why).toMatch(/shop-a (was promoted outside Muster|is no longer in the global cluster)/);
    expect(findNoSkipReason({ step: 'scale-out', pause: getPause() })).toBe('both regions could take writes');
    await story.people.attend('approve', 15);
    expect(getNewest(story)?.ended?.outcome).toBe('aborted');
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  }),
);

test('a failback stops calling the team’s capacity function once home’s replica is promoted', async () => {
  const addStep = withSteps({ capacity: { ...OWN_STEPS.capacity, on: ['failback'] } });
  const tell = async (story: Story): Promise<void> => {
    await beginCopy(story, 'failback', 0.1);
    await story.attendUntil(() => story.world.ownCalls.length > 1);
    await story.begin('hand:follower-promoted');
    await story.wait(0.5);
    const callCount = story.world.ownCalls.length;
    await story.wait(8);
    expect(story.world.ownCalls).toHaveLength(callCount);
    expect(getNewest(story)?.steps.get('own-capacity')?.pause?.why).toContain('was promoted outside Muster');
  };
  const setup = { replica: 'postgres', ownSteps: 'capacity', ownCapacity: 'never-done' };
  expect(await tellStory(addStep(buildShape(['replica', 'ecs', 'record'])), tell, { setup })).toEqual([]);
});

test('a failback moves no users to a replica that was promoted while it waited for its last approval', () =>
  play('replica', async (story) => {
    await beginCopy(story, 'failback', 0.1);
    await story.attendUntil(({ steps }) => steps.has('scale-out'));
    await story.wait(4);
    expect(getNewest(story)?.rounds.at(-1)?.askedBy).toBe('step:preflight');
    await story.begin('hand:follower-promoted');
    await story.people.attend('approve', 20);
    expect(getNewest(story)?.steps.has('fence')).toBe(false);
    expect(story.readUsers()).toEqual([`${STANDBY} ok>${STANDBY}`]);
  }));

test('a deletion waits for its own expires_minutes, and a late approval is not asked for again', () =>
  play('replica', async (story) => {
    await askForRebuild(story, 'reprotect', 1);
    await story.attendUntil(({ steps }) => steps.has('snapshot-stale'));
    await story.wait(4);
    await skipTime(story.world, 0.6 * HOUR_MS);
    expect(getNewest(story)?.rounds.map(({ decision }) => decision !== undefined)).toEqual([true, false]);
    await story.attendUntil(({ steps }) => steps.has('recreate-home'));
    expect(getNewest(story)?.steps.get('delete-stale')?.outcome).toBe('done');
    expect(getNewest(story)?.rounds).toHaveLength(2);
  }));

test('a copy pauses and raises the alarm after 24 hours, and people get a day to decide', () =>
  play('replica', async (story) => {
    await beginCopy(story, 'reprotect', 30);
    await skipTime(story.world, 23 * HOUR_MS);
    expect([...listStuckAlarms(story), ...listEventTimes(story, 'step-paused')]).toEqual([]);
    await story.begin('the copy outlasts its limit', { hinders: ['database'], begin: () => () => undefined });
    await skipTime(story.world, 1.5 * HOUR_MS);
    await story.wait(3);
    const { at = '', deadline = '', why } = getNewest(story)?.steps.get('recreate-home')?.pause ?? {};
    expect(why).toContain('not finished after');
    expect((Date.parse(deadline) - Date.parse(at)) / HOUR_MS).toBeCloseTo(24, 1);
    expect(listStuckAlarms(story)).not.toEqual([]);
  }));
