import { Route53Client } from '@aws-sdk/client-route-53';
import { vi } from 'vitest';
import type { RecordSetChange } from '../../../core/aws/record-moves.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { orientAppForMove } from '../../../core/plan/direction.ts';
import type { SwitchState, TrafficClient, UserMove } from '../../../lambdas/traffic/client.ts';
import { getTrafficClient } from '../../../lambdas/traffic/kinds.ts';

interface Direction {
  readonly client: TrafficClient;
  readonly move: UserMove;
}

/** The client and the move of a promote. */
export const leaveHome = (app: ApplicationConfig): Direction => ({
  client: getTrafficClient(app),
  move: { operationId: 'op-1', configuredApp: app, isReturningHome: false, readEarlierRecordChanges: async () => [] },
});

/** The same of a failback. `ledgerMoves` is what the promote wrote over record sets. */
export const returnHome = (app: ApplicationConfig, ledgerMoves: readonly RecordSetChange[] = []): Direction => ({
  client: getTrafficClient(orientAppForMove(app, { from: app.standby })),
  move: { ...leaveHome(app).move, isReturningHome: true, readEarlierRecordChanges: async () => ledgerMoves },
});

export async function applyChanges({ changes }: Pick<SwitchState, 'changes'>): Promise<void> {
  for (const change of changes) await change.apply();
}

/** Returns for each call that `fakeAws` has answered whether it was best effort, and so tried only once. */
export const listBestEffortMarks = (): boolean[] =>
  (vi.mocked(Route53Client.prototype.send).mock.contexts as Route53Client[]).map(({ config }) =>
    String(config.customUserAgent).includes('muster-best-effort'),
  );
