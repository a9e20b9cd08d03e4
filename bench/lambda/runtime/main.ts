// The process of one execution environment. It loads a deployed bundle, and obeys ../function-process.ts.
import { createRequire } from 'node:module';
import { format } from 'node:util';
import type { Outcome } from '../../../simulator/lambda/execution-environment.ts';
import { failureOf } from '../../../simulator/lambda/outcome.ts';
import type { Command, InvokeCommand, LostRegion, Report, RuntimeSettings } from '../protocol.ts';
import { ProcessClock } from './clock.ts';
import { redirectNetwork } from './network.ts';
import { readCpu_ms, readUsage, resetUsage } from './usage.ts';

const LOG_LEVELS = { log: 'INFO', info: 'INFO', warn: 'WARN', error: 'ERROR' } as const;

const settings = JSON.parse(process.argv[2] ?? '') as RuntimeSettings;
const send = (report: Report): void => void process.send?.(report);
const clock = new ProcessClock(settings);
let lost: LostRegion | undefined;

clock.install();
redirectNetwork(
  settings,
  (host) => lost !== undefined && (host.includes(lost.region) || lost.addresses.includes(host)),
);
for (const [method, level] of Object.entries(LOG_LEVELS))
  Object.assign(console, { [method]: (...args: unknown[]) => send({ kind: 'log', level, message: format(...args) }) });

const { handler } = createRequire(settings.bundlePath)(settings.bundlePath) as {
  handler: (event: unknown, context: object) => unknown;
};

async function invoke({ payload, context, deadline_ms }: InvokeCommand): Promise<void> {
  resetUsage();
  clock.thaw();
  const getRemainingTimeInMillis = (): number => Math.round(deadline_ms - clock.now_ms());
  let outcome: Outcome;
  try {
    const value = await handler(JSON.parse(payload), { ...context, getRemainingTimeInMillis });
    outcome = { kind: 'answer', payload: JSON.stringify(value) ?? 'null' };
  } catch (error) {
    outcome = { kind: 'failure', failure: failureOf(error) };
  }
  clock.freeze();
  send({ kind: 'ended', outcome, at_ms: clock.now_ms(), usage: readUsage() });
}

process.on('disconnect', () => process.exit());
process.on('message', (command: Command) => {
  if (command.kind === 'invoke') void invoke(command);
  else if (command.kind === 'lose') lost = command.lost;
  else if (command.kind === 'fire-timers') clock.fireTimers();
  else send({ kind: 'usage', usage: readUsage() });
});
// Lambda is reported to initialise a function on a whole vCPU, whatever its memory.
send({ kind: 'ready', init_ms: readCpu_ms() / settings.speed });
