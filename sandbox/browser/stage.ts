import type { Config } from '../../core/base/config/schema.ts';
import type { StoredFile } from '../../simulator/slack/model.ts';
import { NoDialogOpen, WaitTimedOut } from '../../simulator/slack/person.ts';
import { Refused } from '../ports/answer.ts';
import type { Scenario } from '../rehearsal/scenario.ts';
import type { Artifacts } from '../world/deployment.ts';
import { offeredScenarios } from './briefings.ts';
import { disastersOf } from './disasters.ts';
import { html } from './html.ts';
import type { Act, Update } from './messages.ts';
import { type Picked, panels } from './panels.ts';
import { Play } from './play.ts';
import { Screen } from './screen.ts';

/** How often windows are sent what has changed. */
const FRAME_MS = 150;
/** Browsers open six streams to one address, and what people do needs one of them. */
const MOST_WINDOWS = 5;
/** A forgotten window must not fill this machine's memory: the world keeps everything that happens. */
const UNUSED_MS = 24 * 3_600_000;

const PREPARING = { parts: { notice: 'The world is being prepared. That takes some seconds.' } };

export interface StageOptions {
  readonly config: Config;
  /** Loads the configuration and the Lambda code for a scenario, or for a world without a scenario. */
  readonly load: (
    scenario: Scenario | undefined,
  ) => Promise<{ readonly config: Config; readonly artifacts: Artifacts }>;
  /** Called for each internal error of the sandbox. The sandbox keeps running afterwards. */
  readonly onError: (error: unknown) => void;
}

/** The query of a window's address. */
export type Address = Readonly<Partial<Record<'as' | 'scenario' | 'seed' | 'application', string>>>;

interface Window {
  readonly send: (update: Update) => void;
  address: Address;
  picked: Picked;
  screen: Screen | undefined;
}

/** Holds the running simulation and the browser windows that show it. */
export class Stage {
  readonly #options: StageOptions;
  readonly #scenarios: readonly Scenario[];
  readonly #windows = new Set<Window>();
  #play: Play | undefined;
  #opened = 0;
  #used_ms = 0;

