import { afterEach, expect, test, vi } from 'vitest';
import type { EventData } from '../../../../core/events/events.ts';
import { endedPromote, OPERATION_ID, OperationStreams } from '../../../core/messages-world.ts';
import { NotifyWorld } from '../../notify-world.ts';

afterEach(() => {
  vi.unstubAllGlobals();
});

const FAILBACK_ID = 'failback-shop-20261120-2330-1b2c';

/** Gives the application's lock to a failback. */
function addFailback(streams: OperationStreams, outcome: EventData['operation-ended']['outcome'] | 'open'): void {
  const [draft] = streams.events();
  if (draft?.type !== 'operation-drafted') throw new Error('nothing was drafted');
  const choices = draft.data.choices.map(({ plan, ...choice }) => ({
    ...choice,
    plan: { ...plan, kind: 'failback', from: plan.to, to: plan.from } as const,
  }));
  const failback = new OperationStreams(FAILBACK_ID)
    .op('operation-drafted', { ...draft.data, kind: 'failback', choices })
    .request();
  if (outcome !== 'open') failback.op('operation-ended', { outcome, why: '' });
  for (const [stream, records] of failback.records) streams.records.set(stream, records);
  const data = { operation: FAILBACK_ID, by: 'ana' };
  streams.append('app#us-west-2#shop', { type: 'operation-started', by: 'ana', data });
}

test.each([
  ['none', 1],
  ['declined', 1],
  ['open', 0],
  ['succeeded', 0],
] as const)(
  'when home recovers with the failback state "%s", %i messages suggest a failback',
  async (failback, count) => {
    const streams = endedPromote().op('fence-lifted', { cause: 'rejoined', why: 'it follows', restores: false });
    if (failback !== 'none') addFailback(streams, failback);
    const world = new NotifyWorld(streams);
    await world.draw();
    expect(world.replies().filter(({ text }) => text.includes('until you move it home'))).toHaveLength(count);
    const members = [{ application: 'shop', wave: 1, operation: OPERATION_ID }];
    await world.drawGroup({ id: 'promote-all-20261120-2314-7f3a', name: 'all', members, leftOut: [] });
    expect(world.replies().filter(({ text }) => text.includes('until you move them home'))).toHaveLength(count);
  },
);
