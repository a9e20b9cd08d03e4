import type { Config } from '../../../core/base/config/schema.ts';
import { changeShop } from '../../rehearsal/scenarios/aws.ts';
import { SHOP_ON_DOCUMENT_DB } from '../../rehearsal/scenarios/documentdb.ts';
import { define, inShop, oneIn, type Setting } from './define-setting.ts';

const SHARED_NAME = 'shop-db';

/** Changes the endpoints to which the shop's database name can lead. */
const withEndpoints = (config: Config, change: (host: string) => string): Config =>
  changeShop(config, ({ switches, ...shop }) => ({
    ...shop,
    ...(switches && {
      switches: switches.map((one) =>
        one.kind === 'route53-name' ? { ...one, home: change(one.home), standby: change(one.standby) } : one,
      ),
    }),
  }));

/** Gives the shop's databases in both regions the same name. */
export const withSameNames = (config: Config): Config =>
  changeShop(
    withEndpoints(config, (host) => host.replace(/^[^.]+/, SHARED_NAME)),
    ({ database, ...shop }) => ({
      ...shop,
      database: database.kind === 'none' ? database : { ...database, home: SHARED_NAME, standby: SHARED_NAME },
    }),
  );

/** With these, the standby has users or no targets, or other applications would get the same targets. */
const EXCLUDES_TARGETS = ['servesBoth', 'bothDials', 'noServices', 'lambda', 'group', 'neighbour', 'partner'];

export const DATABASE_SETTINGS: Readonly<Record<string, Setting>> = {
  sameNames: define({
    values: oneIn(5),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { database }) => database !== 'none',
    configure: withSameNames,
  }),
  /** Aurora's lag metrics go on rising while the writer or its region is down. */
  lagGrows: define({
    values: oneIn(3),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { database, replica }) => database !== 'none' && replica === undefined,
    prepare: (world) => world.services.rds.setLagGrows(true),
  }),
  /** Tasks use their own region's database, and are healthy only while it takes writes. */
  targetsNeedWriter: define({
    values: oneIn(5),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { database, needsWriter = 'yes', replica, switches, traffic, ...others }) =>
      (database === 'cluster' || replica !== undefined) &&
      switches !== 'name' &&
      needsWriter === 'yes' &&
      !['latency', 'geolocation', 'multivalue'].includes(`${traffic}`) &&
      EXCLUDES_TARGETS.every((key) => !(key in others)),
    configure: inShop(({ verify }) => ({ verify: { ...verify, needsWriter: true } })),
    seed: () => ({ targetsNeedWriter: true }),
  }),
  /** The shop's global cluster is DocumentDB's. It has no global endpoint, and cannot forward the standby's writes. */
  documentDb: define({
    values: oneIn(2),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { database, replica, servesBoth, bothDials }) =>
      database === 'cluster' && (replica ?? servesBoth ?? bothDials) === undefined,
    configure: (config) => withEndpoints(config, (host) => host.replace('.rds.', '.docdb.')),
    seed: () => SHOP_ON_DOCUMENT_DB,
  }),
  /** Tasks reach their database through an RDS Proxy, which loses a deleted target and keeps idle connections. */
  proxy: define({
    values: oneIn(3),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { database, documentDb, replica }) =>
      (database === 'cluster' || replica !== undefined) && documentDb === undefined,
    seed: () => ({ usesProxies: true }),
  }),
  /** DocumentDB's lag shows 0 while the writer or its region is down. */
  lagFallsToZero: define({
    values: [false, true, true],
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { documentDb }) => documentDb === true,
    seed: () => ({ doesLagFallToZero: true }),
  }),
  /** It shows a small value instead of 0, as if it had frozen. */
  lagFreezes: define({
    values: oneIn(3),
    isUnpaired: true,
    isDrawnLast: true,
    fits: (_, { lagFallsToZero }) => lagFallsToZero === true,
    prepare: (world) => world.services.rds.setLagWithoutSource_ms(800),
  }),
};
