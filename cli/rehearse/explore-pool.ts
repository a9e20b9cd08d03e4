import { type ChildProcess, fork } from 'node:child_process';
import type { Target } from '../../sandbox/explorer/draw/draw.ts';
import { type LoadScenario, playRun, type RunResult } from '../../sandbox/explorer/play.ts';
import type { Run } from '../../sandbox/explorer/run.ts';
import { loadScenarioDeployment } from '../artifacts.ts';
import { V8_FLAGS } from '../v8-flags.ts';

export const loadWithDirectTransport: LoadScenario = (base, scenario) =>
  loadScenarioDeployment(base, scenario, 'direct');

/** A worker that simulates the explorer's runs, one at a time. */
export interface RunPlayer {
  play(run: Run): Promise<RunResult>;
  /** Ends a child process. Its unfinished run delivers no result. */
  close(): void;
}

/** The rule name under which a run is reported if the simulation itself crashes. */
export const NOT_PLAYED_RULE = 'not-played';

const createNotPlayedResult = (detail: string): RunResult => ({
  failures: [{ at_ms: 0, rule: NOT_PLAYED_RULE, detail }],
  neededExcuses: [],
});

export const createInProcessPlayer = (target: Target): RunPlayer => ({
  play: (run) =>
    playRun(target, run, loadWithDirectTransport).then(
      ({ stage: _, ...result }) => result,
      (error: unknown) => createNotPlayedResult(String(error)),
    ),
  close: () => undefined,
});

const CHILD_ENV_VARIABLE = 'MUSTER_EXPLORER_CHILD';

/** Creates a `RunPlayer` in a child process. The child runs the same command line, so it loads the same configuration. */
export function forkPlayer(): RunPlayer {
  let child: ChildProcess | undefined;
  const forkChild = (): ChildProcess =>
    fork(process.argv[1] ?? '', process.argv.slice(2), {
      execArgv: [...process.execArgv, ...V8_FLAGS],
      env: { ...process.env, [CHILD_ENV_VARIABLE]: '1' },
    });
  return {
    play: (run) =>
      new Promise((resolve) => {
        const playerProcess = child ?? forkChild();
        child = playerProcess;
        const onExit = (status: number | null, signal: string | null): void => {
          child = undefined;
          resolve(createNotPlayedResult(`its process ended with ${signal ?? `status ${status}`}`));
        };
        playerProcess.once('exit', onExit).once('message', (result) => {
          playerProcess.off('exit', onExit);
          resolve(result as RunResult);
        });
        playerProcess.send(run);
      }),
    close: () => {
      const isPlaying = child !== undefined && child.listenerCount('exit') > 0;
      if (isPlaying) child?.removeAllListeners('exit').removeAllListeners('message').kill();
      else if (child?.connected) child.disconnect();
    },
  };
}

export const isForkedPlayer = (): boolean => process.env[CHILD_ENV_VARIABLE] === '1' && process.send !== undefined;

/** In a child process, simulates each run that the parent sends, until the parent disconnects. */
export function playRunsForParent(target: Target): Promise<void> {
  const player = createInProcessPlayer(target);
  process.on('message', async (run) => {
    const result = await player.play(run as Run);
    if (process.connected) process.send?.(result);
  });
  return new Promise((resolve) => process.once('disconnect', resolve));
}

/** Hands each item to the next idle `RunPlayer`. The results are in the order of the items. */
export async function distributeToPlayers<T, R>(
  players: readonly RunPlayer[],
  items: readonly T[],
  work: (player: RunPlayer, item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const queue = items.entries();
  await Promise.all(
    players.map(async (player) => {
      for (const [index, item] of queue) results[index] = await work(player, item);
    }),
  );
  return results;
}
