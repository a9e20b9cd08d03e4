import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import type { Side } from '../../core/base/side.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { failCalls } from './api-faults.ts';
import type { RunningApplication } from './applications.ts';
import { beginShortage } from './kinds/compute.ts';
import type { World } from './world.ts';

/** A real outage of AWS. Its source names the services. How they fail in the simulator is assumed. */
export interface PastOutage {
  /** The year and the month. */
  readonly name: string;
  /** The day in Pacific time, as in AWS's reports. */
  readonly day: string;
  readonly region: string;
  /** What failed, short enough for a table. */
  readonly title: string;
  readonly reported: string;
  readonly source: string;
  /** The services of which `FAILING_CALL_SHARE` of the calls fail. */
  readonly apis: readonly string[] | 'all';
  readonly parts: readonly OutagePart[];
  /** What happens to the application's requests in the region. */
  readonly requests: { readonly share: number; readonly verb: 'fail' | 'hang' };
  /** Where the play is known to differ from the real outage. */
  readonly caveat?: string;
  /** True if Route 53's API works in the play, but may have failed in the real outage. */
  readonly isRoute53InDoubt?: true;
  /** True if the outage spares an application that has neither servers nor a database. */
  readonly hitsOnlyServers?: true;
}

export type OutagePart = 'launches' | 'route-53' | 'dynamodb-name' | 'database' | 'functions';

export const OUTAGE_MINUTES = 30;
export const FAILING_CALL_SHARE = 0.8;

export const PAST_OUTAGES: readonly PastOutage[] = [
  {
    name: '2020-11',
    day: '25 November 2020',
    region: 'us-east-1',
    title: 'Kinesis, CloudWatch',
    reported: 'Kinesis failed, and with it CloudWatch, EventBridge and scaling',
    source: 'aws.amazon.com/message/11201',
    caveat: 'Muster’s schedules keep running, although EventBridge fails.',
    apis: ['cloudwatch', 'eventbridge'],
    parts: ['launches'],
    requests: { share: 0.8, verb: 'fail' },
  },
  {
    name: '2021-12',
    day: '7 December 2021',
    region: 'us-east-1',
    title: 'control planes, Route 53 API',
    reported: 'the control planes of EC2, RDS and other services failed, and Route 53 accepted no changes',
    source: 'aws.amazon.com/message/12721',
    caveat: 'Route 53’s API fails for any region, although it runs in us-east-1. CloudWatch and EventBridge work.',
    apis: ['ec2', 'rds', 'ecs', 'eks', 'elastic-load-balancing-v2', 'sts'],
    parts: ['launches', 'route-53'],
    requests: { share: 0.6, verb: 'fail' },
  },
  {
    name: '2023-06',
    day: '13 June 2023',
    region: 'us-east-1',
    title: 'Lambda, STS',
    reported: 'invocations of Lambda failed, and with them STS, EKS and EventBridge',
    source: 'aws.amazon.com/message/061323',
    caveat: 'EKS and EventBridge work.',
    apis: ['lambda', 'sts'],
    parts: ['functions'],
    requests: { share: 0.8, verb: 'fail' },
  },
  {
    name: '2024-07',
    day: '30 July 2024',
    region: 'us-east-1',
    title: 'Kinesis, logs, ECS',
    reported: 'a part of Kinesis failed, which impaired CloudWatch Logs, ECS and Lambda',
    source: 'aws.amazon.com/message/073024',
    caveat: 'The APIs of ECS and Lambda work.',
    apis: ['cloudwatch-logs'],
    parts: [],
    requests: { share: 0.9, verb: 'hang' },
  },
  {
    name: '2025-10',
    day: '19 October 2025',
    region: 'us-east-1',
    title: 'DynamoDB, launches, Lambda',
    reported: 'DynamoDB’s name did not resolve, and launches, Lambda and STS failed',
    source: 'aws.amazon.com/message/101925',
    caveat:
      'The health endpoint fails too. Route 53’s API and Network Load Balancers work, and Muster’s functions still start.',
    apis: ['ec2', 'ecs', 'lambda', 'sts'],
    parts: ['launches', 'dynamodb-name'],
    isRoute53InDoubt: true,
    requests: { share: 1, verb: 'fail' },
  },
  {
    name: '2026-03',
    day: '1 March 2026',
    region: 'me-central-1',
    title: 'two zones of three',
    reported: 'one zone was lost and later a second, which disrupted EC2, RDS, Lambda, S3 and DynamoDB',
    source: 'press: technochat.in, healsecurity.com',
    apis: 'all',
    parts: ['launches', 'database', 'functions'],
    requests: { share: 1, verb: 'fail' },
  },
  {
    name: '2026-05',
    day: '7 May 2026',
    region: 'us-east-1',
    title: 'EC2 and EBS in one zone',
    reported: 'EC2 instances and EBS volumes lost power in the zone use1-az4',
    source: 'press: failure-modes.dev/library/fm-018',
    caveat: 'No one leaves the zone, which AWS advised. Try that before you leave the region.',
    apis: [],
    parts: [],
    requests: { share: 0.33, verb: 'hang' },
    hitsOnlyServers: true,
  },
];

