import { SIDES, type Side } from '../../../core/base/side.ts';
import { beginOutage, type OutagePart, PAST_OUTAGES, type PastOutage } from '../../world/past-outages.ts';
import type { Ability, Trouble } from '../stage.ts';

const MOVING: readonly Ability[] = ['capacity', 'database', 'routing'];

/** What each part of an outage takes from Muster, whose functions and ledger are in the standby region. */
const HINDERED: Readonly<Record<OutagePart, Readonly<Record<Side, readonly Ability[]>>>> = {
  launches: { home: ['capacity'], standby: ['capacity'] },
  'route-53': { home: ['routing'], standby: ['routing'] },
  database: { home: ['database'], standby: ['database'] },
  'dynamodb-name': { home: [], standby: MOVING },
  functions: { home: [], standby: [...MOVING, 'slack', 'paging', 'observing'] },
};

function listHindered({ apis, parts }: PastOutage, side: Side): readonly Ability[] {
  const byParts = parts.flatMap((part) => HINDERED[part][side]);
  if (apis === 'all') return [...byParts, ...MOVING];
  return apis.includes('rds') ? [...byParts, 'database'] : byParts;
}

/** The past outages of AWS in either region, with names such as `home:2025-10`. */
export const OUTAGE_TROUBLES: Readonly<Record<string, Trouble>> = Object.fromEntries(
  PAST_OUTAGES.flatMap((outage) =>
    SIDES.map((side): [string, Trouble] => [
      `${side}:${outage.name}`,
      { hinders: listHindered(outage, side), begin: ({ world, app }) => beginOutage(outage, world, app, side) },
    ]),
  ),
);
