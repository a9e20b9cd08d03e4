import type { FaultPoint } from '../../simulator/aws/faults.ts';
import { isMusters } from '../rehearsal/invariants/rule.ts';

/** Returns the incident's name, if the call pages for a further entrance or closes such a page. */
export function findEntranceIncident(call: FaultPoint): string | undefined {
  if (call.action !== 'Publish' || !isMusters(call)) return undefined;
  return /AlarmName\W+(entrance-[^\\"]+)/.exec(String(call.input['Message']))?.[1];
}
