import { canOfferAbort } from '../../core/approvals/open-choices.ts';
import { doesDeclineReplan } from '../../core/operation/stopped-call.ts';
import { readOperation } from './ledger.ts';
import { answerQuestion, findOpenRequest, hasQuestion, requestAbort } from './people.ts';
import { passTime } from './play.ts';
import { judgeAbort, judgeOutage, type Report } from './properties.ts';
import { areUsersServed, type World } from './world.ts';

const UNATTENDED_MINUTES = 6;
/** A planned move may wait ten minutes for a replica's last writes. */
const LONGEST_WAIT_MINUTES = 11;
/** Retry and Decline may each lead to a request, and an exception may need a second approval. */
const MAX_ANSWERS = 4;

const areUsersWaiting = (world: World): boolean => world.end === undefined && !areUsersServed(world);

/** Returns the answer that Muster advises. Declining the next method of a held call brings a new plan. */
function chooseAnswer(world: World, earlierAnswers: readonly string[]): 'approve' | 'decline' | 'retry' | 'abort' {
  const operation = readOperation(world);
  const canAbortHelp = world.home === 'healthy' && canOfferAbort(operation);

  if (findOpenRequest(operation) === undefined)
    return canAbortHelp && earlierAnswers.includes('retry') ? 'abort' : 'retry';
  return doesDeclineReplan(operation) ? 'decline' : 'approve';
}

/** Plays a path to its end: AWS accepts calls again, no one answers for some minutes, and then people do as advised. */
export async function settle(world: World, report: Report): Promise<void> {
  judgeAbort(world, readOperation(world), report);

  world.trace?.('== AWS accepts calls again');
  world.answer = 'ok';
  world.nextAnswer = undefined;
  await passTime(world, UNATTENDED_MINUTES, report);

  judgeAbort(world, readOperation(world), report);
  if (!areUsersWaiting(world)) return;

  judgeOutage(world, readOperation(world), report);
  await awaitQuestion(world, report);
  await followAdvice(world, report);
}

async function awaitQuestion(world: World, report: Report): Promise<void> {
  for (let minute = 0; minute < LONGEST_WAIT_MINUTES; minute += 1) {
    if (!areUsersWaiting(world) || hasQuestion(readOperation(world))) return;
    await passTime(world, 1, report);
  }
}

async function followAdvice(world: World, report: Report): Promise<void> {
  const answers: string[] = [];

  while (areUsersWaiting(world) && hasQuestion(readOperation(world)) && answers.length < MAX_ANSWERS) {
    const answer = chooseAnswer(world, answers);
    if (answer === 'approve' && answers.includes(answer)) report('one-approval', world);
    answers.push(answer);

    world.trace?.(`== people answer: ${answer}`);
    if (answer === 'abort') requestAbort(world);
    else answerQuestion(world, answer);

    await passTime(world, 1, report);
    await awaitQuestion(world, report);
  }

  if (areUsersWaiting(world)) report('answer-helps', world);
}
