import type { ApplicationConfig } from '../base/config/schema.ts';
import { hasZone } from '../base/config/traffic-zone.ts';
import type { Controller } from '../base/controllers.ts';
import { listSwitchesOfKind } from '../drivers/switches.ts';
import { getTrafficRules } from '../traffic/kinds.ts';

export interface ChangedRecord extends Pick<Controller, 'part' | 'name'> {
  readonly record: string;
  readonly hostedZoneId: string;
}

/** Returns the DNS names that a move or a drill writes. */
export function listChangedRecords(app: ApplicationConfig): readonly ChangedRecord[] {
  const { traffic, drill } = app;
  const inTrafficZone = (part: Controller['part'], record: string | undefined): readonly ChangedRecord[] =>
    hasZone(traffic) && record !== undefined
      ? [{ part, name: record, record, hostedZoneId: traffic.hostedZoneId }]
      : [];
  return [
    ...getTrafficRules(traffic).rewrittenNames.flatMap((record) => inTrafficZone('record', record)),
    ...listSwitchesOfKind(app, 'route53-name').map((config): ChangedRecord => ({ ...config, part: 'switch' })),
    ...inTrafficZone('test-record', drill?.record),
  ];
}
