import { areFedAlike } from '../../aws/queues.ts';
import { getOtherSide, SIDES, type Side } from '../../base/side.ts';
import { type CheckContext, ignoreAbsent, ReadError } from '../../checks/check.ts';
import { isOutOfReach } from '../../checks/reach.ts';
import { readServiceContainers } from '../../compute/read-containers.ts';
import { listQueueNames, pairQueues, type QueueAddress } from '../../data/queues.ts';
import { listMappings } from '../../data/streams.ts';
import { dropUnresolvedNames } from '../containers/env-references.ts';
import { type QueuePair, readQueuePolicies } from './listed-queues.ts';
import { readMapping } from './read-mapping.ts';

/** If only one side names a queue, Muster assumes the same name on `guessedSide`. */
export type FoundPair = QueuePair & {
  readonly guessedSide?: Side;
  readonly isGuess?: boolean;
  /** True if a mapping under `workers` reads it, so that its consumer moves. */
  readonly isMapping?: boolean;
  /** True if the policies prove that both queues get each job. */
  readonly isFedAlike?: boolean;
};

interface Reference extends QueueAddress {
  /** The mapping, or the service and its variable. It is the same on both sides. */
  readonly source: string;
  readonly isMapping: boolean;
}

type References = Readonly<Record<Side, readonly Reference[]>>;

/**
 * Returns the wanted pairs of regional queues that the application's variables and mappings name. No queue is in
 * two pairs. Rejects if a read fails.
 */
export async function findQueuePairs(
  context: CheckContext,
  isWanted: (pair: FoundPair) => boolean,
): Promise<readonly FoundPair[]> {
  const [home, standby] = await Promise.all([readReferences(context, 'home'), readReferences(context, 'standby')]);
  const pairs = SIDES.flatMap((side) => listPairsOfSide(context, { home, standby }, side))
    .toSorted((a, b) => Number('guessedSide' in a) - Number('guessedSide' in b))
    .filter((pair, index, all) => !all.slice(0, index).some((one) => SIDES.some((side) => one[side] === pair[side])));
  if (!pairs.some(isWanted)) return [];

  const queues = await Promise.all(
    pairs.map(async (pair) => ({
      pair,
      policies: await Promise.all(SIDES.map((side) => readQueuePolicies(context, side, pair[side]))),
    })),
  );
  const redrivePolicies = queues.flatMap(({ policies }) => policies.map((one) => one?.RedrivePolicy)).join();
  return queues.flatMap(({ pair, policies }) => {
    const isMissing = SIDES.some((side, index) => side !== pair.guessedSide && policies[index] === undefined);
    const isDeadLetterQueue = SIDES.some((side) => redrivePolicies.includes(`:${pair[side]}"`));
    const policyTexts = policies.map((one) => one?.Policy);
    if (!isWanted(pair) || isMissing || isDeadLetterQueue) return [];
    return [{ ...pair, isFedAlike: areFedAlike(context.app, policyTexts) }];
  });
}

/** Pairs each of the side's own queues with the other side's queue of the same variable or mapping. */
function listPairsOfSide(context: CheckContext, references: References, side: Side): readonly FoundPair[] {
  const listOwnQueues = (ofSide: Side): readonly Reference[] =>
    references[ofSide].filter(
      ({ account, region }) => region === context.app[ofSide] && !isOutOfReach(context, account, region),
    );
  const otherSide = getOtherSide(side);
  const [ownQueues, otherQueues] = [listOwnQueues(side), listOwnQueues(otherSide)];

  return ownQueues.flatMap((queue): readonly FoundPair[] => {
    const { name, region, source, isMapping } = queue;
    // The other side's tasks may take the jobs across regions. A mapping shows that they do not.
    if (!isMapping && references[otherSide].some((one) => one.region === region && one.name === name)) return [];

    const isOfSource = (one: Reference): boolean => one.source === source;
    if (!references[otherSide].some(isOfSource)) return [{ home: name, standby: name, guessedSide: otherSide }];

    const matches = pairQueues(ownQueues.filter(isOfSource), otherQueues.filter(isOfSource));
    const match = matches.find((one) => one.queue.name === name);
    if (match === undefined) return [];

    const [home, standby] = side === 'home' ? [name, match.twin.name] : [match.twin.name, name];
    return [{ home, standby, isGuess: match.isGuess, isMapping }];
  });
}

/** Mappings come first, because they show which queues have the same consumer. */
async function readReferences(context: CheckContext, side: Side): Promise<readonly Reference[]> {
  const ofMappings = listMappings(context.app).map(async (worker) => {
    const { EventSourceArn = '' } = (await readMapping(context, worker, side)) ?? {};
    return listQueueNames('', EventSourceArn).map((queue) => ({ ...queue, source: worker.name, isMapping: true }));
  });

  const ofVariables = context.app.services.map(async (service) => {
    // Other checks report a service that is missing.
    const { containers = [], unreadOutcome } =
      (await ignoreAbsent(readServiceContainers(context, service, side))) ?? {};
    if (unreadOutcome !== undefined) throw new ReadError('silent', service.name, 'its containers are unread', '');
    return containers
      .flatMap(({ environment }) => environment)
      .flatMap(({ name, value }) =>
        listQueueNames(name, dropUnresolvedNames(value)).map((queue) => ({
          ...queue,
          source: `${service.name}/${name}`,
          isMapping: false,
        })),
      );
  });

  return (await Promise.all([...ofMappings, ...ofVariables])).flat();
}
