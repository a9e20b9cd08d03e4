import type { Side } from '../../../core/base/side.ts';
import { moveWriter, pointRecords, startServices } from '../../../sandbox/explorer/changes/move-by-hand.ts';
import { type ApiFault, failCalls } from '../../../sandbox/world/api-faults.ts';
import type { Story } from '../stories/story.ts';

function nameDatabase({ app: { config } }: Story, side: Side): string {
  if (config.database.kind === 'none') throw new Error('the story has no database');
  return config.database[side];
}

/** Route 53's API is silent, or fails as `fault` says. Returns what makes it answer again, also without us-east-1. */
export async function breakRoute53(story: Story, fault: ApiFault = { how: 'hang' }): Promise<() => void> {
  const end = await story.begin('route-53-fails', {
    hinders: ['routing'],
    begin: ({ world }) => failCalls(world, { ...fault, service: 'route-53' }),
  });
  return () => {
    end();
    story.world.rules.unshift(({ service }) =>
      service === 'route-53' ? { kind: 'answer', latency_ms: 150 } : undefined,
    );
    story.world.route53.recover();
  };
}

/** Route 53 shows records, and changes none. Returns what ends that. */
export const refuseRecordChanges = (story: Story): Promise<() => void> =>
  breakRoute53(story, { action: 'ChangeResourceRecordSets', how: '503' });

/** Gives a side's database a status such as `failed`, or with null its own again. */
export function setDatabaseStatus(story: Story, side: Side, status: string | null): void {
  story.app.services.rds.setStatus(story.app.config[side], nameDatabase(story, side), status);
  story.note(`${nameDatabase(story, side)} is ${status ?? 'well'}`, 'trouble');
}

/** Two clients that only read stay connected to home's database. */
export function connectMonitor(story: Story): void {
  story.app.services.rds.setClients(story.app.config.home, nameDatabase(story, 'home'), 'a monitor', 2);
}

/** From now on home is lost and back in turn, for so many minutes each. */
export function flapHome(story: Story, minutes: number): void {
  story.setHomeServes(!story.serves(story.app.config.home));
  void story.wait(minutes).then(() => flapHome(story, minutes));
}

/** People promote the standby's database, and move nothing else. */
export async function separateDatabases(story: Story): Promise<void> {
  story.note('people promote the standby’s database', 'hand');
  await moveWriter(story, 'detach', 'standby');
}

/** People start the standby's services, and send users there. They leave the databases as they are. */
export async function moveUsersByHand(story: Story): Promise<void> {
  story.note('people send users to the standby', 'hand');
  await startServices(story, 'standby');
  await pointRecords(story, 'standby');
}

/** People give the standby's tasks the address of its own database, and start them. */
export async function startWithOwnAddress(story: Story): Promise<void> {
  const { app } = story;
  const { standby } = app.config;
  story.note('people give the tasks the new address', 'hand');
  app.useDatabaseEndpoint(standby, app.services.rds.endpointOf(standby, nameDatabase(story, 'standby')));
  await startServices(story, 'standby');
}
