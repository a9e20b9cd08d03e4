import type { ApplicationConfig, KeyProblem } from '../base/config/schema.ts';

/** FIS's default quota of stop conditions in a template. */
const MAX_STOP_CONDITIONS = 5;

export function checkDrillIsolation({ account, drill, verify: { alarms } }: ApplicationConfig): KeyProblem[] {
  if (drill?.isolate === undefined) return [];
  const toProblems = (fix: string) => [{ path: ['drill', 'isolate'], value: drill.isolate, fix }];
  if (account !== undefined) return toProblems('remove it: Muster cuts off only applications in its own account');
  if (alarms.length === 0) return toProblems('add an alarm about users to verify.alarms: it stops the experiment');
  const fix = `name at most ${MAX_STOP_CONDITIONS} alarms, or one composite alarm: each is a stop condition of drill.isolate`;
  return alarms.length > MAX_STOP_CONDITIONS ? [{ path: ['verify', 'alarms'], value: alarms, fix }] : [];
}
