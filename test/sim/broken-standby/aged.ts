import type { ContainerDefinition } from '@aws-sdk/client-ecs';
import type { ReadinessCheckId } from '../../../core/base/readiness-ids.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import { type Account, type AccountSetup, type Break, toCnames, withNames, withShopChange } from './account.ts';

type Plant = (account: Account) => unknown;

export const inTurn =
  (...plants: readonly Plant[]): Plant =>
  async (account) => {
    for (const plant of plants) await plant(account);
  };
const updateWeb =
  (region: string, change: object): Plant =>
  ({ call }) =>
    call('ecs', 'UpdateService', { cluster: 'shop', service: 'web', ...change }, region);
export const redeploy = (region: string): Plant => updateWeb(region, { forceNewDeployment: true });
const WEB_TARGET = {
  ServiceNamespace: 'ecs',
  ResourceId: 'service/shop/web',
  ScalableDimension: 'ecs:service:DesiredCount',
};
export const stopTasks = (region: string): Plant =>
  inTurn(
    ({ call }) => call('application-auto-scaling', 'RegisterScalableTarget', { ...WEB_TARGET, MinCapacity: 0 }, region),
    updateWeb(region, { desiredCount: 0 }),
    ({ pass }) => pass(40),
  );

/** A release reuses the tag, and ECR copies it. */
export const pushImage =
  (repository = 'web', digest = 'sha256:newer'): Plant =>
  ({ ecr }) => {
    for (const region of [HOME, STANDBY]) ecr.pushImage(region, repository, '1', digest);
  };
export const deleteOldImage =
  (region: string): Plant =>
  ({ ecr }) =>
    ecr.deleteImage(region, 'web', 'sha256:web');
export const OLD_DIGEST: Plant = inTurn(pushImage(), redeploy(HOME));
export const DELETED_DIGEST: Plant = inTurn(OLD_DIGEST, deleteOldImage(STANDBY));
export const ARCHIVED_DIGEST: Plant = inTurn(OLD_DIGEST, ({ ecr }) => ecr.archiveImage(STANDBY, 'sha256:web'));

const ageSidecar = (settings: ContainerDefinition = {}): Plant =>
  inTurn(
    pushImage('proxy', 'sha256:proxy'),
    ({ ecs }) => {
      for (const region of [HOME, STANDBY]) {
        const containerDefinitions = ['web', 'proxy'].map((name) => ({
          name,
          image: `111122223333.dkr.ecr.${region}.amazonaws.com/${name}:1`,
          ...settings,
        }));
        ecs.seedTaskDefinition(region, { family: 'shop-web', containerDefinitions });
      }
    },
    redeploy(STANDBY),
    pushImage('proxy'),
    redeploy(HOME),
  );

const rotatePassword =
  (suffix = ':password::'): Plant =>
  async ({ secrets, setContainer, pass }) => {
    const { arn } = secrets.createSecret({ name: 'database', region: HOME, value: 'one', replicas: [STANDBY] });
    setContainer({ secrets: [{ name: 'PASSWORD', valueFrom: `${arn.replace(HOME, STANDBY)}${suffix}` }] });
    await pass(5);
    secrets.rotate(HOME, 'database', 'two');
    await pass(5);
  };

const OTHER_SERVERS = ['ns-9.awsdns-09.com', 'ns-99.awsdns-99.net'];
const listOwnServers = ({ world }: Account): readonly string[] => world.route53.nameServers().map(({ name }) => name);
export const ZONE_COPIED: AccountSetup = { dns: () => ({ 'example.com': OTHER_SERVERS }) };
export const NAME_DELEGATED: AccountSetup = {
  config: withNames('www.example.com'),
  dns: (account) => ({ 'www.example.com': OTHER_SERVERS, 'example.com': listOwnServers(account) }),
};

/** What runs, or what the internet asks, has drifted away from what is declared. */
export const AGED_PARTS: readonly Break[] = [
  ['images', 'warn: web of ECS service shop/web in us-west-2 has another image than at home', OLD_DIGEST],
  ['images', "warn: us-west-2 --cluster 'shop' --service 'web' --force-new-deployment", OLD_DIGEST],
  ['images', 'warn: deploy the version that users have now', inTurn(OLD_DIGEST, pushImage('web', 'sha256:untested'))],
  ['images', 'warn: proxy of ECS service shop/web in us-west-2 has another image', ageSidecar()],
  ['images', 'fail: web:1@sha256:web does not exist', DELETED_DIGEST],
  ['images', 'warn: web:1@sha256:web does not exist', inTurn(DELETED_DIGEST, stopTasks(STANDBY))],
  ['images', 'fail: web:1@sha256:web is ARCHIVED', ARCHIVED_DIGEST],
  ['images', 'warn: web:1@sha256:web is ARCHIVED', inTurn(ARCHIVED_DIGEST, stopTasks(STANDBY))],
  ['secrets', 'warn: is older than the rotation of the secret database', rotatePassword()],
  ['secrets', 'warn: again with CodeDeploy', { changes: { codeDeploy: ['web'] }, plant: rotatePassword() }],
  ['name-servers', 'warn: for example.com they query ns-9.awsdns-09.com, ns-99.awsdns-99.net', ZONE_COPIED],
  ['name-servers', 'warn: for www.example.com they query', NAME_DELEGATED],
];

export const SOUND_AGED_PARTS: readonly [ReadinessCheckId, string, Break[2]][] = [
  ['images', 'a reused tag that neither region has deployed', pushImage()],
  ['images', 'a deleted digest of a revision that is being replaced', inTurn(DELETED_DIGEST, redeploy(STANDBY))],
  [
    'images',
    'a deployment without tasks, which has no digest',
    inTurn(stopTasks(STANDBY), redeploy(STANDBY), DELETED_DIGEST),
  ],
  ['images', 'a sidecar without version consistency', ageSidecar({ versionConsistency: 'disabled' })],
  [
    'images',
    'a service without revisions',
    { changes: { codeDeploy: ['web'] }, plant: inTurn(pushImage(), deleteOldImage(STANDBY)) },
  ],
  ['secrets', 'a deployment after the rotation', inTurn(rotatePassword(), redeploy(STANDBY))],
  ['secrets', 'a rotation at zero tasks', inTurn(rotatePassword(), stopTasks(STANDBY))],
  [
    'secrets',
    'a rotation with restartTasks',
    { config: withShopChange(() => ({ restartTasks: true })), plant: rotatePassword() },
  ],
  ['secrets', 'a rotation beside a fixed version', rotatePassword(':password::9d4cb84b')],
  [
    'name-servers',
    'an answer that includes the zone’s servers',
    { dns: (account) => ({ 'example.com': [...OTHER_SERVERS, ...listOwnServers(account)] }) },
  ],
  ['name-servers', 'no answer', { dns: () => ({}) }],
  ['name-servers', 'an answer only for the parent zone', { dns: () => ({ com: OTHER_SERVERS }) }],
  [
    'name-servers',
    'the servers of a CNAME’s target',
    {
      ...NAME_DELEGATED,
      config: withNames('a.www.example.com'),
      plant: ({ upsert }) => upsert(...toCnames({ 'www.example.com': 'd1.cloudfront.net' })),
    },
  ],
];
