import {
  formatRecordTarget,
  isTargetInSourceRegion,
  ROUTE_53_REGION,
  shouldMoveRecordSet,
} from '../../aws/record-sets.ts';
import { swapSides } from '../../base/side.ts';
import { findMissingRecordProblem } from '../faults.ts';
import type { TrafficFacts, TrafficKind, TrafficNotices, TrafficOf } from '../rules.ts';
import { findRegionalNameProblem, findUnwritableSetsProblem, listForeignSets } from './sets.ts';

export type RecordTraffic = TrafficOf<'record'>;

/** Muster writes over the team's own record sets (docs/deploy.md#the-traffic-strategy-record). */
export const RECORD_STRATEGY: TrafficKind<RecordTraffic> = {
  apiRegion: ROUTE_53_REGION,
  describeMove: (_, namesText) => ({
    region: ROUTE_53_REGION,
    calls: ['route53:ChangeResourceRecordSets'],
    subject: `${namesText}; this control plane is in us-east-1`,
    needsPin: false,
    adviceBeforeRetry: [],
  }),
  createRules: (traffic) => ({
    exclusiveResources: [],
    accountResources: [],
    configProblems: [],
    propagation_s: 60,
    canFailOverWithoutMuster: true,
    canRouteByLocation: true,
    failback: { fields: {}, notices: [] },
    isRoutedHome: (sets) => sets.some(({ target }) => isTargetInSourceRegion(target, traffic)),
    reverseSides: () => swapSides(traffic),
    findMoveBlocker: (sets) =>
      findMissingRecordProblem(traffic, sets) ??
      findUnwritableSetsProblem(traffic, sets) ??
      findRegionalNameProblem(traffic, sets),
    listForeignSets: (sets) => listForeignSets(traffic, sets),
    listNotices: (from, to, { recordSets, traffic: observedTraffic }) => {
      if (recordSets?.known === false) return buildSilentApiNotices(from, to, observedTraffic, recordSets.why);
      const warnings = listForeignSets(traffic, recordSets?.value ?? []).map((set) => {
        const effect = shouldMoveRecordSet(set, traffic)
          ? 'this plan moves the name away from it'
          : 'this plan leaves it as it is: users whom Route 53 sends there stay there';
        return `${formatRecordTarget(set)}. That is no load balancer of muster.yaml, and ${effect}.`;
      });
      const apiLocation = from === ROUTE_53_REGION ? 'us-east-1, the region being left' : 'us-east-1';
      const notice = `Traffic moves by a Route 53 record change: that control plane is in ${apiLocation}. If it is lost, the change waits: about 60 minutes where the zone has accelerated recovery.`;
      return { warnings, notices: [notice], isDowntimeOpen: false };
    },
  }),
};

function buildSilentApiNotices(
  from: string,
  to: string,
  observedTraffic: TrafficFacts['traffic'],
  why: string,
): TrafficNotices {
  const { answer, isPartlyElsewhere } = observedTraffic.known ? observedTraffic.value : { answer: 'neither' };
  const areSomeUsersRouted = answer === 'standby' || answer === 'mixed';
  const mixedNote = answer === 'mixed' ? ` Some resolvers still answer with ${from}.` : '';
  const warning =
    areSomeUsersRouted && isPartlyElsewhere !== true
      ? `Route 53 already routes users to ${to}. Muster cannot hold them there until the Route 53 API in ${ROUTE_53_REGION} answers. If ${from} recovers first, users may return to it for up to 3 minutes.${mixedNote}`
      : `Users cannot move until Route 53’s API in ${ROUTE_53_REGION} answers. Muster tries every minute, for about an hour if the hosted zone has accelerated recovery. Before that, only a health check on your records moves users (${why}).`;
  return { warnings: [warning], notices: [], isDowntimeOpen: !areSomeUsersRouted };
}
