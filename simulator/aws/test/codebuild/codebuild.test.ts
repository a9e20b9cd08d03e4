import { CloudWatchLogs } from '@aws-sdk/client-cloudwatch-logs';
import { CodeBuild } from '@aws-sdk/client-codebuild';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../clock.ts';
import { createEnvironment } from '../../../environment.ts';
import { seeded } from '../../../random.ts';
import { createCloudWatchLogs } from '../../services/cloudwatch-logs.ts';
import { createCodeBuild } from '../../services/codebuild/codebuild.ts';
import type { Commands, StartedBuild } from '../../services/codebuild/model.ts';
import {
  applies,
  applyFails,
  planFails,
  planWithChanges,
  planWithoutChanges,
} from '../../services/codebuild/outcomes.ts';
import { refused } from '../compute/aurora-world.ts';
import { clientOptions } from '../wire/sdk-client.ts';
import { START_MS, world as wireWorld } from '../wire/world.ts';

const REGION = 'eu-west-1';
const MINUTE = 60_000;
const project = { projectName: 'shop-plan' };
type Running = ReturnType<typeof opened>;

function opened(commands: Commands = planWithoutChanges) {
  const clock = new VirtualClock(START_MS);
  const random = seeded('codebuild');
  const environment = createEnvironment(random.split('nature'));
  const logs = createCloudWatchLogs({ clock, environment });
  const simulated = createCodeBuild({ clock, random, environment, accountId: '111122223333', logs });
  simulated.seedProject({ region: REGION, name: 'shop-plan', commands, variables: { TF_VAR_home: 'eu-west-1' } });
  const { endpoint } = wireWorld([simulated.service, logs.service], undefined, clock);
  const options = clientOptions((request, caller) => endpoint.handle(request, caller), REGION);
  const pass = async (duration_ms: number): Promise<void> => {
    let over = false;
    clock.after(duration_ms, () => {
      over = true;
    });
    await clock.run({ until: () => over, limit_ms: Number.POSITIVE_INFINITY });
  };
  const codebuild = new CodeBuild(options);
  const build = async (id: string) => (await codebuild.batchGetBuilds({ ids: [id] })).builds?.[0];
  return { simulated, environment, codebuild, build, logs: new CloudWatchLogs(options), pass };
}

async function started({ codebuild }: Running): Promise<string> {
  return (await codebuild.startBuild(project)).build?.id ?? '';
}

/** Every line of a build's log. */
async function logOf({ logs, build }: Running, id: string): Promise<string> {
  const where = (await build(id))?.logs;
  const input = { logGroupName: where?.groupName, logStreamName: where?.streamName, startFromHead: true };
  const { events } = await logs.getLogEvents(input);
  return (events ?? []).map(({ message }) => message).join('\n');
}

