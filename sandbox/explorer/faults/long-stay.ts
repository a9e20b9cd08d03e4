import { normalizeHostName } from '../../../core/aws/alias.ts';
import { type RecordSet, ROUTE_53_REGION, summarizeRecordSet } from '../../../core/aws/record-sets.ts';
import { requireZone } from '../../../core/base/config/traffic-zone.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { listUserRegions } from '../../rehearsal/user-regions.ts';
import { releaseImage } from '../../world/releases.ts';
import type { Stage, Trouble } from '../stage.ts';

/** Returns whether a promote has succeeded, and nothing has moved users since. */
function isStayingAway(stage: Stage): boolean {
  const { plan, ended } = stage.listOperations().at(-1) ?? {};
  const { standby } = stage.app.config;
  return (
    plan?.kind === 'promote' &&
    ended?.outcome === 'succeeded' &&
    stage.serves(standby) &&
    listUserRegions(stage.world, stage.app).every((region) => region === standby)
  );
}

function upsertRecords(
  { world: { accounts, clock, random }, app: { config } }: Stage,
  sets: readonly RecordSet[],
): void {
  const { id: accountId, route53 } = accounts.ofZone(config);
  const Changes = sets.map((ResourceRecordSet) => ({ Action: 'UPSERT', ResourceRecordSet }));
  const caller = { name: 'person:the-team', region: undefined };
  void route53.service.operations['ChangeResourceRecordSets']?.(
    { HostedZoneId: requireZone(config.traffic).hostedZoneId, ChangeBatch: { Changes } },
    { clock, random, accountId, region: ROUTE_53_REGION, caller },
  );
}

const withDeadAddress = ({ AliasTarget: _, ...set }: RecordSet): RecordSet => ({
  ...set,
  TTL: 60,
  ResourceRecords: [{ Value: set.Type === 'AAAA' ? '2001:db8::dead' : '192.0.2.254' }],
});

/** How home falls behind while users are in the standby. Only a failback runs into it. */
export const LONG_STAY_FAULTS: Readonly<Record<string, Trouble>> = {
  'home-image-old': {
    fits: ({ services }) => services.some(({ kind }) => kind === 'ecs'),
    begin: async (stage) => {
      if (!isStayingAway(stage)) throw new Error('users are not in the standby');
      await releaseImage(stage.world, stage.app, 'standby', 31);
    },
  },
  /** Home's record sets name an address at which nothing answers. */
  'home-address-dead': {
    fits: ({ traffic }) => traffic.strategy === 'stop' || traffic.strategy === 'arc',
    begin: (stage) => {
      const target = normalizeHostName(stage.app.config.traffic.home.target);
      const sets = (recordsOf(stage.world, stage.app.entrances[0], stage.now_ms()) as readonly RecordSet[]).filter(
        (set) => summarizeRecordSet(set).target === target,
      );
      if (!isStayingAway(stage) || sets.length === 0) return Promise.reject(new Error('home has no unused record set'));
      upsertRecords(stage, sets.map(withDeadAddress));
      return () => upsertRecords(stage, sets);
    },
  },
};