/** muster.yaml does not list all that an application calls, so an outage of a regional service is assumed to touch it. */
export const isTouched = ({ hitsOnlyServers }: PastOutage, { database, services }: ApplicationConfig): boolean =>
  !hitsOnlyServers || services.some(({ kind }) => kind !== 'lambda') || database.kind !== 'none';

export function formatAssumedRequests(outage: PastOutage, app: ApplicationConfig): string {
  const { share, verb } = outage.requests;
  if (!isTouched(outage, app)) return 'no requests fail';
  return `${share === 1 ? 'all' : `${Math.round(share * 100)} % of`} requests ${verb}`;
}

export const formatReport = ({ day, region, reported, source }: PastOutage): string =>
  `On ${day} in ${region}, ${reported} (${source})`;

function turnOn(set: (isOn: boolean) => void): () => void {
  set(true);
  return () => set(false);
}

/** Each begins a part of an outage, and returns the function that ends it. */
const PARTS: Readonly<Record<OutagePart, (world: World, app: RunningApplication, side: Side) => () => void>> = {
  launches: (_, app, side) => beginShortage(app, side),
  'route-53': (world) => failCalls(world, { service: 'route-53', how: 'hang' }, 'outage/route-53'),
  'dynamodb-name': ({ network, environment }, { config }, side) =>
    turnOn((isOn) => {
      network.faults.setRegionNames(config[side], isOn ? 'not-found' : undefined, ['dynamodb']);
      if (isOn) environment.fix('dynamodb.copy', OUTAGE_MINUTES * 60_000);
      else environment.unfix('dynamodb.copy');
    }),
  database: (_, { config, services: { rds } }, side) =>
    turnOn((isOn) => {
      if (config.database.kind !== 'none' && rds.knows(config[side], config.database[side]))
        rds.setStatus(config[side], config.database[side], isOn ? 'rebooting' : null);
    }),
  /** Muster's own functions, which run only in the standby region. */
  functions: ({ lambda, deployment: { region }, flag }, _, side) =>
    turnOn((isOn) => {
      if (side === 'home') return;
      for (const name of MAIN_FUNCTIONS.map((one) => getDeployedFunctionName(one.name)))
        if (lambda.find(region, name)) lambda.refuse(region, name, isOn ? 'throttled' : undefined);
      flag[isOn ? 'kill' : 'revive']();
    }),
};

/** Begins the outage in one of the application's regions, and returns the function that ends it. */
export function beginOutage(outage: PastOutage, world: World, app: RunningApplication, side: Side): () => void {
  const { apis, parts, requests } = outage;
  const region = app.config[side];
  const fault = { share: requests.share, ...(requests.verb === 'hang' ? { how: requests.verb } : { status: 503 }) };
  const ends = [
    ...(apis === 'all' ? [undefined] : apis).map((service) =>
      failCalls(world, { region, service, how: '503', share: FAILING_CALL_SHARE }, `outage/${service}`),
    ),
    ...parts.map((part) => PARTS[part](world, app, side)),
    turnOn((isOn) => app.fail(region, isOn && isTouched(outage, app.config) ? fault : undefined)),
  ];
  return () => {
    for (const end of ends) end();
  };
}
