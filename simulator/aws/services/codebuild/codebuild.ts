import type {
  BatchGetBuildsInput,
  BatchGetBuildsOutput,
  BatchGetProjectsInput,
  BatchGetProjectsOutput,
  ListBuildsForProjectInput,
  ListBuildsForProjectOutput,
  StartBuildInput,
  StopBuildInput,
} from '@aws-sdk/client-codebuild';
import * as schemas from '@aws-sdk/client-codebuild';
import { AwsError, type Call, type Service } from '../../service.ts';
import type { LogSink } from '../cloudwatch-logs.ts';
import { parseArn, refuseUnsimulated } from '../regional/input.ts';
import type { ServiceOptions } from '../regional/options.ts';
import { RegionalWork, type WorkSpan } from '../regional/work.ts';
import type { BuildState, Commands, Project, SeedProject } from './model.ts';
import { beginPhase, type RunLinks, runBuild, stopBuild } from './run.ts';
import { showBuild, showProject } from './views.ts';

export interface CodeBuild {
  readonly service: Service;
  seedProject(project: SeedProject): void;
  /** Sets the function that decides the outcome of the project's builds, including those in progress. */
  setCommands(region: string, project: string, commands: Commands): void;
  /** Sets whether the account's limit of concurrent builds is reached. While it is, new builds are rejected. */
  setLimitReached(region: string, reached: boolean): void;
  /** Every build of the region's project, oldest first. */
  builds(region: string, project: string): readonly { readonly id: string; readonly status: string }[];
  /** Returns the time spans of all build phases that ended without being stopped, across all projects. */
  worked(): readonly WorkSpan[];
}

const START_MEMBERS = [
  'projectName',
  'sourceVersion',
  'environmentVariablesOverride',
  'timeoutInMinutesOverride',
  'idempotencyToken',
];
const LIST_MEMBERS = ['projectName', 'sortOrder', 'nextToken'];
/** ListBuildsForProject: "If there are more than 100 items in the list, only the first 100 items are returned". */
const LIST_PAGE = 100;
/** StartBuild: "The token is included in the StartBuild request and is valid for 5 minutes." */
const TOKEN_VALID_MS = 300_000;