describe('CodeBuild builds', () => {
  it('a build runs through its phases in the configured time and logs to CloudWatch Logs', async () => {
    const running = opened();
    running.environment.fix('codebuild.build', 10 * MINUTE);
    const { build: begun } = await running.codebuild.startBuild(project);
    expect(begun).toMatchObject({ buildStatus: 'IN_PROGRESS', buildComplete: false, buildNumber: 1, ...project });
    const id = begun?.id ?? '';
    expect(begun?.arn).toBe(`arn:aws:codebuild:${REGION}:111122223333:build/${id}`);
    await running.pass(3 * MINUTE);
    expect(await running.build(id)).toMatchObject({ currentPhase: 'BUILD', buildStatus: 'IN_PROGRESS' });
    expect(await logOf(running, id)).not.toContain('No changes');
    await running.pass(11 * MINUTE);
    const done = await running.build(begun?.arn ?? '');
    expect(done).toMatchObject({ buildStatus: 'SUCCEEDED', buildComplete: true, currentPhase: 'COMPLETED' });
    expect(done?.phases?.map(({ phaseType, phaseStatus }) => `${phaseType} ${phaseStatus}`)).toEqual([
      'SUBMITTED SUCCEEDED',
      'QUEUED SUCCEEDED',
      'PROVISIONING SUCCEEDED',
      'DOWNLOAD_SOURCE SUCCEEDED',
      'INSTALL SUCCEEDED',
      'PRE_BUILD SUCCEEDED',
      'BUILD SUCCEEDED',
      'POST_BUILD SUCCEEDED',
      'UPLOAD_ARTIFACTS SUCCEEDED',
      'FINALIZING SUCCEEDED',
      'COMPLETED undefined',
    ]);
    expect(done?.phases?.find(({ phaseType }) => phaseType === 'BUILD')?.durationInSeconds).toBe(600);
    expect(await logOf(running, id)).toContain('No changes. Your infrastructure matches the configuration.');
  });

  it('a build whose Terraform plan has changes fails with the command and its exit status', async () => {
    const running = opened(() => planWithChanges(['  # aws_rds_cluster.home will be updated in-place']));
    const id = await started(running);
    await running.pass(10 * MINUTE);
    const done = await running.build(id);
    expect(done?.buildStatus).toBe('FAILED');
    const phase = done?.phases?.find(({ phaseType }) => phaseType === 'BUILD');
    expect(phase).toMatchObject({ phaseStatus: 'FAILED', contexts: [{ statusCode: 'COMMAND_EXECUTION_ERROR' }] });
    expect(phase?.contexts?.[0]?.message).toMatch(/^Error while executing command: terraform plan .* exit status 2$/);
    expect(done?.phases?.map(({ phaseType }) => phaseType)).toContain('POST_BUILD');
    expect(await logOf(running, id)).toContain('aws_rds_cluster.home will be updated');
  });

  it('a build can succeed despite Terraform changes, and fails when the plan itself fails', async () => {
    const answers = [planWithChanges(['  # x'], { succeeds: true }), planFails('no credentials')];
    const running = opened(({ number }) => answers[number - 1] ?? planWithoutChanges());
    const [first, second] = [await started(running), await started(running)];
    await running.pass(10 * MINUTE);
    expect((await running.build(first))?.buildStatus).toBe('SUCCEEDED');
    expect((await running.build(second))?.buildStatus).toBe('FAILED');
    expect(await logOf(running, second)).toContain('Error: no credentials');
    expect(running.simulated.builds(REGION, 'shop-plan').map(({ status }) => status)).toEqual(['SUCCEEDED', 'FAILED']);
  });

  it('a Terraform apply takes effect when the build’s commands end, even if it fails halfway', async () => {
    const done: string[] = [];
    const running = opened(({ number }) =>
      number === 1 ? applyFails('timeout', () => done.push('half')) : applies(() => done.push('whole')),
    );
    const first = await started(running);
    await running.pass(30_000);
    expect(done).toEqual([]);
    await running.pass(10 * MINUTE);
    expect(done).toEqual(['half']);
    expect((await running.build(first))?.buildStatus).toBe('FAILED');
    const second = await started(running);
    await running.pass(10 * MINUTE);
    expect(done).toEqual(['half', 'whole']);
    expect(await logOf(running, second)).toContain('Apply complete! Resources: 1 added, 0 changed, 0 destroyed.');
  });

  it('a build gets the project’s and the request’s variables, and returns its exported variables', async () => {
    const seen: StartedBuild[] = [];
    const running = opened((build) => {
      seen.push(build);
      return { ...planWithoutChanges(), exported: { DRIFT: 'none' } };
    });
    const { build } = await running.codebuild.startBuild({
      ...project,
      sourceVersion: 'main',
      environmentVariablesOverride: [{ name: 'STACK', value: 'home' }],
    });
    await running.pass(10 * MINUTE);
    expect(seen).toMatchObject([{ sourceVersion: 'main', variables: { TF_VAR_home: 'eu-west-1', STACK: 'home' } }]);
    expect((await running.build(build?.id ?? ''))?.exportedEnvironmentVariables).toEqual([
      { name: 'DRIFT', value: 'none' },
    ]);
  });

  it('a build makes no progress while its region is down', async () => {
    const running = opened();
    const id = await started(running);
    await running.pass(5_000);
    running.environment.setServes(REGION, false);
    await running.pass(60 * MINUTE);
    running.environment.setServes(REGION, true);
    expect((await running.build(id))?.buildComplete).toBe(false);
    await running.pass(10 * MINUTE);
    expect((await running.build(id))?.buildStatus).toBe('SUCCEEDED');
  });

  it('a hanging build ends at its timeout or on StopBuild', async () => {
    const running = opened();
    running.environment.fix('codebuild.build', Number.POSITIVE_INFINITY);
    const { build } = await running.codebuild.startBuild({ ...project, timeoutInMinutesOverride: 20 });
    const other = await started(running);
    await running.pass(10 * MINUTE);
    await running.codebuild.stopBuild({ id: other });
    expect(await running.build(other)).toMatchObject({ buildStatus: 'STOPPED', buildComplete: true });
    await running.pass(15 * MINUTE);
    expect((await running.build(build?.id ?? ''))?.buildStatus).toBe('TIMED_OUT');
  });

  it('StartBuild returns the same build for an idempotency token reused within five minutes', async () => {
    const running = opened();
    const asked = { ...project, idempotencyToken: 'op-1' };
    const first = await running.codebuild.startBuild(asked);
    expect((await running.codebuild.startBuild(asked)).build?.id).toBe(first.build?.id);
    expect(await refused(running.codebuild.startBuild({ ...asked, sourceVersion: 'x' }))).toBe('InvalidInputException');
    await running.pass(6 * MINUTE);
    expect((await running.codebuild.startBuild(asked)).build?.id).not.toBe(first.build?.id);
  });

  it('StartBuild rejects an unknown project, an exceeded account limit and unsupported parameters', async () => {
    const { codebuild, simulated } = opened();
    expect(await refused(codebuild.startBuild({ projectName: 'nothing' }))).toBe('ResourceNotFoundException');
    simulated.setLimitReached(REGION, true);
    expect(await refused(codebuild.startBuild(project))).toBe('AccountLimitExceededException');
    simulated.setLimitReached(REGION, false);
    expect(await refused(codebuild.startBuild({ ...project, buildspecOverride: 'x' }))).toBe('NotImplemented');
    expect(await refused(codebuild.stopBuild({ id: 'shop-plan:0' }))).toBe('ResourceNotFoundException');
    expect((await codebuild.batchGetBuilds({ ids: ['shop-plan:0'] })).buildsNotFound).toEqual(['shop-plan:0']);
    const { projects, projectsNotFound } = await codebuild.batchGetProjects({ names: ['shop-plan', 'nothing'] });
    expect(projects?.map(({ name, timeoutInMinutes }) => [name, timeoutInMinutes])).toEqual([['shop-plan', 60]]);
    expect(projectsNotFound).toEqual(['nothing']);
  });
});

