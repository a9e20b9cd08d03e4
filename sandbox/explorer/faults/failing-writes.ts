import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { getSide, type Side } from '../../../core/base/side.ts';
import type { ApplicationFault } from '../../application/fault.ts';
import type { Stage, Trouble } from '../stage.ts';
import type { Truth } from '../truth/truth.ts';
import { failApplication, hasDatabase } from './faults.ts';

/** One of the standby's four tasks holds connections to the old writer. Only `verify` sends enough writes to find it. */
export const ONE_STALE_TASK = 'standby-task-cannot-write';

/** An application on global tables cannot write in the standby, as when its role names only home's table. */
export const STANDBY_CANNOT_WRITE = 'standby-cannot-write';

const FAULTS: Readonly<Record<string, { readonly side: Side; readonly fault: ApplicationFault }>> = {
  'home-writes-fail': { side: 'home', fault: { status: 500 } },
  'home-writes-hang': { side: 'home', fault: { how: 'hang' } },
  'standby-writes-fail': { side: 'standby', fault: { status: 500 } },
  'standby-writes-hang': { side: 'standby', fault: { how: 'hang' } },
  [STANDBY_CANNOT_WRITE]: { side: 'standby', fault: { status: 500 } },
  [ONE_STALE_TASK]: { side: 'standby', fault: { status: 500, share: 1 / 4, inTurn: true } },
};

/** Returns whether the application's data is in tables that both regions may write. */
function writesInBothRegions(app: ApplicationConfig): boolean {
  const tables = (app.data ?? []).filter((store) => store.kind === 'dynamodb-table');
  return !hasDatabase(app) && tables.length > 0 && tables.every(({ writes }) => writes !== 'one-region');
}

/** Faults in which users' writes fail, while the health check passes and AWS reports nothing. */
export const FAILING_WRITES: Readonly<Record<string, Trouble>> = Object.fromEntries(
  Object.entries(FAULTS).map(([what, { side, fault }]): [string, Trouble] => [
    what,
    {
      ...failApplication(side, { ...fault, onlyWrites: true }),
      fits: (app) =>
        (what === STANDBY_CANNOT_WRITE ? writesInBothRegions(app) : what === 'home-writes-fail' || hasDatabase(app)) &&
        app.watch &&
        app.verify.writeUrl !== undefined,
    },
  ]),
);

/** Returns whether users meet such a fault now. Muster cannot tell it from a broken `verify.writeUrl`, and pages later. */
export const doOnlyWritesFail = (stage: Stage, { routedTo }: Pick<Truth, 'routedTo'>): boolean =>
  Object.entries(FAULTS).some(([what, { side }]) => {
    const region = stage.app.config[side];
    return stage.faults.has(what) && stage.serves(region) && (routedTo ?? region) === region;
  });

export const listFailingWriteSpans = ({ app, faultSpans }: Stage, region: string): Stage['faultSpans'] =>
  faultSpans.filter(({ what = '' }) => FAULTS[what]?.side === getSide(app.config, region));
