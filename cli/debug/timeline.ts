import type { Act } from '../../core/aws/acts.ts';
import type { LedgerEvent } from '../../core/events/events.ts';
import { findAwsError, formatCall } from './aws-names.ts';
import { DATABASE_STATUSES, EVENT_TYPES } from './ledger-words.ts';
import { keepPlainValues } from './words.ts';

/** Returns an event's line in an operation's timeline, without its time. Undefined if the file leaves the event out. */
export function summarizeEvent(event: LedgerEvent): object | undefined {
  if (!EVENT_TYPES.includes(event.type)) return undefined;
  const step = 'step' in event.data ? event.data.step : undefined;
  return {
    ...keepPlainValues({ event: event.type, step, ...pickFields(event) }),
    ...(event.type === 'database-observed' && { statuses: findStatuses(event.data.says) }),
  };
}

function pickFields({ type, data }: LedgerEvent): Readonly<Record<string, unknown>> {
  switch (type) {
    case 'operation-refused':
      return { refusal: data.code };
    case 'operation-requested':
      return { choice: data.choice };
    case 'operation-ended':
      return { outcome: data.outcome, rto_s: data.report?.rto_s, rpo_s: data.report?.rpo_s, ...findAwsError(data.why) };
    case 'approval-asked':
      return { round: data.round };
    case 'approval-decided':
      return { round: data.round, decision: data.decision };
    case 'approval-page-failed':
      return findAwsError(data.error);
    case 'step-acting':
    case 'step-accepted':
    case 'step-cancelled':
    case 'fence-acting':
      return pickAct(data.act);
    case 'step-refused':
      return { ...pickAct(data.act), ...findAwsError(data.error) };
    case 'step-looked': {
      const [service = '', operation] = data.failedRead?.call.split(' ') ?? [];
      const call = operation && /^[A-Z]/.test(operation) ? formatCall(service, operation) : undefined;
      return { isStalled: data.isStalled, call, ...findAwsError(data.failedRead?.says ?? data.says) };
    }
    case 'step-noted': {
      const { note } = data;
      const error = findAwsError(('says' in note && note.says) || '');
      return { note: note.kind, ...error, ...('code' in note && { code: note.code }) };
    }
    case 'step-done':
      return { outcome: data.outcome, ...findAwsError(data.detail) };
    case 'step-paused':
      return { isStalled: data.isStalled, isGate: data.isGate, lostRegion: data.lostRegion, ...findAwsError(data.why) };
    case 'step-resumed':
      return { choice: data.choice };
    case 'database-observed':
      return { writer: data.writer, movement: data.movement };
    case 'fence-observed':
      return { fence: data.fence, ...findAwsError(data.detail) };
    case 'home-observed':
      return { verdict: data.verdict };
    case 'users-observed':
      return {
        canWrite: data.canWrite,
        writer: data.writer,
        routedTo: data.routedTo?.length === 1 ? data.routedTo[0] : undefined,
      };
    case 'region-observed':
      return { region: data.region, isLost: data.isLost };
    case 'rescue-observed':
      return { state: data.state, ...findAwsError(data.says) };
    case 'operation-undone':
    case 'home-restored':
    case 'side-scaled-in':
      return { changesLeft: data.left.length };
    default:
      return {};
  }
}

const pickAct = (act: Act) => ({
  act: act.kind,
  method: 'method' in act ? act.method : undefined,
  region: 'region' in act ? act.region : undefined,
});

/** Returns the statuses in the order of the text: the global cluster, its failover, the standby, and its instances. */
const findStatuses = (text: string): readonly string[] =>
  (text.match(/[\w-]+/g) ?? []).filter((word) => DATABASE_STATUSES.includes(word));
