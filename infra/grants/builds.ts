import { buildArn, type DeploymentTarget } from '../deployment-target.ts';
import { type Grant, grantIfAnyResource, listApplications, unique } from './grant.ts';

interface CodeBuildProject {
  readonly project: string;
  readonly region: string;
}

/** The rights to start these projects' builds, find them and read their results. A build runs with its project's role. */
export function allowRunBuilds(projects: readonly CodeBuildProject[]): readonly Grant[] {
  const toArns = (service: string, toResource: (project: string) => string): readonly string[] =>
    unique(projects.map(({ project, region }) => buildArn(service, region, toResource(project))));
  return [
    ...grantIfAnyResource({
      sid: 'Builds',
      actions: ['codebuild:StartBuild', 'codebuild:ListBuildsForProject', 'codebuild:BatchGetBuilds'],
      resources: toArns('codebuild', (project) => `project/${project}`),
    }),
    ...grantIfAnyResource({
      sid: 'BuildLogs',
      actions: ['logs:GetLogEvents'],
      isReadOnly: true,
      resources: toArns('logs', (project) => `log-group:/aws/codebuild/${project}:log-stream:*`),
      wildcardReason: 'CodeBuild names the log stream of each build',
    }),
  ];
}

export const allowRunInfrastructurePlans = (deployment: DeploymentTarget): readonly Grant[] =>
  allowRunBuilds(listApplications(deployment).flatMap((app) => app.infrastructureCode?.plans ?? []));
