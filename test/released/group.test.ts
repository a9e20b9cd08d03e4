import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { afterEach, expect, test, vi } from 'vitest';
import { groupBy } from '../../core/base/group-by.ts';
import type { Stream } from '../../core/base/streams.ts';
import { listGroupMembers } from '../../core/config/groups.ts';
import { listFailbackEntries } from '../../core/groups/failback-list.ts';
import { formatGroupText } from '../../core/groups/group-message.ts';
import { findWaveOffer } from '../../core/groups/wave-offer.ts';
import { parseStoredEvent } from '../../core/ledger/stored.ts';
import { PAGE_FORMATTERS } from '../../core/slack/messages/page.ts';
import { loadGroupView } from '../../lambdas/groups/queries.ts';
import { loadOperation } from '../../lambdas/ledger/ledger.ts';
import { recordVote } from '../../lambdas/slack/approve/vote.ts';
import { loadOverviews } from '../../lambdas/status/home-tab/load-overviews.ts';
import { readApproval } from '../../lambdas/steps/read-approval/step.ts';
import { fakeAws } from '../lambdas/aws.ts';
import { createMemoryLedger, ENVIRONMENT } from '../lambdas/memory-ledger.ts';
import { buildShape } from '../sim/stories/shape.ts';

const NO_DATABASE = ['no-db', 'ecs', 'stop'] as const;
const shape = buildShape(['aurora', 'ecs', 'stop'], NO_DATABASE, NO_DATABASE, NO_DATABASE);
const config = {
  ...shape,
  groups: {
    all: [
      ['shop', 'blog'],
      ['wiki', 'app3'],
    ],
  },
};

/**
 * What version 0.10.0 wrote in the simulator, without the streams about Slack's messages. It promoted the group, brought
 * blog home, and prepared shop's own failback, which now asks for its second approval.
 */
const RECORDS = brotliDecompressSync(readFileSync(join(import.meta.dirname, 'group.jsonl.br')))
  .toString()
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as { body: string; mac: string })
  .map((record) => ({ ...record, event: parseStoredEvent(record.body) }));
const AWAY_AT = '2026-11-20T03:08:48.000Z';
const HALFWAY_AT = '2026-11-20T03:20:21.000Z';
const OPEN_FAILBACK = 'failback-shop-20261120-0314-0d50';

afterEach(() => void vi.useRealTimers());

function upgradeAt(time: string) {
  vi.setSystemTime(time);
  fakeAws({ SendTaskSuccess: {}, Publish: {} });
  const records = RECORDS.filter(({ event }) => event.at <= time);
  const streams = new Map(groupBy(records, ({ event }) => event.stream as Stream));
  const ledger = createMemoryLedger({ now: () => time, streams, isGenuine: async () => true });
  return {
    config,
    environment: ENVIRONMENT,
    ledger,
    getNow_ms: Date.now,
    createNonce: () => 'n',
    pageFormatter: PAGE_FORMATTERS,
  };
}

async function loadList(context: ReturnType<typeof upgradeAt>) {
  const overviews = await loadOverviews(context, config.groups.all.flat());
  const entries = listFailbackEntries(listGroupMembers(config, 'all'), overviews);
  return { states: entries.map(({ state }) => state), offer: findWaveOffer(config, entries, overviews) };
}

test('a group that 0.10.0 has promoted is offered the failback of its first wave', async () => {
  const context = upgradeAt(AWAY_AT);

  expect(await loadList(context)).toEqual({
    states: ['away', 'away', 'away', 'away'],
    offer: { wave: 1, home: 'us-east-2', applications: ['shop', 'blog'] },
  });
  const view = await loadGroupView(context, 'all');
  expect(view && formatGroupText(view)).toMatch(/^DONE · REAL promote of the group all\. 4 of 4/);
});

test('a group that is halfway home is offered no later wave, and its open failback goes on', async () => {
  const context = upgradeAt(HALFWAY_AT);
  expect(await loadList(context)).toEqual({ states: ['busy', 'home', 'away', 'away'], offer: undefined });

  const nonce = (await loadOperation(context.ledger, OPEN_FAILBACK))?.rounds[1]?.nonce;
  const statuses = [];
  for (const slackUser of ['U0BO', 'U0ANA']) {
    const vote = { operation: OPEN_FAILBACK, round: 2, nonce, slackUser, choice: 'approve', click: slackUser };
    expect(await recordVote(context as never, vote as never, async () => undefined)).toBeUndefined();
    statuses.push((await readApproval({ operation: OPEN_FAILBACK, step: 'read-approval' }, context as never)).status);
  }
  expect(statuses).toEqual(['again', 'done']);
});
