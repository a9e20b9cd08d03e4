import { listFurtherEntrances } from '../../../core/base/config/entrances.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import type { Side } from '../../../core/base/side.ts';
import type { ApplicationFault } from '../../application/fault.ts';
import type { RunningEntrance } from '../../world/applications.ts';
import { ENTRANCE_DNS_FAULTS } from '../../world/entrance-faults.ts';
import type { Stage, Trouble } from '../stage.ts';

const hasEntrances = ({ traffic }: ApplicationConfig): boolean => listFurtherEntrances(traffic).length > 0;

function hasOwnZone({ traffic }: ApplicationConfig): boolean {
  const zoneId = listFurtherEntrances(traffic)[0]?.hostedZoneId;
  return zoneId !== undefined && zoneId !== requireZone(traffic).hostedZoneId;
}

function requireFurtherEntrance({ app }: Stage): RunningEntrance {
  const [, entrance] = app.entrances;
  if (entrance === undefined) throw new Error(`${app.name} has no further entrance`);
  return entrance;
}

const breakDns = (fault: keyof typeof ENTRANCE_DNS_FAULTS, fits = hasEntrances): Trouble => ({
  fits,
  begin: (stage) => ENTRANCE_DNS_FAULTS[fault](stage.world, requireFurtherEntrance(stage)),
});

const failEntrance = (side: Side, fault: ApplicationFault, choose = requireFurtherEntrance): Trouble => ({
  fits: hasEntrances,
  begin: (stage) => {
    const { config, fail } = choose(stage);
    fail(config[side], fault);
    return () => fail(config[side], undefined);
  },
});

/** These change record sets, which is possible only while us-east-1 works. Their end restores the sets as they were. */
export const ENTRANCE_RECORD_FAULTS: Readonly<Record<string, Trouble>> = {
  'entrance:record-deleted': breakDns('record-deleted'),
  'entrance:no-pair': breakDns('no-pair'),
};

/** Faults of the first further entrance alone. None hinders anything that the other entrances need. */
export const FURTHER_ENTRANCE_FAULTS: Readonly<Record<string, Trouble>> = {
  ...ENTRANCE_RECORD_FAULTS,
  'entrance:zone-denied': breakDns('zone-denied', hasOwnZone),
  'entrance:wrong-zone-id': breakDns('wrong-zone-id'),
  'entrance:protected': breakDns('protected'),
  'entrance:standby-503': failEntrance('standby', { status: 503 }),
  'entrance:standby-hangs': failEntrance('standby', { how: 'hang' }),
  'entrance:home-503': failEntrance('home', { status: 503 }),
  'entrance:home-hangs': failEntrance('home', { how: 'hang' }),
};

export const ENTRANCE_FAULTS: Readonly<Record<string, Trouble>> = {
  ...FURTHER_ENTRANCE_FAULTS,
  /** The further entrances still answer from home. */
  'entrance:main-hangs': failEntrance('home', { how: 'hang' }, ({ app }) => app.entrances[0]),
};
