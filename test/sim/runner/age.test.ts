import { expect, test } from 'vitest';
import { loadWithDirectTransport } from '../../../cli/rehearse/explore-pool.ts';
import type { Config } from '../../../core/base/config/schema.ts';
import { buildSeedChanges, prepareWorld } from '../../../sandbox/explorer/settings/settings.ts';
import type { Allowance } from '../../../sandbox/rehearsal/invariants/rule.ts';
import { buildShape } from '../stories/shape.ts';
import { Story } from '../stories/story.ts';
import { playWorld } from '../world.ts';

/** Reminders read nothing in the quiet hours. */
const START_MS = Date.parse('2026-11-19T14:00:00Z');

const AFTER_COPIES: Allowance = {
  rule: 'ledger-whole',
  says: /^app#\S+ \d+ (follows \d+|is not tied to the event before it)$/,
  why: 'the rules do not see the copied operations, which are not signed',
};

async function play(config: Config, tell: (story: Story) => Promise<void>): Promise<void> {
  const loaded = await loadWithDirectTransport(config, { name: 'age' });
  await playWorld(
    { ...loaded, start_ms: START_MS, changes: buildSeedChanges({}), isWatched: true },
    async (world) => {
      prepareWorld(world, {});
      const [app] = world.applications;
      if (app === undefined) throw new Error('there is no application');
      const story = new Story(world, app);
      await story.wait(2);
      await tell(story);
    },
    [AFTER_COPIES],
  );
}

/** Copies an ended operation under new ids, as an older Muster would have left them. */
function repeat({ world }: Story, id: string, count: number, edit = (json: string): string => json): void {
  const { table, stream, archive } = world.deployment;
  const pushes = [stream.push, archive.push] as const;
  stream.push = archive.push = () => undefined;
  const listeners = world.onLedger.splice(0);
  const items = table.items().filter((item) => item['stream']?.S?.endsWith(`#${id}`));
  const starts = table.items().filter((item) => item['stream']?.S === world.streams.app('shop'));
  for (let seq = starts.length + 1; seq <= starts.length + count; seq += 1) {
    const copy = (item: unknown) => JSON.parse(edit(JSON.stringify(item).replaceAll(id, `${id}${seq}`)));
    for (const item of items) table.put(copy(item));
    const start = copy(starts.find((item) => item['body']?.S?.includes(id)));
    const body = JSON.stringify({ ...JSON.parse(start.body.S), seq });
    table.put({ ...start, seq: { N: String(seq) }, body: { S: body } });
  }
  [stream.push, archive.push] = pushes;
  world.onLedger.push(...listeners);
}

/** Returns each reader's calls to DynamoDB, after the reconciler has had two minutes. */
async function countReads(story: Story) {
  const { world } = story;
  const count = async (
    name: string,
    action: () => Promise<unknown> = () => world.lambda.invoke('us-west-2', `muster-${name}`, {}),
  ): Promise<number> => {
    const before = world.calls.length;
    await action();
    return world.calls
      .slice(before)
      .filter(({ caller, service }) => caller.name === `muster-${name}` && service === 'dynamodb').length;
  };
  await story.wait(2);
  return {
    reconciler: await count('reconciler', () => story.wait(1)),
    watch: await count('watch', () => story.wait(1)),
    status: await count('command', () => story.look('status shop')),
    list: await count('command', () => story.look('status')),
    plan: await count('command', () => story.look('plan shop')),
    homeTab: await count('command', () => world.person('U0ANA').openHome()),
    readiness: await count('readiness'),
    reminders: await count('reminders'),
  };
}

async function expectFewReads(story: Story): Promise<void> {
  const reads = await countReads(story);
  expect(reads.reconciler).toBeLessThanOrEqual(20);
  expect(Object.entries(reads).filter(([, count]) => count === 0 || count > 75)).toEqual([]);
}

test('DynamoDB reads stay bounded as an application’s operation history grows', () =>
  play(buildShape(['aurora', 'ecs', 'record', 'both']), async (story) => {
    const run = async (
      line: string,
      outcome: string,
      manner: Parameters<Story['people']['attend']>[0] = 'approve',
    ): Promise<string> => {
      await story.ask(line);
      if (manner === 'abort') {
        await story.attendUntil(({ steps }) => (steps.get('prewarm')?.acts.length ?? 0) > 0);
        await story.look('abort shop');
      }
      await story.people.attend(manner, 30);
      const { id = '', ended } = story.listOperations().at(-1) ?? {};
      expect(ended?.outcome).toBe(outcome);
      return id;
    };
    const drill = await run('drill shop', 'succeeded');
    const declined = await run('promote shop', 'declined', 'decline');
    const aborted = await run('promote shop', 'aborted', 'abort');
    const takeOut = await run('take-out shop us-west-2', 'succeeded');
    await story.wait(1);

    repeat(story, takeOut, 60);
    repeat(story, aborted, 60);
    repeat(story, declined, 120);
    await expectFewReads(story);

    repeat(story, drill, 520, (json) =>
      json.replaceAll('\\"ana\\"', '\\"pipeline\\"').replaceAll('U0ANA', 'arn:aws:iam::111122223333:user/pipeline'),
    );
    await expectFewReads(story);
    expect(await story.look('status shop details')).toContain(`\`/dr report ${drill}\``);
  }));
