import { moveAllByHand } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { failApi } from '../../../sandbox/explorer/faults/faults.ts';
import type { Setup } from '../../../sandbox/explorer/settings/settings.ts';
import type { Ability } from '../../../sandbox/explorer/stage.ts';
import type { ShapeWord } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { breakRoute53, connectMonitor, refuseRecordChanges, separateDatabases, setDatabaseStatus } from './faults.ts';
import { approve, schedule } from './steps.ts';

interface ObedientStory {
  readonly shape: readonly ShapeWord[];
  readonly setup?: Setup;
  /** What happens before people begin to obey. */
  readonly begin: (story: Story) => unknown;
  /** For how long they obey. */
  readonly minutes: number;
  /** Where users write at the end, or `paged` if only work outside Muster could serve them. */
  readonly ends: 'home' | 'standby' | 'paged';
  readonly isInCi?: true;
}

const silence = (story: Story, service: string, hindered: Ability): Promise<unknown> =>
  story.begin(`${service}-silent`, failApi({ service, how: 'hang' }, [hindered], 'standby'));

function loseHomeFor(story: Story, minutes: number): void {
  story.setHomeServes(false);
  schedule(story, minutes, () => story.setHomeServes(true));
}

/** Home is lost, and returns after people have moved the application by hand. */
async function leaveByHand(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(2);
  await moveAllByHand(story);
  await story.wait(3);
  story.setHomeServes(true);
}

/** Home is lost, and returns after a promote. */
async function leaveByPromote(story: Story): Promise<void> {
  story.setHomeServes(false);
  await story.wait(2);
  await story.run('promote shop');
  story.setHomeServes(true);
  await story.wait(3);
}

