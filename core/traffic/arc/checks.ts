import * as v from 'valibot';
import {
  COMPARE_ARC_ENDPOINTS_FIX,
  isArcClusterUnreachable,
  listArcEndpointProblems,
  pickBestArcResponse,
  type RoutingControlResponse,
} from '../../aws/control-endpoints.ts';
import { parseArcEndpointRegion } from '../../base/config/regions.ts';
import { err, ok } from '../../base/result.ts';
import { SIDES, type Side } from '../../base/side.ts';
import {
  checkEach,
  fail,
  PASS,
  pass,
  type ReadAws,
  type ReadError,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { checkRecordSets, RECORD_SETS_CHECK } from '../record-sets-check.ts';
import { listArcRecordSetProblems } from './rules.ts';

/**
 * AWS takes endpoints out of service for maintenance, and keeps at least three of the five in service (ARC Developer
 * Guide, "Getting and updating routing control states using the ARC API"). Fewer are a fault.
 */
const MAX_ENDPOINTS_IN_MAINTENANCE = 2;

const ControlStateSchema = v.pipe(
  v.object({ RoutingControlState: v.string() }),
  v.transform(({ RoutingControlState }) => RoutingControlState),
);

const routingControlsCheck: ReadinessCheck = {
  id: 'routing-controls',
  title: 'The endpoints of the routing controls',
  why: 'A promote moves the users at one of these endpoints. If none answers, the users stay in the lost region.',
  run: async ({ app, read }) => {
    const { traffic } = app;
    if (traffic.strategy !== 'arc') return [PASS];

    const { controls, endpoints } = traffic;
    const responsesBySide = await Promise.all(
      SIDES.map((side) =>
        Promise.all(endpoints.map((endpoint) => readControlState(read, endpoint, controls[side], side))),
      ),
    );
    if (isArcClusterUnreachable(responsesBySide)) {
      return [fail('no-endpoint', 'no endpoint of the routing controls answers', COMPARE_ARC_ENDPOINTS_FIX)];
    }

    const problems = listArcEndpointProblems(endpoints, responsesBySide);
    const silentEndpoints = problems.filter(({ isRefusal }) => !isRefusal).map(({ endpoint }) => endpoint);
    const silentText = `${silentEndpoints.length} of ${endpoints.length} endpoints of the routing controls do not answer: ${silentEndpoints.join(', ')}`;
    return [
      ...(await checkEach([...SIDES.entries()], async ([index, side]) => {
        const bestResponse = pickBestArcResponse(responsesBySide[index] ?? []);
        if (bestResponse?.ok === false) throw bestResponse.failure.error;
        return pass(`the routing control of ${app[side]} is ${bestResponse?.value}`);
      })),
      ...problems.flatMap(({ endpoint, why, isRefusal }) =>
        isRefusal
          ? [
              warn(
                `endpoint ${endpoint}`,
                `${endpoint} does not know the routing controls: ${why}`,
                COMPARE_ARC_ENDPOINTS_FIX,
              ),
            ]
          : [],
      ),
      ...(silentEndpoints.length > MAX_ENDPOINTS_IN_MAINTENANCE
        ? [warn('few-endpoints', silentText, COMPARE_ARC_ENDPOINTS_FIX)]
        : []),
    ];
  },
};

async function readControlState(
  read: ReadAws,
  endpoint: string,
  RoutingControlArn: string,
  side: Side,
): Promise<RoutingControlResponse> {
  try {
    const state = await read({
      action: 'route53-recovery-cluster:GetRoutingControlState',
      region: parseArcEndpointRegion(endpoint),
      endpoint,
      input: { RoutingControlArn },
      schema: ControlStateSchema,
      ifMissing: {
        what: `there is no routing control ${RoutingControlArn}`,
        fix: `fix traffic.controls.${side} or traffic.endpoints in muster.yaml`,
      },
    });
    return ok(state);
  } catch (error) {
    const { why, message } = error as ReadError;
    return err({ error, why: message, isRefusal: why !== 'silent' });
  }
}

const recordSetsCheck: ReadinessCheck = {
  ...RECORD_SETS_CHECK,
  run: async (context) => {
    const { traffic } = context.app;
    if (traffic.strategy !== 'arc') return [];
    return checkRecordSets(context, { listSetProblems: (sets) => listArcRecordSetProblems(traffic, sets) });
  },
};

export const ARC_CHECKS: readonly ReadinessCheck[] = [recordSetsCheck, routingControlsCheck];
