import { ANA } from '../sandbox/rehearsal/actions.ts';
import { leaveOnlySchedule } from '../sandbox/world/schedules.ts';
import type { World } from '../sandbox/world/world.ts';
import { chargeCpuByMemory } from '../simulator/lambda/conditions.ts';
import { invoke, playFleet } from './fleet-world.ts';
import { createLineFormatter } from './lines.ts';

interface CommandLoad {
  readonly calls: number;
  readonly ledgerReads: number;
  /** The time until the last change of the answer. */
  readonly took_ms: number;
}

/** Measures `/dr status` in a cold function, after the watch and the hourly checks have run. */
export const measureList = (count: number): Promise<CommandLoad> =>
  playFleet(count, '2026-11-20T10:05:05Z', async (world) => {
    await leaveOnlySchedule(world, 'none');
    await world.clock.sleep(180_000);
    for (const name of ['readiness', 'watch']) await invoke(world, name);
    await world.clock.sleep(30_000);
    chargeCpuByMemory(world.lambda.conditions);
    return measureCommand(world, '/dr status');
  });

export async function measureCommand(world: World, line: string): Promise<CommandLoad> {
  const { clock, config, slack } = world;
  const start_ms = clock.now_ms();
  await world.client.command(ANA, config.slack.channel, line);
  await clock.sleep(40_000);
  const revisions = slack.workspace.messages.ever(config.slack.channel).flatMap((message) => message.revisions);
  const took_ms = Math.round(Math.max(...revisions.map(({ at_ms }) => at_ms)) - start_ms);
  if (took_ms < 0) throw new Error(`${line} got no answer`);
  const calls = world.calls.filter(({ caller, at_ms }) => caller.name === 'muster-command' && at_ms >= start_ms);
  const ledgerReads = calls.filter(({ action }) => action === 'Query' || action === 'BatchGetItem').length;
  return { calls: calls.length, ledgerReads, took_ms };
}

export function formatLists(rows: readonly (CommandLoad & { readonly applications: number })[]): string {
  const formatLine = createLineFormatter(rows);
  return [
    formatLine('/dr status, applications', (row) => row.applications),
    formatLine('  calls', (row) => row.calls),
    formatLine('  ledger reads among them', (row) => row.ledgerReads),
    formatLine('  complete after, ms', (row) => row.took_ms),
  ].join('\n');
}