export const OBEDIENT_STORIES: Readonly<Record<string, ObedientStory>> = {
  plain: {
    shape: ['aurora', 'ecs', 'stop'],
    begin: (story) => story.setHomeServes(false),
    minutes: 12,
    ends: 'standby',
  },
  'no-way-back': {
    shape: ['aurora-cluster', 'ecs', 'record', 'worker', 'home=us-east-1'],
    begin: async (story) => {
      await breakRoute53(story);
      loseHomeFor(story, 10);
    },
    minutes: 24,
    ends: 'home',
    isInCi: true,
  },
  'no-way-back-replica': {
    shape: ['replica', 'ecs', 'record', 'home=us-east-1'],
    begin: async (story) => {
      await breakRoute53(story);
      loseHomeFor(story, 10);
    },
    minutes: 24,
    ends: 'home',
  },
  'name-stuck': {
    shape: ['replica', 'ecs', 'arc', 'name', 'home=us-east-1'],
    begin: (story) => story.setHomeServes(false),
    minutes: 22,
    ends: 'paged',
  },
  'writes-refused': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await refuseRecordChanges(story);
      loseHomeFor(story, 10);
    },
    minutes: 34,
    ends: 'home',
    isInCi: true,
  },
  'by-hand': {
    shape: ['replica', 'ecs', 'record', 'worker'],
    begin: leaveByHand,
    minutes: 12,
    ends: 'standby',
    isInCi: true,
  },
  'by-hand-aurora': { shape: ['aurora', 'ecs', 'record', 'worker'], begin: leaveByHand, minutes: 8, ends: 'standby' },
  'by-hand-set-back': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await leaveByHand(story);
      schedule(story, 4, () => story.begin('tool:record-set-back'));
    },
    minutes: 14,
    ends: 'standby',
  },
  'by-hand-fails': {
    shape: ['aurora-cluster', 'ecs', 'record'],
    begin: async (story) => {
      story.setHomeServes(false);
      await story.wait(2);
      await moveAllByHand(story);
      story.setHomeServes(true);
      await story.wait(4);
      await story.begin('standby-answers-503');
    },
    minutes: 20,
    ends: 'home',
    isInCi: true,
  },
  parted: { shape: ['replica', 'ecs', 'record'], begin: separateDatabases, minutes: 14, ends: 'home' },
  'parted-aurora': {
    shape: ['aurora-cluster', 'ecs', 'record'],
    begin: async (story) => {
      await separateDatabases(story);
      await story.wait(5);
      await story.begin('home-answers-503');
    },
    minutes: 14,
    // A promote adopts a standby that replicated until minutes before home failed.
    ends: 'standby',
    isInCi: true,
  },
  'parted-lost': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await separateDatabases(story);
      await story.wait(40);
      story.setHomeServes(false);
    },
    minutes: 12,
    ends: 'paged',
  },
  'writer-fails': {
    shape: ['replica', 'ecs', 'record'],
    setup: { replica: 'postgres' },
    begin: (story) => setDatabaseStatus(story, 'home', 'failed'),
    minutes: 16,
    ends: 'standby',
    isInCi: true,
  },
  'writer-fails-away': {
    shape: ['aurora', 'ecs', 'record'],
    begin: async (story) => {
      await story.run('promote shop');
      await story.wait(3);
      setDatabaseStatus(story, 'standby', 'failed');
    },
    minutes: 30,
    ends: 'paged',
  },
  'replica-fails-away': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await leaveByPromote(story);
      setDatabaseStatus(story, 'standby', 'failed');
    },
    minutes: 20,
    ends: 'paged',
    isInCi: true,
  },
  'target-broken': {
    shape: ['aurora-cluster', 'ecs', 'record'],
    begin: async (story) => {
      await story.begin('standby-answers-503');
      loseHomeFor(story, 9);
    },
    minutes: 30,
    ends: 'home',
  },
  'target-broken-replica': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await story.begin('standby-answers-503');
      loseHomeFor(story, 12);
    },
    // The way home copies the database.
    minutes: 60,
    ends: 'home',
  },
  'no-tasks': {
    shape: ['no-db', 'ecs', 'arc', 'cold'],
    begin: async (story) => {
      await story.begin('tasks-do-not-start');
      loseHomeFor(story, 8);
    },
    minutes: 24,
    ends: 'home',
  },
  'safety-rule': {
    shape: ['aurora-cluster', 'ecs', 'arc'],
    begin: async (story) => {
      await story.begin('safety-rule');
      loseHomeFor(story, 10);
    },
    minutes: 30,
    ends: 'home',
  },
  'accelerator-silent': {
    shape: ['replica', 'ecs', 'accelerator'],
    begin: async (story) => {
      await silence(story, 'global-accelerator', 'routing');
      loseHomeFor(story, 10);
    },
    minutes: 30,
    ends: 'standby',
  },
  'driver-silent': {
    shape: ['no-db', 'ecs', 'cdn'],
    begin: async (story) => {
      await story.begin('switch-driver-silent');
      loseHomeFor(story, 8);
    },
    minutes: 20,
    ends: 'home',
  },
  'aurora-cancels': {
    shape: ['aurora', 'ecs', 'stop'],
    begin: async (story) => {
      await story.begin('aurora-cancels');
      await story.begin('home-answers-503');
    },
    minutes: 16,
    ends: 'standby',
  },
  'rds-silent': {
    shape: ['aurora', 'ecs', 'stop'],
    begin: async (story) => {
      await silence(story, 'rds', 'database');
      story.setHomeServes(false);
    },
    minutes: 19,
    ends: 'paged',
  },
  'standby-stopped': {
    shape: ['aurora', 'ecs', 'stop'],
    begin: (story) => {
      setDatabaseStatus(story, 'standby', 'stopped');
      story.setHomeServes(false);
    },
    minutes: 12,
    ends: 'paged',
  },
  'replica-broken': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await story.begin('replica-breaks');
      schedule(story, 8, () => story.begin('home-answers-503'));
    },
    minutes: 20,
    ends: 'standby',
  },
  versions: {
    shape: ['aurora-cluster', 'ecs', 'record'],
    setup: { versionsDiffer: true },
    begin: (story) => story.begin('home-answers-503'),
    minutes: 19,
    ends: 'paged',
    isInCi: true,
  },
  grey: {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await story.begin('home-fails-90-percent');
      await story.begin('home-compute-apis-fail');
    },
    minutes: 12,
    ends: 'standby',
  },
  monitor: {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      connectMonitor(story);
      await story.begin('home-answers-503');
    },
    minutes: 22,
    ends: 'standby',
  },
  locked: {
    shape: ['no-db', 'ecs', 'arc'],
    begin: async (story) => {
      await story.look('lock shop release');
      story.setHomeServes(false);
    },
    minutes: 19,
    ends: 'standby',
  },
  observe: {
    shape: ['aurora', 'ecs', 'record', 'observe'],
    begin: (story) => story.setHomeServes(false),
    minutes: 10,
    ends: 'paged',
  },
  both: {
    shape: ['aurora', 'ecs', 'record', 'both'],
    begin: (story) => story.begin('standby-answers-503'),
    minutes: 10,
    ends: 'home',
    isInCi: true,
  },
  'set-back': {
    shape: ['replica', 'ecs', 'record'],
    begin: async (story) => {
      await leaveByPromote(story);
      await story.begin('tool:all-set-back');
    },
    minutes: 12,
    ends: 'standby',
  },
  'no-delete': {
    shape: ['replica', 'ecs', 'record', 'no-delete'],
    begin: (story) => story.begin('home-answers-503'),
    minutes: 20,
    ends: 'standby',
  },
  'in-drill': {
    shape: ['no-db', 'ecs', 'arc'],
    begin: async (story) => {
      await story.ask('drill shop');
      await approve(story);
      story.setHomeServes(false);
    },
    minutes: 8,
    ends: 'standby',
    isInCi: true,
  },
};
