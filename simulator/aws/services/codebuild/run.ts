import type { BuildPhaseType, StatusType } from '@aws-sdk/client-codebuild';
import type { Clock } from '../../../clock.ts';
import type { WatchableEnvironment } from '../../../environment.ts';
import type { LogSink } from '../cloudwatch-logs.ts';
import type { RegionalWork } from '../regional/work.ts';
import type { BuildState, Outcome, Phase, Project } from './model.ts';

export interface RunLinks {
  readonly clock: Clock;
  readonly environment: WatchableEnvironment;
  readonly work: RegionalWork;
  readonly logs: LogSink;
}

/**
 * The phases of a build, in their order, and how long each takes in seconds (CodeBuild User Guide, "Build phase
 * transitions"). Durations are guesses; each has a name that a scenario can set: `codebuild.build`.
 */
const PHASES: readonly (readonly [BuildPhaseType, string, number, number])[] = [
  ['QUEUED', 'codebuild.queued', 1, 10],
  ['PROVISIONING', 'codebuild.provisioning', 15, 60],
  ['DOWNLOAD_SOURCE', 'codebuild.download-source', 3, 15],
  ['INSTALL', 'codebuild.install', 1, 20],
  ['PRE_BUILD', 'codebuild.pre-build', 5, 40],
  ['BUILD', 'codebuild.build', 30, 240],
  // It runs after a BUILD that failed too, and so does what follows.
  ['POST_BUILD', 'codebuild.post-build', 1, 5],
  ['UPLOAD_ARTIFACTS', 'codebuild.upload-artifacts', 0, 2],
  ['FINALIZING', 'codebuild.finalizing', 1, 5],
];

/** Runs a build's phases while its region is up. A phase of infinite duration ends at the project's timeout. */
export function runBuild(links: RunLinks, project: Project, build: BuildState): void {
  endPhase(links, build, 'SUCCEEDED');
  let result: StatusType = 'SUCCEEDED';
  const region = build.started.region;
  const next = (index: number): void => {
    const phase = PHASES[index];
    if (phase === undefined) {
      endBuild(links, build, result);
      return;
    }
    const [type, name, low_s, high_s] = phase;
    beginPhase(links, build, type);
    // "build timeout": counted from when it leaves the queue.
    if (type === 'PROVISIONING') limitTime(links, build);
    const took_ms = links.environment.duration_ms(name, low_s * 1000, high_s * 1000);
    const work = links.work.after([region], took_ms, () => {
      const outcome = type === 'BUILD' ? project.commands(build.started) : undefined;
      if (outcome !== undefined) carryOut(links, build, outcome);
      const failed = outcome?.succeeds === false;
      if (failed) result = 'FAILED';
      endPhase(links, build, failed ? 'FAILED' : 'SUCCEEDED', outcome && failureOf(outcome));
      next(index + 1);
    });
    build.works.push(work);
  };
  next(0);
}

function carryOut(links: RunLinks, build: BuildState, outcome: Outcome): void {
  outcome.apply?.();
  build.exported = outcome.exported ?? {};
  write(links, build, outcome.log);
}

/** As CodeBuild words it in the context of a phase (code `COMMAND_EXECUTION_ERROR`). */
function failureOf({ succeeds, failed }: Outcome): string | undefined {
  if (succeeds) return undefined;
  const { command = 'the command', exitStatus = 1 } = failed ?? {};
  return `Error while executing command: ${command}. Reason: exit status ${exitStatus}`;
}

function limitTime(links: RunLinks, build: BuildState): void {
  const { region } = build.started;
  build.works.push(links.work.after([region], build.timeout_min * 60_000, () => stopBuild(links, build, 'TIMED_OUT')));
}

/** Ends the build in its current phase. Does nothing if the build has already ended. */
export function stopBuild(links: RunLinks, build: BuildState, status: 'STOPPED' | 'TIMED_OUT'): void {
  if (build.to_ms !== undefined) return;
  endPhase(links, build, status, status === 'TIMED_OUT' ? 'Build has timed out. ' : undefined);
  endBuild(links, build, status);
}

export function beginPhase({ clock }: Pick<RunLinks, 'clock'>, build: BuildState, type: BuildPhaseType): void {
  const from_ms = clock.now_ms();
  build.phases.push({ type, from_ms, to_ms: undefined, status: undefined, message: undefined });
}

/** Phases in which the build's container runs, which is when it has a log. */
const IN_CONTAINER: readonly BuildPhaseType[] = ['DOWNLOAD_SOURCE', 'INSTALL', 'PRE_BUILD', 'BUILD', 'POST_BUILD'];

function endPhase(links: RunLinks, build: BuildState, status: StatusType, message?: string): void {
  const phase: Phase | undefined = build.phases.at(-1);
  if (phase === undefined) return;
  phase.to_ms = links.clock.now_ms();
  phase.status = status;
  phase.message = message;
  if (!IN_CONTAINER.includes(phase.type)) return;
  const words = message === undefined ? '' : `COMMAND_EXECUTION_ERROR Message: ${message}`;
  write(links, build, [
    `[Container] ${stamp(links.clock)} Phase complete: ${phase.type} State: ${status}`,
    `[Container] ${stamp(links.clock)} Phase context status code: ${words}`,
  ]);
}

function endBuild(links: RunLinks, build: BuildState, status: StatusType): void {
  for (const work of build.works) work.cancel();
  beginPhase(links, build, 'COMPLETED');
  build.status = status;
  build.to_ms = links.clock.now_ms();
}

function write({ logs }: RunLinks, { started, group, stream }: BuildState, lines: readonly string[]): void {
  logs.append(started.region, group, stream, lines);
}

/** `2026/11/20 23:14:05.000000`. */
function stamp(clock: Clock): string {
  return new Date(clock.now_ms()).toISOString().replace(/-/g, '/').replace('T', ' ').replace('Z', '000');
}
