import type { LedgerEvent } from '../../../core/events/events.ts';
import type { FaultPoint } from '../../../simulator/aws/faults.ts';
import { isTrialCall } from '../../world/harmless-calls.ts';
import type { Book } from './book.ts';
import { isMusters, NOTHING, named, type Rule, type Scene } from './rule.ts';

/** Events before the request, when there is nothing to lock. */
const BEFORE_LOCK = ['operation-drafted', 'draft-seen-again', 'operation-refused'];

/**
 * Events that Muster may write after an operation's end, even if another operation holds the lock. The fence stands
 * until it is lifted. The reconciler scales the pre-warm in, and pins the health check when Route 53 answers again
 * (docs/internals/decisions/reconciler.md, "Fence and reconciler").
 */
const AFTER_END = [
  'fence-acting',
  'fence-observed',
  'fence-lifted',
  'home-restored',
  'intent-blocked',
  'intent-met',
  'reconciler-ran',
  'interruption-checked',
  'operation-undone',
  'side-scaled-in',
  'rescue-observed',
  // The page about a loss that outgrew its approval may be due only after the move.
  'page-failed',
  'page-recovered',
  // A deployment abandons that work, or takes it up again.
  'mode-deployed',
];

/** Functions besides the steps that may change applications: the reconciler, and the clean-up after a dead execution. */
const CARETAKERS = ['muster-reconciler', 'muster-released'];

/** Reads, and what is no application's: signing, roles, Muster's own table, functions, topics and machines. */
const HARMLESS = /^(Describe|List|Get|Head|Query$|Scan$|BatchGet)/;
const OWN_SERVICES = ['dynamodb', 'kms', 'sts', 'lambda', 'sfn', 'sns', 'secrets-manager', 'cloudwatch'];

export const oneHolder: Rule = {
  name: 'one-holder',
  says: 'one operation owns an application’s lock; only it writes and acts, each act is in the ledger first, and it ends once',
  begin: (scene) => (happened) => {
    if (happened.what === 'arrival') return actFaults(happened.at, scene.book, scene);
    if (happened.what !== 'ledger' || happened.change.eventName !== 'INSERT') return NOTHING;
    const stream = happened.change.keys['stream']?.S ?? '';
    const event = scene.book.entries(stream).at(-1)?.event;
    if (event === undefined) return NOTHING;
    switch (stream.split('#')[0]) {
      case 'app':
        return lockFaults(stream, scene.book);
      case 'op':
        return writeFaults(stream, event, scene.book);
      case 'vote':
        return voteFaults(stream, event, scene.book);
      default:
        return NOTHING;
    }
  },
};

function lockFaults(stream: string, book: Book): readonly string[] {
  const [before, now] = book
    .events(stream, 'operation-started')
    .slice(-2)
    .map(({ event }) => event.data.operation);
  if (now === undefined || before === undefined) return NOTHING;
  if (now === before) return [`${stream}: ${now} took the lock twice`];
  return book.hasEnded(before) ? NOTHING : [`${stream}: ${now} took the lock while ${before} owns it`];
}

/** An event of an operation, against the lock of its application and against its end. */
function writeFaults(stream: string, event: LedgerEvent, book: Book): readonly string[] {
  if (BEFORE_LOCK.includes(event.type)) return NOTHING;
  const operation = stream.split('#')[2] ?? '';
  const ends = book.events(stream, 'operation-ended');
  if (event.type === 'operation-ended') {
    if (ends.length > 1)
      return [`${operation} ended twice: ${ends.map((end) => end.event.data.outcome).join(', then ')}`];
    // A self-test that finds another one running ends itself before it has any lock.
    if (event.data.outcome === 'refused') return NOTHING;
  }
  const isAfter = ends.length > 0 && event.type !== 'operation-ended';
  const isLate = AFTER_END.includes(event.type) || (event.type === 'step-noted' && event.by === 'muster:reconciler');
  if (isAfter) return isLate ? NOTHING : [`${operation} has ended, and ${event.by} wrote ${event.type}`];
  const application = book.events(stream, 'operation-drafted')[0]?.event.data.application ?? '';
  const holder = book.holderOf(application);
  return holder === operation
    ? NOTHING
    : [
        `${event.by} wrote ${event.type} of ${operation} while ${holder ?? 'no operation'} owns the lock of ${application}`,
      ];
}

function voteFaults(stream: string, event: LedgerEvent, book: Book): readonly string[] {
  const operation = stream.split('#')[2] ?? '';
  if (event.type !== 'vote' || !event.data.accepted) return NOTHING;
  // The order of an abort is decided in `abort#`, and this vote event follows. The abort may have ended the operation
  // by then.
  const isOver = event.data.choice !== 'abort' && book.hasEnded(operation);
  return isOver
    ? [`${operation} has ended, and the vote ${event.data.choice} of ${event.data.identity} was accepted`]
    : NOTHING;
}

/** How long the SDK's own retries of one call may go on. */
const IN_FLIGHT_MS = 15_000;

/** A step changes nothing before the ledger says that it will, nor while its operation is not the one that runs. */
function actFaults(at: FaultPoint, book: Book, { world }: Scene): readonly string[] {
  if (!isMusters(at) || HARMLESS.test(at.action) || isTrialCall(at) || OWN_SERVICES.includes(at.service))
    return NOTHING;
  const { name } = at.caller;
  if (name === 'muster-archive' && at.service === 's3') return NOTHING;
  if (CARETAKERS.includes(name)) return NOTHING;
  const step = /^muster-step-(.+)$/.exec(name)?.[1];
  if (step === undefined) return [`${name} called ${named(at)}: only steps and the reconciler change an application`];
  // The poll for a returning region records its changes as the reconciler does, and may race with the move's end.
  const hasPolled = (operation: string): boolean =>
    book.events(world.streams.op(operation), 'fence-acting').length > 0 &&
    world.clock.now_ms() - Date.parse(world.operation(operation)?.ended?.at ?? '9999') <= IN_FLIGHT_MS;
  if (step === 'fence' && world.operationIds().some(hasPolled)) return NOTHING;
  const running = book.running();
  // This step rolls back changes of other steps, and `operation-undone` records that. The rehearsal may be over by
  // then.
  if (step === 'clean-up') return NOTHING;
  if (running.length === 0) return [`${name} called ${named(at)}, and no operation runs`];
  // This step rolls back changes of other steps, and `operation-undone` records that afterwards.
  if (step === 'close') return NOTHING;
  const hasAnnounced = (operation: string): boolean =>
    book.events(world.streams.op(operation), 'step-acting').some(({ event }) => event.data.step === step);
  // A stalled step keeps trying, so its call may be in flight when the opposite move ends its operation.
  const isJustReplaced = (operation: string): boolean => {
    const { at: endedAt = '', replacedBy } = world.operation(operation)?.ended ?? {};
    return replacedBy !== undefined && world.clock.now_ms() - Date.parse(endedAt) <= IN_FLIGHT_MS;
  };
  const announced = running.some(hasAnnounced) || world.operationIds().filter(isJustReplaced).some(hasAnnounced);
  return announced ? NOTHING : [`${name} called ${named(at)}, and the ledger has no step-acting of it`];
}