export function createCodeBuild(options: ServiceOptions & { readonly logs: LogSink }): CodeBuild {
  const { clock, environment, accountId, logs } = options;
  const random = options.random.split('codebuild');
  const worked: WorkSpan[] = [];
  const work = new RegionalWork(clock, environment, (span) => worked.push(span));
  const links: RunLinks = { clock, environment, logs, work };
  const projects = new Map<string, Project>();
  const builds = new Map<string, BuildState>();
  const tokens = new Map<string, { readonly build: BuildState; readonly asked: string; readonly at_ms: number }>();
  const limited = new Set<string>();

  const projectOf = (region: string, name: string): Project => {
    const found = projects.get(`${region}/${nameIn(name)}`);
    if (found !== undefined) return found;
    const arn = `arn:aws:codebuild:${region}:${accountId}:project/${nameIn(name)}`;
    throw new AwsError('ResourceNotFoundException', `Project cannot be found: ${arn}`);
  };

  const begin = (project: Project, input: StartBuildInput, call: Call): BuildState => {
    const variables = { ...project.variables, ...variablesOf(input) };
    const stream = random.uuid();
    const { region, name } = project;
    project.builds += 1;
    const id = `${name}:${stream}`;
    const { sourceVersion } = input;
    const build: BuildState = {
      started: { region, project: name, id, number: project.builds, sourceVersion, variables },
      arn: `arn:aws:codebuild:${region}:${accountId}:build/${id}`,
      initiator: call.caller.name,
      from_ms: clock.now_ms(),
      timeout_min: input.timeoutInMinutesOverride ?? project.timeout_min ?? 60,
      group: `/aws/codebuild/${name}`,
      stream,
      works: [],
      phases: [],
      status: 'IN_PROGRESS',
      to_ms: undefined,
      exported: {},
    };
    builds.set(`${region}/${id}`, build);
    beginPhase(links, build, 'SUBMITTED');
    runBuild(links, project, build);
    return build;
  };

  const start = (input: StartBuildInput, call: Call): object => {
    refuseUnsimulated(input, START_MEMBERS, 'StartBuild');
    const project = projectOf(call.region, needed(input.projectName, 'projectName'));
    const { idempotencyToken: token, ...rest } = input;
    const asked = JSON.stringify(rest);
    const known = token === undefined ? undefined : tokens.get(`${call.region}/${token}`);
    if (known !== undefined && clock.now_ms() - known.at_ms < TOKEN_VALID_MS) {
      if (known.asked !== asked) throw invalid('The idempotency token was used with other parameters.');
      return { build: showBuild(known.build) };
    }
    if (limited.has(call.region)) {
      const message = 'Cannot have more than 1 builds in queue for the account';
      throw new AwsError('AccountLimitExceededException', message);
    }
    const build = begin(project, input, call);
    if (token !== undefined) tokens.set(`${call.region}/${token}`, { build, asked, at_ms: clock.now_ms() });
    return { build: showBuild(build) };
  };

  const buildOf = (region: string, idOrArn: string): BuildState | undefined =>
    builds.get(`${region}/${parseArn(idOrArn)?.resource.replace(/^build\//, '') ?? idOrArn}`);

  const get = (input: BatchGetBuildsInput, call: Call): BatchGetBuildsOutput => {
    const ids = batch(input.ids, 'ids');
    const found = ids.flatMap((id) => buildOf(call.region, id) ?? []);
    const buildsNotFound = ids.filter((id) => buildOf(call.region, id) === undefined);
    return { builds: found.map(showBuild), buildsNotFound };
  };

  const list = (input: ListBuildsForProjectInput, call: Call): ListBuildsForProjectOutput => {
    refuseUnsimulated(input, LIST_MEMBERS, 'ListBuildsForProject');
    const { region, name } = projectOf(call.region, needed(input.projectName, 'projectName'));
    const ids = [...builds.values()]
      .filter(({ started }) => started.region === region && started.project === name)
      .map(({ started }) => started.id);
    if (input.sortOrder !== 'ASCENDING') ids.reverse();
    const from = Number(input.nextToken ?? 0);
    const to = from + LIST_PAGE;
    return { ids: ids.slice(from, to), ...(to < ids.length ? { nextToken: String(to) } : {}) };
  };

  const stop = (input: StopBuildInput, call: Call): object => {
    const id = needed(input.id, 'id');
    const build = buildOf(call.region, id);
    if (build === undefined) throw new AwsError('ResourceNotFoundException', `Build ${id} does not exist`);
    stopBuild(links, build, 'STOPPED');
    return { build: showBuild(build) };
  };

  const getProjects = (input: BatchGetProjectsInput, call: Call): BatchGetProjectsOutput => {
    const names = batch(input.names, 'names');
    const found = names.map((name) => projects.get(`${call.region}/${nameIn(name)}`));
    return {
      projects: found.flatMap((project) => (project === undefined ? [] : [showProject(project)])),
      projectsNotFound: names.filter((_, index) => found[index] === undefined),
    };
  };

  return {
    service: {
      id: 'codebuild',
      schemas,
      operations: {
        StartBuild: start,
        BatchGetBuilds: get,
        ListBuildsForProject: list,
        StopBuild: stop,
        BatchGetProjects: getProjects,
      },
    },
    seedProject: (seed) => {
      const arn = `arn:aws:codebuild:${seed.region}:${accountId}:project/${seed.name}`;
      projects.set(`${seed.region}/${seed.name}`, { ...seed, arn, created_ms: clock.now_ms(), builds: 0 });
    },
    setCommands: (region, name, commands) => {
      projectOf(region, name).commands = commands;
    },
    setLimitReached: (region, reached) => {
      if (reached) limited.add(region);
      else limited.delete(region);
    },
    builds: (region, project) =>
      [...builds.values()]
        .filter(({ started }) => started.region === region && started.project === project)
        .map(({ started, status }) => ({ id: started.id, status })),
    worked: () => worked,
  };
}

/** A project is named by its name or its ARN. */
const nameIn = (nameOrArn: string): string => parseArn(nameOrArn)?.resource.replace(/^project\//, '') ?? nameOrArn;

function variablesOf({ environmentVariablesOverride = [] }: StartBuildInput): Record<string, string> {
  return Object.fromEntries(
    environmentVariablesOverride.map(({ name, value, type = 'PLAINTEXT' }) => {
      if (type !== 'PLAINTEXT') throw new AwsError('NotImplemented', `Variables of type ${type} are not simulated`);
      return [needed(name, 'name'), value ?? ''];
    }),
  );
}

/** "The maximum number is 100" (BatchGetBuilds, BatchGetProjects). */
function batch(names: string[] | undefined, member: string): string[] {
  if (names !== undefined && names.length > 0 && names.length <= 100) return names;
  throw invalid(`${member} must have 1 to 100 members`);
}

function needed(value: string | undefined, member: string): string {
  if (value === undefined || value === '') throw invalid(`${member} is required`);
  return value;
}

const invalid = (message: string): AwsError => new AwsError('InvalidInputException', message);
