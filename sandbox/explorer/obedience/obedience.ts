import type { Message } from '../../../simulator/slack/model.ts';
import { shownBy } from '../../rehearsal/seen.ts';
import { typeCopyCommands } from '../../world/typed-aws.ts';
import { replaceRecordsByHand } from '../faults/route53-stalls.ts';
import { typeForwardingCommand } from '../faults/write-forwarding.ts';
import type { Team } from '../people/team.ts';
import { MINUTE_MS, type Stage } from '../stage.ts';
import { type Advice, isDecision, isSameAdvice, readAdvice, readHomeAdvice, readText } from './advice.ts';
import { findMoveWorthAborting, findNeedlessMove, findOpenPause, isHealthy, shouldFollow } from './judgement.ts';
import { performAdvice } from './perform.ts';

/** People act on the newest message, on that of the open operation, and on those that changed in this time. */
const FRESH_MS = 3 * MINUTE_MS;
/** If writes fail so long and people have nothing to do, they try the Home tab, the status, and then a move. */
const ASK_AFTER_MS = 6 * MINUTE_MS;

const getWrittenAt_ms = ({ revisions }: Message): number => revisions.at(-1)?.at_ms ?? 0;

/** People who do what Muster advises, and then what its answer advises. The rules judge their `stage.attempts`. */
export class Obedience {
  readonly #stage: Stage;
  readonly #team: Team;
  /** Each message's advice is followed once, and each pause's work is done once. */
  readonly #done = new Set<string>();
  #busyAt_ms = 0;

  constructor(stage: Stage, team: Team) {
    this.#stage = stage;
    this.#team = team;
  }

  canReadSlack(): boolean {
    const stage = this.#stage;
    return (
      this.#team.findRequester().account !== undefined && !stage.isHindered('slack') && !stage.faults.has('slack-slow')
    );
  }

  hasWork(): boolean {
    return this.#stage.history.at(-1)?.isWell === false || this.#findAdvice(0) !== undefined;
  }

  /** Does the next thing that Muster advises, if there is one. */
  async act(approve_min: number): Promise<void> {
    const stage = this.#stage;
    stage.obeyedAt_ms = stage.now_ms();
    const unwanted = findNeedlessMove(stage) ?? findMoveWorthAborting(stage);
    if (unwanted !== undefined) return this.#team.abort(unwanted);
    await this.#doWorkOfPause();
    const advice = this.#findAdvice(approve_min);
    if (advice !== undefined) {
      if (!isDecision(advice)) this.#done.add(this.#identify(advice));
      if ((await this.#follow(advice, [])) && advice.verb !== 'retry') this.#busyAt_ms = stage.now_ms();
      return;
    }
    const well_ms = stage.history.findLast(({ isWell }) => isWell)?.at_ms ?? 0;
    if (stage.now_ms() - Math.max(well_ms, this.#busyAt_ms) > ASK_AFTER_MS) await this.#askForWayOut();
  }

  #identify({ verb, kept, source }: Advice): string {
    return [verb, kept, source?.ts, this.#stage.findOpenOperation()?.id].join();
  }

  #findAdvice(approve_min: number): Advice | undefined {
    const stage = this.#stage;
    const { config, slack } = stage.world;
    const open = stage.findOpenOperation();
    const ended_ms = Date.parse(stage.listOperations().at(-1)?.ended?.at ?? open?.request.requestedAt ?? '') || 0;
    const isCurrent = (message: Message, nth: number): boolean =>
      (open !== undefined && shownBy(message)?.operation === open.id) ||
      (getWrittenAt_ms(message) >= ended_ms && (nth === 0 || stage.now_ms() - getWrittenAt_ms(message) < FRESH_MS));
    // An ended operation lists its to-do until the operation that does it has ended too.
    const isBeingDone = (message: Message, { verb }: Advice): boolean =>
      shownBy(message)?.phase === 'ended' && verb === open?.plan.kind;
    return slack.workspace.messages
      .ever(config.slack.channel)
      .filter(({ deleted, ephemeralFor }) => !deleted && ephemeralFor === undefined)
      .sort((a, b) => getWrittenAt_ms(b) - getWrittenAt_ms(a))
      .filter(isCurrent)
      .flatMap((message) =>
        readAdvice(message, stage.app.name, getWrittenAt_ms(message)).filter((one) => !isBeingDone(message, one)),
      )
      .find(
        (one) => one.verb !== 'status' && !this.#done.has(this.#identify(one)) && shouldFollow(stage, one, approve_min),
      );
  }

  /** Returns whether Muster accepted the action, or one that its answers led to. */
  async #follow(advice: Advice, path: readonly Advice[]): Promise<boolean> {
    const stage = this.#stage;
    if (path.some((one) => isSameAdvice(one, advice))) {
      stage.attempts.push({ at_ms: stage.now_ms(), advice, path, outcome: 'circles', answer: '' });
      return false;
    }
    const { answer, ...result } = await performAdvice(stage, this.#team, advice);
    stage.attempts.push({ ...result, at_ms: stage.now_ms(), advice, path, answer: answer ? readText(answer) : '' });
    if (answer === undefined || (result.outcome !== 'refused' && advice.verb !== 'status'))
      return result.outcome === 'accepted';
    for (const next of readAdvice(answer, stage.app.name, stage.now_ms())) {
      const isWanted = !isSameAdvice(next, advice) && next.verb !== 'approve' && shouldFollow(stage, next, 0);
      if (isWanted && (await this.#follow(next, [...path, advice]))) return true;
    }
    return false;
  }

  async #followHomeTab(): Promise<boolean> {
    const stage = this.#stage;
    const seen = await this.#team.sitDown(this.#team.findRequester().account ?? '').openHome();
    // The tab shows the watch's last record, which may be a minute old.
    const advice =
      seen.kind === 'home' ? readHomeAdvice(seen.view, stage.app.name, stage.now_ms() - MINUTE_MS) : undefined;
    stage.note(`people open the Home tab: ${advice?.label ?? 'no move'}`);
    return advice !== undefined && shouldFollow(stage, advice, 0) && this.#follow(advice, []);
  }

  async #askForWayOut(): Promise<void> {
    const stage = this.#stage;
    const { app } = stage;
    this.#busyAt_ms = stage.now_ms();
    if (await this.#followHomeTab()) return;
    if (await this.#follow({ verb: 'status', action: `/dr status ${app.name}` }, [])) return;
    const isLeftToMuster = stage.findOpenOperation() !== undefined && findOpenPause(stage) === undefined;
    if (isLeftToMuster || stage.history.at(-1)?.isWell) return;
    const isAway = (app.writerRegion() ?? stage.history.at(-1)?.routedTo) === app.config.standby;
    const verb = isAway && isHealthy(stage, 'home') ? 'failback' : 'promote';
    await this.#follow({ verb, action: `/dr ${verb} ${app.name}` }, []);
  }

  /** Makes the change in AWS that a pause names. */
  async #doWorkOfPause(): Promise<void> {
    const stage = this.#stage;
    const { app, world } = stage;
    const { step, pause } = findOpenPause(stage) ?? {};
    if (pause?.waitsFor === 'records-by-hand') return replaceRecordsByHand(stage, app);
    const key = [stage.findOpenOperation()?.id, step, pause?.cause].join();
    if (pause === undefined || this.#done.has(key)) return;
    this.#done.add(key);
    if (typeForwardingCommand(world, app, pause.why)) stage.note('people enable write forwarding', 'trouble');
    if (step === 'await-sync') typeCopyCommands(world, app.config, pause.commands ?? []);
  }
}
