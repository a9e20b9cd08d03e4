import type { ApplicationConfig, Config } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import type { Side } from '../../../core/base/side.ts';
import type { ApplicationFault } from '../../../sandbox/application/fault.ts';
import { withFront } from '../../../sandbox/explorer/settings/closed-settings.ts';
import { changeShop } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { getDatabaseId } from '../../../sandbox/world/databases.ts';
import type { SeedChanges } from '../../../sandbox/world/seed-changes.ts';
import { typeCopyCommands } from '../../../sandbox/world/typed-aws.ts';
import { buildShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

export const [HOME, STANDBY] = ['us-east-2', 'us-west-2'];

/** A fault of the shop that the watch reports. */
export interface Report {
  readonly shape: readonly ShapeWord[];
  readonly configure?: (config: Config) => Config;
  readonly changes?: SeedChanges;
  /** Begins the fault, and returns its repair. */
  readonly begin: (story: Story) => () => void;
  readonly posted: RegExp;
  /** The message of its end. Any recovery by default. */
  readonly ended?: RegExp;
  /** What a promote's dialogs say of it. */
  readonly warning: RegExp;
  /** Whether the standby would still serve most requests. */
  readonly isPartial?: true;
  /** The time after which the watch would have ended the report, had it taken the fault for over. */
  readonly end_minutes: number;
}

/** An entrance's public name has a report of its own, which also ends when its users leave a failing standby. */
export const RECOVERY =
  /follows again|passes its checks? again(?!.*\nStill failing in the standby)|usual answer again|now closed/;

export const change =
  (build: (shop: ApplicationConfig) => Partial<ApplicationConfig>) =>
  (config: Config): Config =>
    changeShop(config, (shop) => ({ ...shop, ...build(shop) }));

export const failStandby = (fault: Parameters<Story['app']['fail']>[1]): Omit<Report, 'shape'> => ({
  begin: ({ app }) => {
    app.fail(STANDBY, fault);
    return () => app.fail(STANDBY, undefined);
  },
  posted: /The standby of shop fails/,
  warning: /application fails? in us-west-2|Both regions fail alike/,
  end_minutes: 13,
});

const lag = (end_minutes: number, begin: Report['begin']): Omit<Report, 'shape'> => ({
  begin,
  posted: /The standby of shop does not follow/,
  warning: /The watch reports slow or broken replication/,
  end_minutes,
});

const delayDatabase = lag(13, ({ app: { config, services } }) => {
  const id = config.database.kind === 'none' ? '' : getDatabaseId(config.database);
  services.rds.setLag_ms(id, 1_500_000);
  return () => services.rds.setLag_ms(id, 200);
});

/** The metrics of a store reach back 30 minutes. */
export const delayStore = (copy: string, delay_ms: number) =>
  lag(38, ({ world: { environment } }) => {
    environment.fix(copy, delay_ms);
    return () => environment.unfix(copy);
  });

export const withBucket = change(() => ({ data: [{ kind: 's3-bucket', home: 'files-a', standby: 'files-b' }] }));
export const withNeedsWriter = change(({ verify }) => ({ verify: { ...verify, needsWriter: true } }));

const withEntrance = change((shop) => {
  const traffic = requireZone(shop.traffic);
  const record = `api.${traffic.record}`;
  const locate = (side: Side) => ({ ...traffic[side], target: `api-${traffic[side].target}` });
  const sides = { home: locate('home'), standby: locate('standby') };
  const entrances = [{ record, names: [], ipv6: false, ...sides, healthUrl: `https://${record}/entrance-health` }];
  return { traffic: { ...traffic, entrances } };
});

export const REPORTS: Readonly<Record<string, Report>> = {
  'the standby of Aurora answers 500': { shape: ['aurora'], ...failStandby({ status: 500 }) },
  'the standby of a read replica answers 500': { shape: ['replica'], ...failStandby({ status: 500 }) },
  'a standby without a database answers 404': { shape: ['no-db'], ...failStandby({ status: 404 }) },
  'a standby that needs the writer answers 404': {
    shape: ['aurora-cluster'],
    configure: withNeedsWriter,
    ...failStandby({ status: 404 }),
  },
  'a closed standby has no healthy target': {
    shape: ['aurora'],
    configure: withFront,
    changes: { closed: '403' },
    ...failStandby({ status: 500, unhealthyTargets: true }),
  },
  'a further entrance fails in the standby': {
    shape: ['aurora'],
    configure: withEntrance,
    begin: ({ app }) => {
      const fail = (fault?: ApplicationFault) => app.entrances[1]?.fail(STANDBY, fault);
      fail({ status: 503 });
      return fail;
    },
    posted: /api\.shop\.example\.com/,
    warning: /In us-west-2, api\.shop\.example\.com fails/,
    isPartial: true,
    end_minutes: 13,
  },
  'Aurora lags': { shape: ['aurora'], ...delayDatabase },
  'Aurora does not replicate': {
    shape: ['aurora'],
    ...lag(13, ({ app: { services } }) => {
      services.rds.setReplicationStalled('shop', true);
      return () => services.rds.setReplicationStalled('shop', false);
    }),
  },
  'a read replica lags': { shape: ['replica'], ...delayDatabase },
  'a read replica does not replicate': {
    shape: ['replica'],
    ...lag(13, ({ app: { services } }) => {
      services.rds.setReplicationBroken(STANDBY, 'shop-b', true);
      return () => services.rds.setReplicationBroken(STANDBY, 'shop-b', false);
    }),
  },
  'a table lags': { shape: ['no-db', 'table'], ...delayStore('dynamodb.copy', 600_000) },
  'a table stalls': { shape: ['no-db', 'table'], ...delayStore('dynamodb.copy', Infinity) },
  'a bucket stalls': { shape: ['no-db'], configure: withBucket, ...delayStore('s3.copy', Infinity) },
  'S3 fails to copy objects': {
    shape: ['no-db'],
    configure: withBucket,
    ...lag(13, (story) => {
      const { app, world } = story;
      app.services.s3.failCopies('files-a');
      return () => {
        app.services.s3.failCopies('files-a', false);
        typeCopyCommands(world, app.config, story.readSlack().match(/aws s3control create-job[^`]*/) ?? []);
      };
    }),
  },
};

/** Waits until the channel shows a text, and throws after `limit_minutes`. */
export async function waitForPost(story: Story, text: RegExp, limit_minutes: number): Promise<void> {
  const since_ms = story.now_ms();
  for (let minutes = 0; !text.test(story.readSlack(since_ms)); minutes += 1) {
    if (minutes >= limit_minutes) throw new Error(`nothing matches ${text}:\n${story.readSlack(since_ms)}`);
    await story.wait(1);
  }
}

/** Plays a story from the moment at which the watch has posted the report. The shop has a sound neighbour in its group. */
export async function tellAfterReport(
  report: Report,
  words: readonly ShapeWord[],
  tell: (story: Story, repair: () => void) => Promise<void>,
): ReturnType<typeof tellStory> {
  const { begin, changes = {}, configure = (config) => config, posted, shape } = report;
  const fence: ShapeWord[] = shape.includes('replica') ? ['fence'] : [];
  const config = configure(buildShape([...shape, 'ecs', ...fence, ...words], ['no-db', 'ecs', 'record']));
  const brokenRules = await tellStory(
    config,
    async (story) => {
      await story.wait(2);
      await sampleLoad(story.world);
      const repair = begin(story);
      await waitForPost(story, posted, 45);
      await tell(story, repair);
    },
    { changes },
  );
  return brokenRules;
}
