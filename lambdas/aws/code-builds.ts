import { CloudWatchLogsClient, GetLogEventsCommand } from '@aws-sdk/client-cloudwatch-logs';
import {
  BatchGetBuildsCommand,
  type Build,
  CodeBuildClient,
  ListBuildsForProjectCommand,
  StartBuildCommand,
} from '@aws-sdk/client-codebuild';
import {
  BUILD_OPERATION_VARIABLE,
  BUILD_PURPOSE_VARIABLE,
  type BuildObserved,
  parseBuildExitStatus,
} from '../../core/aws/builds.ts';
import { known, type Observed, unknown } from '../../core/base/observed.ts';
import { type ClientOptions, cachePerRegion, createClientConfig } from '../base/clients.ts';
import { toObserved, tryCall } from '../base/errors.ts';

/** The operation that a build belongs to, and its purpose: `plan`, `recreate-home`. */
export interface BuildKey {
  readonly project: string;
  readonly operation: string;
  readonly purpose: string;
}

/** The builds of one region that Muster started. */
export interface BuildClient {
  /** Returns the builds, newest first. The result is a known, empty list if no build was started yet. */
  list(key: BuildKey): Promise<Observed<readonly BuildObserved[]>>;
  /**
   * Starts a build, and passes `variables` to its buildspec. `attemptNumber` counts from 1. Repeating an attempt within
   * 5 minutes starts no second build (CodeBuild API reference, StartBuild, `idempotencyToken`). After that time, use
   * `list` to find the existing build.
   */
  start(key: BuildKey, attemptNumber: number, variables?: Readonly<Record<string, string>>): Promise<void>;
  /** Returns the last lines of the build's log, oldest first. Empty if it has none so far. */
  readLogTail(build: BuildObserved, lineCount: number): Promise<Observed<readonly string[]>>;
}

const getCodeBuildClient = cachePerRegion(
  (region, options: ClientOptions) => new CodeBuildClient(createClientConfig(region, options)),
);
const getLogsClient = cachePerRegion(
  (region, options: ClientOptions) => new CloudWatchLogsClient(createClientConfig(region, options)),
);

export function createBuildClient(region: string, options: ClientOptions): BuildClient {
  const codeBuild = getCodeBuildClient(region, options);
  const listBuilds = async ({ project, operation, purpose }: BuildKey): Promise<readonly BuildObserved[]> => {
    // Read only the newest 100 builds, which include those of the current operation.
    const { ids = [] } = await codeBuild.send(
      new ListBuildsForProjectCommand({ projectName: project, sortOrder: 'DESCENDING' }),
    );
    if (ids.length === 0) return [];
    const { builds = [] } = await codeBuild.send(new BatchGetBuildsCommand({ ids: ids.slice(0, 100) }));
    return builds
      .filter(
        (build) =>
          findBuildVariable(build, BUILD_OPERATION_VARIABLE) === operation &&
          findBuildVariable(build, BUILD_PURPOSE_VARIABLE) === purpose,
      )
      .map(toBuildObservation)
      .toSorted((a, b) => ((a.startedAt ?? '') < (b.startedAt ?? '') ? 1 : -1));
  };

  return {
    list: async (key) => {
      const result = await tryCall(listBuilds(key));
      return toObserved(result);
    },

    start: async ({ project, operation, purpose }, attemptNumber, variables = {}) => {
      const allVariables = { ...variables, [BUILD_OPERATION_VARIABLE]: operation, [BUILD_PURPOSE_VARIABLE]: purpose };
      await codeBuild.send(
        new StartBuildCommand({
          projectName: project,
          environmentVariablesOverride: Object.entries(allVariables).map(([name, value]) => ({
            name,
            value,
            type: 'PLAINTEXT',
          })),
          idempotencyToken: `${operation} ${purpose} ${attemptNumber}`,
        }),
      );
    },

    readLogTail: async ({ logLocation }, lineCount) => {
      if (logLocation === undefined) return known([]);
      const { group: logGroupName, stream: logStreamName } = logLocation;
      const result = await tryCall(
        getLogsClient(region, options).send(new GetLogEventsCommand({ logGroupName, logStreamName, limit: lineCount })),
      );
      if (result.ok) return known((result.value.events ?? []).map(({ message = '' }) => message.trimEnd()));
      // The log group and stream do not exist until the build writes its first line.
      const isLogMissing = result.failure.kind === 'refused' && result.failure.code === 'ResourceNotFoundException';
      return isLogMissing ? known([]) : unknown(result.failure.text);
    },
  };
}

const findBuildVariable = ({ environment }: Build, name: string): string | undefined =>
  environment?.environmentVariables?.find((variable) => variable.name === name)?.value;

function toBuildObservation(build: Build): BuildObserved {
  const failureText = (build.phases ?? [])
    .flatMap(({ phaseStatus, contexts = [] }) => (phaseStatus === 'SUCCEEDED' ? [] : contexts))
    .map(({ message }) => message?.trim())
    .find((message) => message !== undefined && message !== '');
  const { groupName: group, streamName: stream } = build.logs ?? {};
  return {
    id: build.id ?? '',
    startedAt: build.startTime?.toISOString(),
    status: build.buildStatus ?? 'unknown',
    isComplete: build.buildComplete === true,
    phase: build.currentPhase ?? 'unknown',
    failureText,
    exitStatus: parseBuildExitStatus(failureText),
    logLocation: group === undefined || stream === undefined ? undefined : { group, stream },
  };
}
