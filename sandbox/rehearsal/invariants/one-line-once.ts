import { isSameAct } from '../../../core/aws/acts.ts';
import { parseStream } from '../../../core/base/streams.ts';
import type { LedgerEvent } from '../../../core/events/events.ts';
import type { Message } from '../../../simulator/slack/model.ts';
import { NOTHING, type Rule, type Scene } from './rule.ts';

/** Lines of the thread begin with the time of their event, in the reader's own zone. */
const TIME = /^<!date\^(\d+)\^[^>]*> /;

/** How long something took makes no other line. */
const SPAN = /\b[\d.]+ m?s\b/g;

export const oneLineOnce: Rule = {
  name: 'one-line-once',
  says: 'a line is told once in a thread, and another time only what may be true again later',
  begin: (scene) => {
    /** Maps a thread to its lines without the time, and each line to the times that it was posted with. */
    const told = new Map<string, Map<string, string[]>>();
    /** For each line without a time: how often its operation had asked people when it was posted. */
    const askedThen = new Map<string, number>();
    /** When each line was last posted. */
    const postedAt_ms = new Map<string, number>();
    /** Thread -> its operation. */
    const operations = new Map<string, string>();
    const { environment, deployment, clock } = scene.world;
    /** The times at which Muster's own region was lost, which also kills `notify`. */
    const lostAt_ms: number[] = [];
    environment.onRegionChange((region) => {
      if (region === deployment.region && !environment.regionServes(region)) lostAt_ms.push(clock.now_ms());
    });
    return (happened) => {
      if (happened.what === 'ledger') {
        const stream = parseStream(happened.change.keys['stream']?.S ?? '');
        const posted = stream && scene.book.events(scene.world.streams.view(stream.name), 'message-posted').at(-1);
        if (posted !== undefined) operations.set(threadOf(posted.event.data), stream?.name ?? '');
      }
      if (happened.what !== 'message') return NOTHING;
      const { message } = happened;
      const { spec } = scene.world.slack.workspace;
      if (message.thread_ts === undefined || !isNew(message) || message.user !== spec.botUserId) return NOTHING;
      const key = threadOf({ channel: message.channel, ts: message.thread_ts });
      const known = told.get(key) ?? new Map<string, string[]>();
      told.set(key, known);
      return message.text.split('\n').flatMap((line) => {
        const words = line.replace(TIME, '').replaceAll(SPAN, '').trim();
        const before = known.get(words) ?? [];
        known.set(words, [...before, line]);
        const last = before.at(-1);
        // A call to decide, and a command in it, come with each pause and each question.
        const asked = TIME.test(line) ? 0 : eventsOf(operations.get(key), scene).filter(asksPeople).length;
        // A thread that begins late gets the plans of several rounds at once.
        const isOfLaterRound = before.length < asked;
        const isAskedAgain = isOfLaterRound || asked > (askedThen.get(`${key}/${words}`) ?? 0);
        askedThen.set(`${key}/${words}`, asked);
        const last_ms = postedAt_ms.get(`${key}/${words}`);
        postedAt_ms.set(`${key}/${words}`, scene.world.clock.now_ms());
        if (last === line && last_ms !== undefined && diedAfterPost(last_ms, lostAt_ms, scene)) return NOTHING;
        return words === '' ||
          last === undefined ||
          isAskedAgain ||
          before.length < countDivergences(line, eventsOf(operations.get(key), scene)) ||
          (!before.includes(line) && isTrueAgain(last, line, eventsOf(operations.get(key), scene), scene))
          ? []
          : [`told again: ${line}`];
      });
    };
  },
};

/** A post is recorded within so long. */
const RECORDED_WITHIN_MS = 5_000;

/** If `notify` dies between a post and its record, it cannot know that Slack has the line. A lost one would be worse. */
const diedAfterPost = (posted_ms: number, lostAt_ms: readonly number[], { world }: Scene): boolean =>
  lostAt_ms.some((at_ms) => at_ms >= posted_ms && at_ms <= posted_ms + RECORDED_WITHIN_MS) ||
  listKilledAfter(posted_ms, world).some((functionName) => functionName.endsWith('-notify'));

/** Returns the functions that were killed before they could record what they did at that time. */
const listKilledAfter = (acted_ms: number, { lambda }: Scene['world']): readonly string[] =>
  lambda.logs
    .filter(({ level, message }) => level === 'PLATFORM' && message.includes('signal: killed'))
    .filter(({ at_ms }) => at_ms >= acted_ms && at_ms <= acted_ms + RECORDED_WITHIN_MS)
    .map(({ functionName }) => functionName);

/** A step that dies between a refusal and its pause makes the call again, and AWS answers again. */
const diedAfterRefusal = (event: LedgerEvent, sinceLast: readonly LedgerEvent[], { world }: Scene): boolean =>
  (event.type === 'step-acting' || event.type === 'step-refused') &&
  sinceLast.some(
    (one) =>
      one.type === 'step-refused' &&
      isSameAct(one.data.act, event.data.act) &&
      listKilledAfter(Date.parse(one.at), world).some((functionName) => !functionName.endsWith('-notify')),
  );

