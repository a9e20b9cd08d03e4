import { expect, test } from 'vitest';
import type { FailedAdjustment } from '../../../../core/aws/changes.ts';
import { createFailedCheck, type DrillStepCheck } from '../../../../core/base/check-results.ts';
import { known, unknown } from '../../../../core/base/observed.ts';
import type { StepId } from '../../../../core/base/step-rules.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import type { Plan } from '../../../../core/plan/plan.ts';
import { toLedgerExportLine } from '../../../../core/report/export.ts';
import { formatNextActionAdvice } from '../../../../core/slack/messages/next-command.ts';
import { formatEndedLines } from '../../../../core/slack/messages/root-ended.ts';
import {
  endedPromote,
  NONCE,
  OPERATION_ID,
  type OperationStreams,
  requestedPromote,
  runningPromote,
  TEAM_CONFIG,
  topologyOf,
} from '../../messages-world.ts';
import { buildShopStatus } from '../../status-world.ts';

const [HOME, STANDBY] = ['us-east-1', 'us-west-2'];
const FAILBACK = { kind: 'failback', from: STANDBY, to: HOME, forced: false } as const;

const formatEnd = (operation: Operation): string =>
  formatEndedLines(operation, operation.ended ?? expect.unreachable(), TEAM_CONFIG).join('\n');

function withPlan(streams: OperationStreams, change: Partial<Plan>): Operation {
  const operation = streams.operation();
  return { ...operation, plan: { ...operation.plan, ...change } };
}

const skip = (streams: OperationStreams, step: StepId, why: string): OperationStreams =>
  streams
    .start(step)
    .op('step-paused', { step, why, nonce: NONCE, deadline: streams.now })
    .done(step, 'skipped by Bo Larsen: no time', 'skipped');

const abort = (streams: OperationStreams): OperationStreams =>
  streams.op('operation-ended', { outcome: 'aborted', why: 'aborted' });

test('the final message says where to find the follow-ups that do not fit', () => {
  const toDo = ['disable one', 'disable two', 'disable three'];
  const streams = endedPromote({}, { toDo });
  const operation = streams.operation();
  const text = formatEndedLines(operation, operation.ended ?? expect.unreachable(), TEAM_CONFIG).join('\n');
  expect(text).toContain(
    'Read 1 more under `toDo` in the output of `npx --no-install muster ledger export --since 2026-11-20`.',
  );
  const end = streams.records.get(`op#us-west-2#${OPERATION_ID}`)?.at(-1) ?? expect.unreachable();
  expect(JSON.parse(toLedgerExportLine(end))).toMatchObject({
    at: expect.stringMatching(/^2026-11-20/),
    data: { report: { toDo } },
  });
});

test('the final message first asks to move users manually if the traffic step was skipped', () => {
  const streams = runningPromote().pass(200).done('promote-database', 'the writer is in us-west-2');
  skip(
    streams,
    'switch-traffic',
    'the record sets are of the kind multivalue answer: move it by hand, then choose Retry',
  );
  streams.op('operation-ended', { outcome: 'failed', why: 'failed' });
  const text = formatEnd(streams.operation());
  expect(text).toContain(
    '1. *Move users to us-west-2 by hand.* The step was skipped: the record sets are of the kind multivalue answer. See',
  );
  expect(text).not.toContain('/dr promote');
  const users = { at: streams.pass(60).now, canWrite: 'all', regions: [STANDBY], routedTo: [STANDBY] } as const;
  streams.op('users-observed', { ...users, writer: STANDBY });
  expect(formatEnd(streams.operation())).not.toContain('Move users');
});

test('an aborted live drill advises a promote only if home has failed', () => {
  const drill = { forced: false, drill: { isLive: true } } as const;
  const healthy = withPlan(abort(requestedPromote({ verdict: 'healthy' })), drill);
  expect(formatEnd(healthy)).toContain('Run `/dr drill shop live` to request it again');
  const lost = { ...healthy, lostRegion: { region: HOME, since: healthy.request.draftedAt } };
  const askedToForce = withPlan(abort(requestedPromote()), drill);
  for (const operation of [lost, askedToForce])
    expect(formatEnd(operation)).toContain('us-east-1 has failed during the drill. Run `/dr promote shop`');
});