describe('GetLogEvents', () => {
  it('GetLogEvents pages through a log from either end', async () => {
    const lines = Array.from({ length: 7 }, (_, index) => `line ${index}`);
    const running = opened(() => ({ succeeds: true, log: lines }));
    const id = await started(running);
    await running.pass(10 * MINUTE);
    const where = (await running.build(id))?.logs;
    const stream = { logGroupName: where?.groupName, logStreamName: where?.streamName };
    const page = await running.logs.getLogEvents({ ...stream, startFromHead: true, limit: 9 });
    expect(page.events).toHaveLength(9);
    const rest = await running.logs.getLogEvents({ ...stream, nextToken: page.nextForwardToken });
    expect([...(page.events ?? []), ...(rest.events ?? [])].map((one) => one.message)).toEqual(
      expect.arrayContaining(lines),
    );
    const end = await running.logs.getLogEvents({ ...stream, nextToken: rest.nextForwardToken });
    expect([end.events, end.nextForwardToken]).toEqual([[], rest.nextForwardToken]);
    const newest = await running.logs.getLogEvents({ ...stream, limit: 2 });
    expect(newest.events?.at(-1)?.message).toBe(rest.events?.at(-1)?.message);
    const before = await running.logs.getLogEvents({ ...stream, limit: 2, nextToken: newest.nextBackwardToken });
    expect(before.events?.at(-1)?.timestamp).toBeLessThanOrEqual(newest.events?.[0]?.timestamp ?? 0);
    expect(await refused(running.logs.getLogEvents({ ...stream, nextToken: 'x' }))).toBe('InvalidParameterException');
  });

  it('GetLogEvents says whether the log group or the log stream is missing', async () => {
    const running = opened();
    const asked = { logGroupName: '/aws/codebuild/shop-plan', logStreamName: 'none' };
    const said = (): Promise<string> => running.logs.getLogEvents(asked).then(String, (error: Error) => error.message);
    expect(await said()).toBe('The specified log group does not exist.');
    await started(running);
    await running.pass(10 * MINUTE);
    expect(await said()).toBe('The specified log stream does not exist.');
  });
});
