import { readFileSync } from 'node:fs';
import { TaskDefinition$ } from '@aws-sdk/client-ecs';
import { expect, test } from 'vitest';
import { listNotChecked } from '../../../../core/checks/check.ts';
import { homeReferencesCheck } from '../../../../core/readiness/containers/home-references.ts';
import { getShop, HOME, STANDBY } from '../../fixture.ts';
import { HEALTHY_ANSWERS } from '../healthy.ts';
import { runCheckWith } from '../world.ts';

const APP = { ...getShop(), services: getShop().services.slice(0, 1) };

function judge(container: object, task: object = {}) {
  const taskDefinition = { containerDefinitions: [{ name: 'web', image: 'web:1', ...container }], ...task };
  return runCheckWith(
    homeReferencesCheck,
    { ...HEALTHY_ANSWERS, 'ecs:DescribeTaskDefinition': { taskDefinition } },
    APP,
  );
}

// Each of these has home's region in its name, wherever it is. Findings must never quote `hunter2`.
const toSecret = (region: string): string => `arn:aws:secretsmanager:${region}:111122223333:secret:hunter2/${HOME}/a`;
const toParameter = (region: string): string => `arn:aws:ssm:${region}:111122223333:parameter/hunter2/${HOME}/a`;
const toImage = (region: string): string => `111122223333.dkr.ecr.${region}.amazonaws.com/${HOME}/web:${HOME}`;
const withLogOption = (key: string, value: string) =>
  judge({ logConfiguration: { options: { [key]: value, 'awslogs-group': `/ecs/${HOME}/web` } } });

type Row = readonly [field: string, verdict: 'fail' | 'warn', judgeIn: (region: string) => ReturnType<typeof judge>];

const CHECKED: readonly Row[] = [
  ['image', 'fail', (region) => judge({ image: toImage(region) })],
  ...[toSecret, toParameter].flatMap((toArn): readonly Row[] => [
    ['secrets.valueFrom', 'fail', (region) => judge({ secrets: [{ name: 'A', valueFrom: toArn(region) }] })],
    [
      'repositoryCredentials.credentialsParameter',
      'fail',
      (region) => judge({ repositoryCredentials: { credentialsParameter: toArn(region) } }),
    ],
    [
      'logConfiguration.secretOptions.valueFrom',
      'fail',
      (region) => judge({ logConfiguration: { secretOptions: [{ name: 'A', valueFrom: toArn(region) }] } }),
    ],
    ['credentialSpecs', 'fail', (region) => judge({ credentialSpecs: [`credentialspecdomainless:${toArn(region)}`] })],
    [
      'volumes.fsxWindowsFileServerVolumeConfiguration.authorizationConfig.credentialsParameter',
      'fail',
      (region) => {
        const authorizationConfig = { credentialsParameter: toArn(region) };
        return judge(
          {},
          { volumes: [{ name: 'a', fsxWindowsFileServerVolumeConfiguration: { authorizationConfig } }] },
        );
      },
    ],
    ['environment.value', 'warn', (region) => judge({ environment: [{ name: 'A', value: toArn(region) }] })],
  ]),
  ['command', 'warn', (region) => judge({ command: ['hunter2', `--region=${region}`] })],
  ['entryPoint', 'warn', (region) => judge({ entryPoint: ['sh', '-c', `hunter2 --region ${region} --fast`] })],
  ...['awslogs-region', 'region', 'AWS_Region'].map(
    (key): Row => ['logConfiguration.options', 'warn', (region) => withLogOption(key, region)],
  ),
  ...['awslogs-endpoint', 'Host', 'splunk-url', 'fluentd-address', 'Brokers'].map(
    (key): Row => ['logConfiguration.options', 'warn', (region) => withLogOption(key, `hunter2.${region}.example.com`)],
  ),
];

/** The checks `roles` and `file-systems` read these. */
const CHECKED_ELSEWHERE = [
  'environmentFiles.value',
  'taskRoleArn',
  'executionRoleArn',
  'volumes.efsVolumeConfiguration',
];
/** The manual asks people to check these. */
const LEFT_TO_PEOPLE = `firelensConfiguration.options healthCheck.command dnsServers dnsSearchDomains
  extraHosts.ipAddress dockerLabels placementConstraints.expression proxyConfiguration.properties.value
  volumes.dockerVolumeConfiguration.driverOpts volumes.s3filesVolumeConfiguration.fileSystemArn
  volumes.s3filesVolumeConfiguration.accessPointArn volumes.fsxWindowsFileServerVolumeConfiguration.fileSystemId
  volumes.fsxWindowsFileServerVolumeConfiguration.authorizationConfig.domain`.split(/\s+/);