const isNew = ({ revisions, ephemeralFor }: Message): boolean => revisions.length === 1 && ephemeralFor === undefined;

const asksPeople = ({ type }: LedgerEvent): boolean => type === 'step-paused' || type === 'approval-asked';

/** Returns how often what the line says began. It begins again only after all was as intended. */
function countDivergences(line: string, events: readonly LedgerEvent[]): number {
  const turns = events.filter(
    ({ type, data }) => type === 'intent-met' || (type === 'intent-blocked' && line.includes(data.says)),
  );
  return turns.filter(({ type }, index) => type === 'intent-blocked' && turns[index - 1]?.type !== type).length;
}

const threadOf = ({ channel, ts }: Pick<Message, 'channel' | 'ts'>): string => `${channel}/${ts}`;

const eventsOf = (operation: string | undefined, { world, book }: Scene): readonly LedgerEvent[] =>
  operation === undefined
    ? []
    : [world.streams.op(operation), world.streams.vote(operation)].flatMap((stream) =>
        book.entries(stream).map(({ event }) => event),
      );

/** The ledger says what a line is about: by the time that stands before it. */
function isTrueAgain(last: string, line: string, events: readonly LedgerEvent[], scene: Scene): boolean {
  const [before, now] = [last, line].map((one) => events.filter(({ at }) => secondOf(at) === TIME.exec(one)?.[1]));
  return (now ?? []).some((event) =>
    (before ?? []).some(
      (earlier) =>
        isOfOneKind(earlier, event) &&
        (mayComeAgain(event, earlier, events) ||
          diedAfterRefusal(event, events.slice(events.indexOf(earlier), events.indexOf(event)), scene)),
    ),
  );
}

const secondOf = (at: string): string => String(Math.floor(Date.parse(at) / 1000));
const stepOf = ({ data }: LedgerEvent): string | undefined => ('step' in data ? data.step : undefined);
const isOfOneKind = (one: LedgerEvent, other: LedgerEvent): boolean =>
  one.type === other.type && stepOf(one) === stepOf(other);

/** Returns whether a line may be posted again. `earlier` is the event of its last post. */
function mayComeAgain(event: LedgerEvent, earlier: LedgerEvent, events: readonly LedgerEvent[]): boolean {
  const since = events.slice(events.indexOf(earlier) + 1);
  const until = since.slice(0, since.indexOf(event));
  switch (event.type) {
    // The database goes through the same states once more; a step pauses as often as what it needs is away; home is fenced,
    // something starts there (a scheduled action, a person), and it is fenced again.
    case 'database-observed':
    case 'step-paused':
    case 'step-resumed':
    case 'fence-acting':
    case 'fence-observed':
      return true;
    // People may try again what was refused, and abort what is ending already.
    case 'vote':
      // A step whose wait for a wave was skipped may pause, and be skipped itself.
      if (event.data.choice === 'skip' && event.data.accepted)
        return (
          earlier.type === 'vote' && earlier.data.choice === 'skip' && earlier.data.pausedAt !== event.data.pausedAt
        );
      return ['retry', 'abort'].includes(event.data.choice) || !event.data.accepted;
    // The region was otherwise meanwhile, a rollback or the end of a bake had another reason to wait, or the copy of the
    // rescue snapshot was refused in between.
    case 'operation-undone':
    case 'side-scaled-in':
    case 'rescue-observed':
    case 'region-observed':
      return until.some(({ type }) => type === event.type);
    // The same, as the reconciler or the plan of a new round saw it.
    case 'home-observed':
      return until.some(({ type }) => type === event.type || type === 'approval-asked');
    // Another try of the move has fenced home again.
    case 'fence-lifted':
      return until.some((one) => one.type === 'step-acting' && stopsHome(one));
    // The same, or the restore had another reason to wait.
    case 'home-restored':
      return until.some((one) => one.type === event.type || (one.type === 'step-acting' && stopsHome(one)));
    // AWS has given up another call.
    case 'step-cancelled':
      return until.some((one) => one.type === 'step-acting' && isSameAct(one.data.act, event.data.act));
    case 'approval-paged':
      return until.some(({ type }) => type === 'approval-page-failed');
    case 'intent-met':
      return until.some(({ type }) => type === 'intent-blocked');
    case 'step-acting':
      // A move that AWS gave up and people have called again.
      if (event.data.act.kind === 'move-writer') return true;
      return isRetried(event, until) || (stopsHome(event) && until.some(({ type }) => type === 'fence-lifted'));
    case 'step-refused':
    case 'step-noted':
      return isRetried(event, until);
    default:
      return false;
  }
}

/** A step that goes on after a pause or a new approval makes again what never arrived, or was taken away meanwhile. */
const isRetried = (event: LedgerEvent, until: readonly LedgerEvent[]): boolean =>
  until.some((one) => (one.type === 'step-paused' || one.type === 'step-resumed') && one.data.step === stepOf(event)) ||
  until.some((one) => one.type === 'approval-decided' && one.data.decision === 'approved');

/** Home got back what the fence had stopped, and the next move stops it once more. */
const stopsHome = (event: LedgerEvent): boolean => ['fence', 'promote-database'].includes(stepOf(event) ?? '');