test('calls the failback the second half of a live drill only if home has not failed', () => {
  const streams = requestedPromote({ verdict: 'healthy' }).op('operation-ended', { outcome: 'succeeded', why: '' });
  const healthy = withPlan(streams, { forced: false, drill: { isLive: true } });
  expect(formatNextActionAdvice(healthy)).toContain('as the second half of the drill');
  const lost = { ...healthy, lostRegion: { region: HOME, since: streams.now } };
  expect(formatNextActionAdvice(lost)).toBe('When us-east-1 is healthy, run `/dr failback shop`.');
});

test('an aborted failback advises retrying once the unreachable home region responds', () => {
  const streams = abort(requestedPromote());
  const operation = { ...withPlan(streams, FAILBACK), lostRegion: { region: HOME, since: streams.now } };
  expect(formatEnd(operation)).toContain('When us-east-1 answers again, run `/dr failback shop`');
});

test('an unfinished failback warns that the standby keeps its full capacity and cost', () => {
  const KEPT = 'us-west-2 keeps its full capacity, at full cost, until a failback succeeds.';
  const moved = () => runningPromote().done('promote-database', 'moved');
  const fail = (streams: OperationStreams) => streams.op('operation-ended', { outcome: 'failed', why: 'failed' });
  // The recorded intent is that of a forced promote, so the plan must tell.
  const asFailback = (streams: OperationStreams): Operation => ({ ...withPlan(streams, FAILBACK), rounds: [] });
  expect(formatEnd(asFailback(fail(moved())))).toContain(KEPT);
  expect(formatEnd(asFailback(abort(moved())))).toContain(KEPT);
  const service = { kind: 'ecs', name: 'web' } as const;
  const act = { kind: 'set-capacity', service, region: STANDBY, capacity: { min: 0, desired: 0, max: 24 } } as const;
  const stopped = moved().start('stop-writes').op('step-acting', { step: 'stop-writes', act });
  const replaced = moved().op('operation-ended', { outcome: 'failed', why: 'paused', replacedBy: 'promote-2' });
  for (const streams of [fail(stopped), replaced, abort(requestedPromote()), endedPromote()])
    expect(formatEnd(asFailback(streams))).not.toContain('full capacity');
  expect(formatEnd(fail(moved()).operation())).not.toContain('full capacity');
});

test('an aborted failback names the snapshot and the settings of a database that it has begun to delete', () => {
  const left = ['the parameter group team'];
  const data = { snapshot: 'muster-stale-1', at: null, since: null, shape: { cluster: {}, instances: [], left } };
  const keep = () => requestedPromote().op('step-done', { step: 'snapshot-stale', outcome: 'done', detail: '', data });
  const act = { kind: 'delete-instance', instance: 'shop-east' } as const;
  const beginDeletion = () => keep().op('step-acting', { step: 'delete-stale', act, noReturn: false });
  const recreated = beginDeletion()
    .done('delete-stale', 'shop-east is deleted')
    .op('step-done', { step: 'recreate-home', outcome: 'done', detail: '', data: { left } });
  const [kept, begun, done] = [keep(), beginDeletion(), recreated].map((streams) =>
    formatEnd(withPlan(abort(streams), FAILBACK)),
  );
  expect(kept).not.toMatch(/delete|by hand/);
  expect(begun).toContain('*Muster began to delete the old database in us-east-1.* Keep the snapshot `muster-stale-1`');
  expect(begun).toContain('When the new database exists, set up by hand: the parameter group team.');
  expect(done).toContain('*Muster deleted the old database in us-east-1.* Keep the snapshot `muster-stale-1`');
  expect(done).toContain('Set up by hand for the new database: the parameter group team.');
});

test('a finished failback asks to copy data manually if the wait for replication was skipped', () => {
  const why = 'no enabled rule copies files-west to files-east. Run the commands';
  const text = formatEnd(withPlan(skip(endedPromote(), 'await-sync', why), FAILBACK));
  expect(text).toContain(
    '*Copy to us-east-1 the data that only us-west-2 has.* The step was skipped: no enabled rule copies files-west to files-east.',
  );
  expect(formatEnd(withPlan(abort(skip(requestedPromote(), 'await-sync', why)), FAILBACK))).not.toContain('Copy to');
});

