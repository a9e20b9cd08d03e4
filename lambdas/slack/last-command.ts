import { SELF_TEST } from '../../core/base/kinds.ts';
import { logError } from '../base/log.ts';
import type { Ledger } from '../ledger/ledger.ts';

/** At most one command arrival is recorded in this interval, so that a burst of commands writes only one event. */
const MIN_RECORD_INTERVAL_MS = 5 * 60_000;

/**
 * Records that a slash command arrived. Slack gives a command to the app that was installed last, and the self-test
 * does not pass through Slack. So only arriving commands prove that Slack still sends them to Muster.
 */
export async function recordCommandArrival(ledger: Ledger, now_ms: number): Promise<void> {
  try {
    const lastCommandAt = await readLastCommandTime(ledger);
    if (lastCommandAt !== null && now_ms - Date.parse(lastCommandAt) < MIN_RECORD_INTERVAL_MS) return;
    await ledger.append(ledger.drill(SELF_TEST), () => ({ type: 'command-arrived', by: 'muster', data: {} }));
  } catch (error) {
    logError('the ledger did not take the note that a command came', { why: String(error) });
  }
}

/** Returns null if no command has arrived yet. */
export async function readLastCommandTime(ledger: Ledger): Promise<string | null> {
  const [lastRecord] = await ledger.readNewest(ledger.drill(SELF_TEST), 1);
  return lastRecord?.event.at ?? null;
}
