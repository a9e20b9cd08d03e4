import type { BuildPhaseType, StatusType } from '@aws-sdk/client-codebuild';
import type { Progress } from '../regional/work.ts';

/** The facts that a build's commands can read. */
export interface StartedBuild {
  readonly region: string;
  readonly project: string;
  readonly id: string;
  /** The build number, which is 1 for the project's first build. */
  readonly number: number;
  readonly sourceVersion: string | undefined;
  /** The project's environment variables, merged with the request's overrides. */
  readonly variables: Readonly<Record<string, string>>;
}

/** How the commands of a build end. */
export interface Outcome {
  readonly succeeds: boolean;
  /** The lines that the commands write to the log. */
  readonly log: readonly string[];
  /** The command that failed and its exit status, as the phase's context tells them. */
  readonly failed?: { readonly command: string; readonly exitStatus: number };
  /** Variables that the buildspec exports; `Build.exportedEnvironmentVariables`. */
  readonly exported?: Readonly<Record<string, string>>;
  /** The effect of the commands on the world, at the end of the phase BUILD. It happens even if they fail. */
  readonly apply?: () => void;
}

/** Returns the outcome of a build's commands. Called when the BUILD phase ends. */
export type Commands = (build: StartedBuild) => Outcome;

export interface SeedProject {
  readonly region: string;
  readonly name: string;
  readonly commands: Commands;
  readonly description?: string;
  readonly serviceRole?: string;
  /** The build timeout. Defaults to 60, as in CodeBuild. */
  readonly timeout_min?: number;
  readonly variables?: Readonly<Record<string, string>>;
}

export interface Project extends SeedProject {
  readonly arn: string;
  readonly created_ms: number;
  /** Builds begun so far. */
  builds: number;
  commands: Commands;
}

export interface Phase {
  readonly type: BuildPhaseType;
  readonly from_ms: number;
  to_ms: number | undefined;
  status: StatusType | undefined;
  message: string | undefined;
}

export interface BuildState {
  readonly started: StartedBuild;
  readonly arn: string;
  readonly initiator: string;
  readonly from_ms: number;
  readonly timeout_min: number;
  readonly group: string;
  readonly stream: string;
  readonly works: Progress[];
  phases: Phase[];
  status: StatusType;
  to_ms: number | undefined;
  exported: Readonly<Record<string, string>>;
}
