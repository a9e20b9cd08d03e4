import type { Config } from '../../../core/base/config/schema.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { isMusters } from '../../rehearsal/invariants/rule.ts';
import { isRead } from '../../world/denied-reads.ts';
import { isTrialCall } from '../../world/harmless-calls.ts';
import { isDriverObservation } from '../../world/kinds/count-drivers.ts';

/** Muster keeps its own state in these. A service that is not listed counts as the team's. */
const OWN_SERVICES = ['dynamodb', 'kms', 'sfn', 'sns', 'sts', 'cloudwatch'];

const isOwn = ({ service, input }: FaultPoint): boolean =>
  OWN_SERVICES.includes(service) ||
  input['Bucket'] === 'muster-archive' ||
  /^muster-(?!cloudflare-)/.test(String(input['FunctionName']));

export const changesTeamResource = (call: FaultPoint): boolean =>
  isMusters(call) && !isRead(call) && !isOwn(call) && !isTrialCall(call) && !isDriverObservation(call);

function listTexts(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  const isNested = typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
  return isNested ? Object.values(value).flatMap(listTexts) : [];
}

/** Returns the application whose part of the file has the most of the call's names. */
function findApplication({ applications }: Config, { input }: FaultPoint): string {
  const names = new Set(listTexts(input).flatMap((text) => [text, ...text.replace(/\.$/, '').split(/[:/]/)]));
  const scores = Object.entries(applications).map(([name, app]) => ({
    name,
    score: new Set(listTexts(app).filter((text) => names.has(text))).size,
  }));
  return scores.reduce((best, one) => (one.score > best.score ? one : best)).name;
}

/** Returns a name such as `blog us-east-1 ecs:UpdateService`. Calls of one name are denied together, as by a policy. */
export const nameCall = (config: Config, call: FaultPoint): string =>
  `${findApplication(config, call)} ${call.region} ${call.service}:${call.action}`;
