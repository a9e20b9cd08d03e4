import { expect, test } from 'vitest';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import { toEvents } from '../../../core/events/events.ts';
import { filterOpenFindings, foldFindings } from '../../../core/report/findings/fold.ts';
import { followDetach } from '../../../sandbox/explorer/people/people.ts';
import { buildSeedChanges, prepareWorld } from '../../../sandbox/explorer/settings/settings.ts';
import { ACCOUNT } from '../../../sandbox/world/world.ts';
import { buildShape } from '../stories/shape.ts';
import { Story } from '../stories/story.ts';
import { playWorld, START_MS } from '../world.ts';

async function play(tell: (story: Story) => Promise<void>): Promise<void> {
  const loaded = await loadWithDirectTransport(buildShape(['replica', 'ecs', 'record']), { name: 'lost-records' });
  await playWorld({ ...loaded, start_ms: START_MS, changes: buildSeedChanges({}) }, async (world) => {
    prepareWorld(world, {});
    const [app] = world.applications;
    if (app === undefined) throw new Error('there is no application');
    followDetach(world, app);
    const story = new Story(world, app);
    await story.wait(2);
    await tell(story);
  });
}

/** Removes every event, and follows docs/reference/ledger.md, "Repair the ledger". */
async function putBackFromArchive(story: Story): Promise<void> {
  const { deployment, services, onLedger } = story.world;
  const { table, region } = deployment;
  const callS3 = (action: string, input = {}) =>
    story.callByHand(region, services.s3.service, action, { Bucket: 'muster-archive', ...input });
  const { Contents } = (await callS3('ListObjectsV2')) as { Contents: { Key: string }[] };
  const originals = [];
  for (const { Key } of Contents.filter((object) => object.Key.endsWith('-insert.json'))) {
    const { Body } = (await callS3('GetObject', { Key })) as { Body: Uint8Array };
    originals.push(JSON.parse(Buffer.from(Body).toString()).new);
  }
  const items = table.items();
  // The rules of every run would take these writes for Muster's.
  const listeners = onLedger.splice(0);
  for (const { stream, seq } of items) if (stream && seq) table.delete({ stream, seq });
  expect(table.items()).toEqual([]);
  const { clock, random, staleReads } = story.world;
  const putAs = async (role: string, Item: unknown) => {
    const call = { clock, random, accountId: ACCOUNT, region, caller: { name: role, region: undefined } };
    return staleReads.run(services.dynamodb.service, 'PutItem', { TableName: 'muster-ledger', Item }, call);
  };
  await expect(putAs('admin', originals[0])).rejects.toThrow('explicit deny');
  for (const item of originals) await putAs(`muster-repair-${region}`, item);
  onLedger.push(...listeners);
  expect(table.items()).toEqual(expect.arrayContaining([...items]));
}

async function disconnectStream({ world: { deployment } }: Story): Promise<void> {
  deployment.stream.push = deployment.archive.push = () => undefined;
}

test.each([
  ['its events are put back from the archive', putBackFromArchive],
  ['it is restored without its stream', disconnectStream],
])('the ledger still fences home and allows a reprotect after %s', { timeout: 300_000 }, (_, repair) =>
  play(async (story) => {
    const { world, app } = story;
    const { home } = app.config;
    story.setHomeServes(false);
    await story.wait(2);
    expect((await story.run('promote shop'))?.ended?.outcome).toBe('succeeded');
    await story.wait(2.5);
    await repair(story);
    const changes: unknown[] = [];
    world.onEffect.push(({ action, region, input }) => {
      if (action === 'UpdateService' && region === home) changes.push(input);
    });
    story.setHomeServes(true);
    await story.wait(8);
    expect(changes).toContainEqual(expect.objectContaining({ desiredCount: 0 }));
    expect(await story.run('reprotect shop')).toMatchObject({
      plan: { kind: 'reprotect' },
      ended: { outcome: 'succeeded' },
    });
  }),
);

test('any finding can be closed from the report after Slack has deleted its thread', { timeout: 300_000 }, () =>
  play(async (story) => {
    const { world } = story;
    const ana = world.person('U0ANA');
    const answer = async (button: string, text: string): Promise<void> => {
      await ana.click(button);
      await story.wait(0.2);
      await ana.fill('reason', text);
      await ana.submit();
      await story.wait(0.5);
    };
    const listOpen = () =>
      filterOpenFindings(foldFindings(toEvents(world.ledger().get(world.streams.drill('shop'))))).map(({ id }) => id);
    const drill = await story.run('drill shop');
    await story.wait(1);
    for (const what of ['the alarm came late', 'the runbook is old']) await answer('modal:finding-add', what);
    const before = listOpen();
    const { messages } = world.slack.workspace;
    for (const message of messages.in(world.config.slack.channel)) messages.remove(message, 'retention');
    expect(await story.look(`report ${drill?.id}`)).toContain('Close: the runbook is old');
    await answer('modal:finding-close-1', 'rewritten');
    expect(listOpen()).toEqual(before.toSpliced(1, 1));
  }),
);
