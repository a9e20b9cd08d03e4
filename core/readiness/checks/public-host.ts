import { getHostToResolve } from '../../aws/alias.ts';
import { hasFront } from '../../aws/front.ts';
import { type CheckContext, type CheckOutcome, fail, skip } from '../../checks/check.ts';

/**
 * Fails if public DNS lacks the health endpoint's host. Muster would then alert falsely, and never verify a move. The
 * record and both targets must resolve, because otherwise the cause may be an outage.
 */
export async function checkPublicHost({
  app,
  endpointAnswers,
  entranceKey,
  isInPublicDns,
}: CheckContext): Promise<readonly CheckOutcome[]> {
  if (isInPublicDns === undefined || !hasFront(app) || endpointAnswers?.isFrontCached !== undefined) return [];
  const { hostname } = new URL(app.verify.healthUrl);
  const id = `private-host ${hostname}`;
  const isPublic = await isInPublicDns(hostname);
  if (isPublic !== false) return isPublic ? [] : [skip(id)];
  const publicHosts = [getHostToResolve(app), app.traffic.home.target, app.traffic.standby.target];
  if (!(await Promise.all(publicHosts.map(isInPublicDns))).every(Boolean)) return [skip(id)];
  const fix = `write the host of ${entranceKey ?? 'traffic'}.record in ${entranceKey ?? 'verify'}.healthUrl (docs/guides/names.md#internal-applications)`;
  return [fail(id, `${hostname} does not resolve in public DNS`, fix)];
}
