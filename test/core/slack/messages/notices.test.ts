import { expect, test } from 'vitest';
import { listChannelNotices } from '../../../../core/slack/messages/notices.ts';
import { type OperationStreams, runningPromote, TEAM_CONFIG } from '../../messages-world.ts';

/** Returns the notices after a forced promote whose plan was a failover, once home is fenced. */
function listNoticesOfReturn(moveData: object): readonly string[] {
  const observeFence = (streams: OperationStreams, fence: 'unreachable' | 'fenced'): OperationStreams =>
    streams.pass(60).op('fence-observed', { fence, detail: fence });
  const data = { by: null, copiedUntil: null, why: 'by hand', ...moveData };
  const moved = runningPromote()
    .op('step-done', { step: 'promote-database', outcome: 'adopted', detail: 'moved', data })
    .op('operation-ended', { outcome: 'succeeded', why: '' });
  const streams = observeFence(observeFence(moved, 'unreachable'), 'fenced');
  return listChannelNotices(streams.operation(), streams.events(), 0, TEAM_CONFIG).map(({ message }) => message.text);
}

test('after an unplanned detach, a notice says that home responds again with stale data', () => {
  expect(listNoticesOfReturn({ standalone: true })).toEqual([expect.stringMatching(/answers again.*is stale/)]);
});

test('after a failover, home’s return is not announced before it replicates again', () => {
  expect(listNoticesOfReturn({})).toEqual([]);
});