  constructor(options: StageOptions) {
    this.#options = options;
    this.#scenarios = offeredScenarios(options.config);
    setInterval(() => this.#draw(), FRAME_MS).unref();
  }

  /** Replaces the world, and runs the new one until it is replaced. */
  async open({ scenario, seed }: Picked, isWatched = false): Promise<void> {
    const nth = ++this.#opened;
    this.#play?.drive.end();
    this.#play = undefined;
    for (const { send } of this.#windows) send(PREPARING);
    const play = await Play.open({ ...(await this.#options.load(scenario)), scenario, seed });
    // A newer request has replaced this world.
    if (nth !== this.#opened) return;
    this.#play = play;
    this.#used_ms = play.world.clock.now_ms();
    // While the first world is being built, a person may have chosen a scenario to read about. That choice stays.
    const address = nth === 1 ? {} : { scenario: scenario?.name ?? '', seed, application: '' };
    for (const window of this.#windows) this.#seat(window, { ...window.address, ...address });
    play
      .begin(isWatched)
      .catch((error: unknown) => this.#tell(undefined, `The scripted people stopped: ${wordsOf(error)}`));
    const isReading = (): boolean =>
      !isWatched && play.isWaitingFor([...this.#windows].flatMap(({ screen }) => screen?.person.account ?? []));
    await play.drive.run(() => this.#windows.size > 0, this.#options.onError, isReading);
  }

  /** Connects a browser window, and returns a function that disconnects it. */
  join(address: Address, send: Window['send']): () => void {
    const [oldest] = this.#windows;
    if (this.#windows.size >= MOST_WINDOWS && oldest !== undefined) {
      oldest.send({ ended: `Another window was opened, and browsers allow only ${MOST_WINDOWS} of them.` });
      this.#leave(oldest);
    }
    const window: Window = { send, address, picked: { scenario: undefined, seed: '' }, screen: undefined };
    this.#windows.add(window);
    if (this.#play === undefined) send(PREPARING);
    else this.#seat(window, address);
    return () => this.#leave(window);
  }

  /** Handles a window's request. Throws Refused if it names what only an earlier world had, or if there is no world yet. */
  act(act: Act): void {
    const play = this.#play;
    if (act.do === 'play') {
      const scenario = this.#scenarios.find(({ name }) => name === act.scenario);
      this.open({ scenario, seed: act.seed }, act.isWatched).catch((error: unknown) => {
        this.#options.onError(error);
        const notice = html`This world cannot be built: ${wordsOf(error)}`.text;
        for (const { send } of this.#windows) send({ parts: { notice } });
      });
      return;
    }
    if (play === undefined) throw new Refused(409, 'the world is still being prepared');
    this.#used_ms = play.world.clock.now_ms();
    if (act.do === 'speed') play.drive.setSpeed(act.speed);
    else if (act.do === 'break') {
      const disaster = disastersOf(play, play.application(act.application)).find(({ id }) => id === act.what);
      if (disaster === undefined) throw new Refused(409, 'that has changed in the meantime');
      play.drive.act(() => disaster.set(act.isOn)).catch((error: unknown) => this.#tell(undefined, wordsOf(error)));
    } else {
      const account = play.people.find(({ id }) => id === act.as)?.account;
      if (account === undefined) throw new Refused(409, `there is no person “${act.as}” here`);
      this.#tell(account, '');
      play.act(account, act).catch((error: unknown) => this.#tell(account, wordsOf(error)));
    }
  }

  file(id: string): StoredFile | undefined {
    return this.#play?.world.slack.workspace.files.get(id);
  }

  #leave(window: Window): void {
    window.screen?.close();
    this.#windows.delete(window);
  }

  /** Shows the simulation in a window as its URL specifies. An unknown value produces a notice with the valid ones. */
  #seat(window: Window, address: Address): void {
    const play = this.#play;
    const [first] = play?.people ?? [];
    if (play === undefined || first === undefined) return;
    const wrong: string[] = [];
    const person = play.people.find(({ id, account }) => [id, account].includes(address.as ?? first.id));
    if (person === undefined)
      wrong.push(`There is no person “${address.as}” here, only ${play.people.map(({ id }) => id).join(', ')}.`);
    const name = address.scenario ?? play.scenario?.name ?? '';
    const scenario = this.#scenarios.find((one) => one.name === name);
    if (scenario === undefined && name !== '')
      wrong.push(`There is no scenario “${name}”, only ${this.#scenarios.map((one) => one.name).join(', ')}.`);
    const seed = /^\d{1,9}$/.test(address.seed ?? play.seed) ? (address.seed ?? play.seed) : play.seed;
    if (address.seed !== undefined && seed !== address.seed)
      wrong.push(`The seed is a whole number, not “${address.seed}”.`);
    const names = play.world.applications.map((one) => one.name);
    const application = names.find((one) => one === address.application);
    if (application === undefined && (address.application ?? '') !== '')
      wrong.push(`There is no application “${address.application}”, only ${names.join(', ')}.`);
    window.screen?.close();
    window.screen = new Screen(play, person ?? first);
    window.screen.notice = wrong.join(' ');
    window.picked = { scenario, seed, application };
    window.address = {
      as: (person ?? first).id,
      scenario: scenario?.name ?? '',
      seed,
      ...(application && { application }),
    };
    window.send({ address: `?${new URLSearchParams(window.address)}` });
  }

  /** Shows a notice in one person's windows, or in all windows if `account` is undefined. */
  #tell(account: string | undefined, words: string): void {
    for (const { screen } of this.#windows)
      if (screen !== undefined && (account ?? screen.person.account) === screen.person.account) screen.notice = words;
  }

  #draw(): void {
    const play = this.#play;
    if (play === undefined) return;
    if (play.drive.speed > 0 && play.world.clock.now_ms() - this.#used_ms > UNUSED_MS) {
      play.drive.setSpeed(0);
      this.#tell(undefined, 'Paused after a day of this world without any input.');
    }
    for (const { screen, picked, send } of this.#windows) {
      const update = screen?.next((reader) => panels(play, reader, picked, this.#scenarios));
      if (update !== undefined) send(update);
    }
  }
}

/** Errors of people end with all that was on the screen. */
function wordsOf(error: unknown): string {
  const [first = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
  return error instanceof WaitTimedOut || error instanceof NoDialogOpen ? 'That has changed in the meantime.' : first;
}
