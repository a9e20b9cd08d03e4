import { SIDES } from '../../../core/base/side.ts';
import { sampleLoad } from '../../world/capacity.ts';
import { MINUTE_MS, type Trouble } from '../stage.ts';
import { failApi, failApplication, failLaunches, failSlack, hasDatabase, joinFaults } from './faults.ts';
import { REQUEST_FAULTS } from './request-faults.ts';
import { showHomeStatus } from './write-faults.ts';

const failHomeApis = (...services: readonly string[]): Trouble =>
  joinFaults(services.map((service) => failApi({ service, how: '503' }, ['capacity'], 'home')));

/** Faults that degrade a region without taking it down. `drawPartialOutage` combines them. */
export const PARTIAL_FAULTS: Readonly<Record<string, Trouble>> = {
  'home-fails-30-percent': failApplication('home', { status: 503, share: 0.3 }),
  'home-fails-60-percent': failApplication('home', { status: 503, share: 0.6 }),
  'home-fails-90-percent': failApplication('home', { status: 503, share: 0.9 }),
  'standby-fails-60-percent': failApplication('standby', { status: 503, share: 0.6 }),
  ...REQUEST_FAULTS,
  /** Home fails for 1 to 4 minutes, works for 1 to 4, and so on. */
  'home-flaps': {
    begin: ({ world, app }) => {
      const random = world.random.split('flaps');
      let isOver = false;
      const turn = (fails: boolean): void => {
        if (isOver) return;
        app.fail(app.config.home, fails ? { status: 503 } : undefined);
        world.clock.after(random.between(MINUTE_MS, 4 * MINUTE_MS), () => turn(!fails));
      };
      turn(true);
      return () => {
        isOver = true;
        app.fail(app.config.home, undefined);
      };
    },
  },
  'certificate-expired': joinFaults(SIDES.map((side) => failApplication(side, { how: 'certificate' }))),
  'home-certificate-expired': failApplication('home', { how: 'certificate' }),
  'home-ecs-fails': failHomeApis('ecs'),
  'home-compute-apis-fail': failHomeApis('ecs', 'lambda', 'sts', 'application-auto-scaling'),
  'home-lambda-fails': failHomeApis('lambda', 'sts'),
  'home-monitoring-fails': failHomeApis('cloudwatch', 'eventbridge', 'application-auto-scaling'),
  'home-rds-silent': { ...failApi({ service: 'rds', how: 'hang' }, ['database'], 'home'), fits: hasDatabase },
  'home-apis-half-fail': failApi({ how: '503', share: 0.5 }, ['capacity', 'database', 'routing'], 'home'),
  'home-launches-fail': failLaunches('home'),
  /** As on 20 October 2025: DynamoDB's name in home does not resolve, and global tables fall behind. */
  'dynamodb-name-gone': {
    begin: ({ world: { network, environment }, app }) => {
      network.faults.setRegionNames(app.config.home, 'not-found', ['dynamodb']);
      environment.fix('dynamodb.copy', 45 * MINUTE_MS);
      return () => {
        network.faults.setRegionNames(app.config.home, undefined);
        environment.unfix('dynamodb.copy');
      };
    },
  },
  'home-database-reboots': showHomeStatus('rebooting'),
  'home-database-upgrades': showHomeStatus('upgrading'),
  /** The hourly check falls into the outage, and records what it could not read. */
  'readiness-runs': { begin: ({ world }) => sampleLoad(world) },
  /** Each Slack call takes 5 to 20 s. Muster must still meet every rule, so `hinders` is empty. */
  'slack-slow': { ...failSlack('slow'), hinders: [] },
};
