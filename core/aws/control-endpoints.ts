import type { Result } from '../base/result.ts';

/**
 * The state of one routing control, as one endpoint of its ARC cluster reports it. `isRefusal`: the endpoint works, and
 * refused the call.
 */
export type RoutingControlResponse = Result<
  string,
  { readonly error: unknown; readonly why: string; readonly isRefusal: boolean }
>;

/** An endpoint that a promote cannot use. */
export interface ArcEndpointProblem {
  readonly endpoint: string;
  readonly why: string;
  /** True if the endpoint responds but does not know the routing control, so it belongs to another cluster. */
  readonly isRefusal: boolean;
}

/** What to do about an endpoint that does not answer. */
export const COMPARE_ARC_ENDPOINTS_FIX =
  'compare traffic.endpoints in muster.yaml with: aws route53-recovery-control-config list-clusters --region us-west-2';

/** Returns whether no endpoint answered at all. `responsesPerControl` has the answers of each control, in the order of the endpoints. */
export const isArcClusterUnreachable = (responsesPerControl: readonly (readonly RoutingControlResponse[])[]): boolean =>
  responsesPerControl.flat().every((response) => !response.ok && !response.failure.isRefusal);

/** Returns the endpoints that a promote cannot use. A refusal counts only if another endpoint knows the control. Pure. */
export function listArcEndpointProblems(
  endpoints: readonly string[],
  responsesPerControl: readonly (readonly RoutingControlResponse[])[],
): readonly ArcEndpointProblem[] {
  return endpoints.flatMap((endpoint, index) => {
    const [problem] = responsesPerControl.flatMap((responses) => {
      const response = responses[index];
      if (response === undefined || response.ok) return [];
      const { why, isRefusal } = response.failure;
      return !isRefusal || responses.some(({ ok }) => ok) ? [{ endpoint, why, isRefusal }] : [];
    });
    return problem ?? [];
  });
}

/** Returns the best response about a routing control, because a promote needs only one working ARC endpoint. */
export const pickBestArcResponse = (responses: readonly RoutingControlResponse[]): RoutingControlResponse | undefined =>
  responses.find(({ ok }) => ok) ??
  responses.find((response) => !response.ok && response.failure.isRefusal) ??
  responses[0];
