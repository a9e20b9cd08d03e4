import { OPEN_WAVE_ACTION } from '../../../core/groups/failback-list.ts';
import { findWaveStage } from '../../../core/operation/groups/wave-stages.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { objectsOf } from '../../../simulator/slack/json.ts';
import type { View } from '../../../simulator/slack/model.ts';
import { buttonIn } from '../../../simulator/slack/screen.ts';
import { GROUP } from '../../rehearsal/scenarios/groups.ts';
import { hasField, isChecking, isLoaded, isRefusal } from '../../rehearsal/seen.ts';
import type { RunningApplication } from '../../world/applications.ts';
import type { Act } from '../run.ts';
import { DISSENTING_APPLICATION } from '../settings/group-settings.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import type { People } from './people.ts';
import type { Team } from './team.ts';

/** People answer a pause after 2 minutes. They promote the group sooner, or they would promote its members one by one. */
const TAKEOVER_AFTER_MS = 1.5 * MINUTE_MS;

const DECLINED_STAGES = { 'declines-preparation': 'prepare', 'declines-move': 'move' } as const;

/** Opens the group's list, and requests its first wave if the list offers that. The command line has no such request. */
async function requestWave(stage: Stage, team: Team): Promise<void> {
  const requester = team.findRequester();
  const account = team.findAccount(requester);
  if (account === undefined) return;

  const person = team.sitDown(account);
  stage.note(`${requester.id} types failback ${GROUP}`);
  await person.type(`/dr failback ${GROUP}`);
  const list = await person.waitForModal(isLoaded, { timeout_s: 60 });
  if (buttonIn(list, objectsOf(list.content, 'blocks'), OPEN_WAVE_ACTION) === undefined)
    return stage.note('the list offers no wave');

  await person.click(OPEN_WAVE_ACTION, { timeout_s: 30 });
  const hasPlans = (one: View): boolean => hasField('reason')(one) && !isChecking(one);
  const view = await person.waitForModal((one) => hasPlans(one) || isRefusal(one), { timeout_s: 90 });
  if (isRefusal(view)) throw new Error(person.read(view));

  await team.submit(person, view);
  stage.note(`${requester.id} requests a wave`);
  await stage.world.clock.sleep(10_000);
}

/** Returns the member's failback if it asks the question that its approvers decline. */
function findDeclinedFailback(stage: Stage, { dissent }: Act): Operation | undefined {
  const app = stage.world.applications.find(({ name }) => name === DISSENTING_APPLICATION);
  const operation = app && stage.findOpenOperation(app);
  if (operation === undefined || dissent === undefined || dissent === 'late') return undefined;
  const isOpen = operation.rounds.at(-1)?.decision === undefined;
  return isOpen && findWaveStage(operation) === DECLINED_STAGES[dissent] ? operation : undefined;
}

function chooseManner(stage: Stage, app: RunningApplication, act: Act): Act['people'] {
  // One press of Approve would answer for the declined member too.
  if (findDeclinedFailback(stage, act) !== undefined) return 'absent';
  const operation = stage.findOpenOperation(app);
  const isLate = act.dissent === 'late' && app.name === DISSENTING_APPLICATION;
  return isLate && operation !== undefined && findWaveStage(operation) === 'prepare' ? 'late' : act.people;
}

/** Answers until the failbacks have ended, the time is over, or people have noticed that home is lost. */
async function attendWave(stage: Stage, people: People, team: Team, act: Act, minutes: number): Promise<void> {
  const { home } = stage.app.config;
  const until_ms = stage.now_ms() + minutes * MINUTE_MS;
  const isOpen = (): boolean => stage.world.applications.some((app) => stage.findOpenOperation(app) !== undefined);
  const isLossNoticed = (): boolean => stage.now_ms() - (stage.lostAt_ms.get(home) ?? 0) >= TAKEOVER_AFTER_MS;

  while (stage.now_ms() < until_ms && (stage.serves(home) ? isOpen() : !isLossNoticed())) {
    const declined = findDeclinedFailback(stage, act);
    if (declined !== undefined)
      await team.declineAlone(declined).catch((error: Error) => stage.note(`not declined: ${error.message}`));
    await Promise.all([
      people.attend((app) => chooseManner(stage, app, act), 0.1, act.approve_min),
      stage.world.clock.sleep(5_000),
    ]);
  }
}

/**
 * Brings the group home wave by wave, and attends each wave for at most `minutes`. Members that the wave's request
 * leaves out get their own failback. People stop at a wave that does not arrive, and promote the group if home is lost.
 */
export async function failBackGroup(
  stage: Stage,
  people: People,
  team: Team,
  act: Act,
  minutes: number,
): Promise<void> {
  const { applications, config } = stage.world;
  for (const wave of config.groups?.[GROUP] ?? []) {
    const listAway = (): RunningApplication[] =>
      applications.filter((app) => wave.includes(app.name) && people.isAway(app));
    const countRequests = (app: RunningApplication): number => stage.listOperations(app).length;
    const knownCounts = new Map(listAway().map((app) => [app, countRequests(app)]));
    if (knownCounts.size === 0) continue;

    await requestWave(stage, team).catch((error: Error) => stage.note(`not requested: ${error.message.slice(0, 300)}`));
    for (const [app, count] of knownCounts) if (countRequests(app) === count) await people.request(app, act);
    await attendWave(stage, people, team, act, minutes);

    if (!stage.serves(stage.app.config.home)) {
      await people.requestGroup(false);
      return people.attend('approve', minutes);
    }
    if (listAway().length > 0) return;
  }
}