test('only the status prints a stale standby’s delete commands, and only while home is healthy', () => {
  const streams = endedPromote();
  const standbyCommands = ['aws rds delete-db-instance'];
  const planned = streams.operation().plan.database;
  if (planned.method === 'none') expect.unreachable();
  const database = { ...planned, kind: 'rds-replica', standbyCommands } as const;
  const served = withPlan(streams, { ...FAILBACK, database });
  expect(formatEnd(served)).toContain('`/dr status shop details` prints the commands');
  expect(formatEnd(served)).not.toContain('delete-db-instance');
  const users = { at: streams.pass(60).now, canWrite: 'none', regions: [], routedTo: [HOME], writer: HOME } as const;
  expect(formatEnd({ ...served, users: [users] })).not.toContain('prints the commands');
  const findCommands = (verdict: 'healthy' | 'impaired' | 'lost', isSeen = true) => {
    const base = topologyOf({ verdict });
    if (!base.database?.known || !base.database.value.standbyCluster.known) expect.unreachable();
    const standbyCluster = known({
      ...base.database.value.standbyCluster.value,
      successorArn: 'home',
      memberOf: 'home',
    });
    const stale = known({ ...base.database.value, members: [], standbyCluster });
    const topology = { ...base, database: isSeen ? stale : unknown('no answer') };
    const followUp = buildShopStatus({ topology, recent: [served] }).followUps.find(({ kind }) => kind === 'standby');
    return followUp?.kind === 'standby' ? (followUp.commands ?? []) : undefined;
  };
  expect((['healthy', 'impaired', 'lost'] as const).map((verdict) => findCommands(verdict))).toEqual([
    standbyCommands,
    [],
    [],
  ]);
  expect(findCommands('healthy', false)).toEqual([]);
});

test('the final message does not ask to restore a resource that another operation uses', () => {
  const web = { resource: { kind: 'ecs', name: 'web' }, region: STANDBY, value: '1' } as const;
  const formatWith = (why: FailedAdjustment['why']) =>
    formatEnd(abort(requestedPromote().op('operation-undone', { done: [], left: [{ ...web, why }] })).operation());
  expect(formatWith({ code: 'Busy', says: 'later' })).toContain('Restore this yourself');
  expect(formatWith({ code: 'in-use', operation: 'failback-1' })).not.toContain('Restore this yourself');
});

test('a drill that fails on a closed standby listener reports readiness as unknown', () => {
  const formatWith = (check: DrillStepCheck) => {
    const streams = requestedPromote().op('step-done', {
      step: 'health-checks',
      outcome: 'done',
      detail: '',
      data: { checks: [check] },
    });
    return formatEnd(withPlan(streams.op('operation-ended', { outcome: 'failed', why: '' }), { kind: 'drill' }));
  };
  const failed = createFailedCheck('health checks', 'HTTP 503');
  expect(formatWith(failed)).toContain('shop is NOT ready to promote');
  expect(formatWith({ ...failed, cause: 'closed-listener' })).toContain('shop is not known to be ready');
});

test.each([
  [HOME, false],
  [STANDBY, true],
])(
  'after the writer moves back home, decides whether to warn that users in %s are in another region: %s',
  (region, areApart) => {
    const streams = runningPromote().pass(200).done('promote-database', 'the writer is in us-west-2');
    skip(streams, 'switch-traffic', 'Route 53 refuses');
    const users = {
      at: streams.pass(60).now,
      canWrite: 'none',
      regions: [],
      routedTo: [region],
      writer: HOME,
    } as const;
    streams.op('users-observed', users);
    streams.op('database-observed', { step: 'promote-database', writer: HOME, movement: 'settled', says: 'back' });
    const text = formatEnd(abort(streams).operation());
    expect(text.includes('Writer and users are in different regions')).toBe(areApart);
    expect(text).not.toContain('Muster moved neither');
  },
);
