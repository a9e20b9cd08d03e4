import { expect, test } from 'vitest';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const PASSWORD = 'planted-password';
const errorText = `postgres://shop:${PASSWORD}@db.internal/shop is read-only`;
const HINT = 'answered HTTP 500, and its answer mentions a read-only database';

function listTexts(content: unknown): string[] {
  if (ArrayBuffer.isView(content)) return [new TextDecoder().decode(content as Uint8Array)];
  return typeof content === 'object' && content ? Object.values(content).flatMap(listTexts) : [String(content)];
}

async function failDrillAndPromote(story: Story): Promise<void> {
  story.world.lambda.define('us-west-2', {
    ...{ name: 'shop-smoke-test', handler: 'index.handler', environment: {} },
    ...{ timeout_s: 30, memory_mb: 256, retries: 0, maximumAge_s: 60 },
    source: `exports.handler = async () => { throw new Error('${errorText}'); };`,
  });
  const repair = await story.begin('standby-fails', failApplication('standby', { status: 500, errorText }));
  await story.run('drill shop');
  repair();
  await story.begin('standby-writes-fail', failApplication('standby', { status: 500, errorText, onlyWrites: true }));
  await story.begin('home-fails', failApplication('home', { status: 500, errorText }));
  await story.wait(2);
  await story.look('status shop');
  await story.ask('promote shop');
  await story.attendUntil(({ steps }) => steps.has('verify'));
  await story.wait(3);
}

test('a password in the application’s answers reaches no message, page, ledger event, archive or log', async () => {
  const config = structuredClone(buildShape(['aurora', 'ecs', 'stop']));
  const smokeTests = [
    { kind: 'http', name: 'front', url: 'https://shop.example.com/', status: 200, contains: 'Shop', within_ms: 5_000 },
    { kind: 'lambda', name: 'checkout', function: 'shop-smoke-test', within_ms: 5_000 },
  ];
  Object.assign(config.applications['shop'] ?? {}, { drill: { smokeTests, tables: [], buckets: [] } });
  const failures = await tellStory(config, async (story) => {
    const { lambda, onEffect, slack } = story.world;
    const calls: { action: string; input: unknown }[] = [];
    onEffect.push(({ action, input }) => void calls.push({ action, input }));
    await failDrillAndPromote(story);
    const records = {
      slack: slack.workspace.messages.ever(config.slack.channel),
      pages: story.pages,
      ledger: calls.filter(({ action }) => /^(PutItem|TransactWriteItems)$/.test(action)),
      archive: calls.filter(({ action }) => action === 'PutObject'),
    };
    for (const [place, content] of Object.entries(records))
      expect(
        listTexts(content).some((text) => text.includes(HINT)),
        place,
      ).toBe(true);
    expect(story.readSlack()).toContain('read the log of shop-smoke-test');
    expect(story.readSlack()).toContain('“Shop” is not in its answer');
    const logs = lambda.logs.filter(({ functionName }) => functionName.startsWith('muster-'));
    expect(logs).not.toEqual([]);
    expect(listTexts([records, calls, logs]).filter((text) => text.includes(PASSWORD))).toEqual([]);
  });
  expect(failures).toEqual([]);
});