/** Names, paths, fixed choices and what ECS sets itself. They point to nothing outside the task and its host. */
const WITHOUT_REGION = `taskDefinitionArn family networkMode status compatibilities requiresCompatibilities
  requiresAttributes runtimePlatform cpu memory inferenceAccelerators pidMode ipcMode registeredBy
  placementConstraints.type proxyConfiguration.type proxyConfiguration.containerName proxyConfiguration.properties.name
  name links portMappings environment.name environmentFiles.type mountPoints volumesFrom linuxParameters secrets.name
  dependsOn versionConsistency hostname user workingDirectory extraHosts.hostname dockerSecurityOptions ulimits
  logConfiguration.logDriver logConfiguration.secretOptions.name systemControls resourceRequirements
  firelensConfiguration.type volumes.name volumes.host volumes.dockerVolumeConfiguration.scope
  volumes.dockerVolumeConfiguration.driver volumes.dockerVolumeConfiguration.labels
  volumes.s3filesVolumeConfiguration.rootDirectory
  volumes.fsxWindowsFileServerVolumeConfiguration.rootDirectory`.split(/\s+/);

test.each(CHECKED)('%s at home is a %s, and passes in the standby', async (_, verdict, judgeIn) => {
  const outcomes = await judgeIn(HOME);
  expect(outcomes).toMatchObject([{ verdict, what: expect.stringContaining(HOME) }]);
  expect(JSON.stringify(outcomes)).not.toContain('hunter2');
  expect(await judgeIn(STANDBY)).toEqual([{ verdict: 'pass' }]);
});

test.each([
  ['a parameter without an ARN', { secrets: [{ name: 'A', valueFrom: `/shop/${HOME}/key` }] }],
  ['an image without a registry', { image: `web:${HOME}` }],
  ['the id of a user pool in a command', { command: ['--pool', `${HOME}_abcdefghi`, '--fast'] }],
])('%s may have home’s region in its name', async (_, container) => {
  expect(await judge(container)).toEqual([{ verdict: 'pass' }]);
});

test('the contents of environment files are not checked', async () => {
  const outcomes = await judge({ environmentFiles: [{ type: 's3', value: 'arn:aws:s3:::shop/web.env' }] });
  expect(listNotChecked(outcomes)).toEqual(['the environment files of web']);
});

/**
 * Returns the paths of the fields that hold text. The SDK's schema of a structure is `[3, namespace, name, traits,
 * names, schemas]`, and that of a list or map ends in its values' schema. A number's low six bits are 0 for a string.
 */
function listTextFields(schema: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof schema === 'function') return listTextFields(schema(), path);
  if (!Array.isArray(schema)) return Number(schema) % 64 === 0 ? [path.join('.')] : [];
  if (schema.length === 2) return listTextFields(schema[0], path);
  if (schema[0] < 3) return listTextFields(schema.at(-1), path);
  return schema[4].flatMap((name: string, index: number) => listTextFields(schema[5][index], [...path, name]));
}

test('each text field of the SDK’s task definition is checked, left to people, or cannot name a region', () => {
  const fields = listTextFields(TaskDefinition$).map((field) => field.replace('containerDefinitions.', ''));
  const known = [...CHECKED.map(([field]) => field), ...CHECKED_ELSEWHERE, ...LEFT_TO_PEOPLE, ...WITHOUT_REGION];
  const isWithin = (field: string, parent: string): boolean => `${field}.`.startsWith(`${parent}.`);

  expect(fields.filter((field) => !known.some((parent) => isWithin(field, parent)))).toEqual([]);
  expect(known.filter((parent) => !fields.some((field) => isWithin(field, parent)))).toEqual([]);
});

test.each(LEFT_TO_PEOPLE)('the manual asks people to check %s', (field) => {
  const manual = readFileSync('docs/reference/readiness-checks.md', 'utf8');
  const [advice] = /^- Check these fields of a task definition yourself:.*\n.*/m.exec(manual) ?? [];
  expect(advice).toContain(`\`${field.replace('volumes.', '').split('.')[0]}\``);
});
