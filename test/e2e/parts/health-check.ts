import { setTimeout as sleep } from 'node:timers/promises';
import type { Route53 } from '@aws-sdk/client-route-53';
import { repeat } from '../support.ts';

/** Route 53 has about 16. It takes an endpoint for healthy if more than 18 % of them do, which is one of these. */
const CHECKERS = 3;
const INTERVAL_MS = 10_000;

export interface HealthCheck {
  isHealthy: boolean;
}

/** Starts the checkers of a deployed health check. `isAnswered`: what they have found so far. */
export function startHealthCheck(
  route53: Route53,
  HealthCheckId: string,
  isAnswered: boolean,
  onChange: () => unknown,
): HealthCheck {
  const check: HealthCheck = { isHealthy: true };
  const checkers = Array.from({ length: CHECKERS }, () => ({ isAnswered, contrary: 0 }));

  async function probe(checker: (typeof checkers)[number]): Promise<void> {
    const config = (await route53.getHealthCheck({ HealthCheckId })).HealthCheck?.HealthCheckConfig;
    const url = `https://${config?.FullyQualifiedDomainName}${config?.ResourcePath}`;
    const answer = await fetch(url, { signal: AbortSignal.timeout(6000) }).catch(() => undefined);
    await answer?.body?.cancel();
    checker.contrary = (answer?.ok ?? false) === checker.isAnswered ? 0 : checker.contrary + 1;
    if (checker.contrary >= (config?.FailureThreshold ?? 3))
      [checker.isAnswered, checker.contrary] = [!checker.isAnswered, 0];
    const isUp = config?.Disabled === true || checkers.some((one) => one.isAnswered);
    const isHealthy = isUp !== (config?.Inverted === true);
    if (isHealthy === check.isHealthy) return;
    check.isHealthy = isHealthy;
    onChange();
  }
  for (const [index, checker] of checkers.entries())
    void sleep((index * INTERVAL_MS) / CHECKERS).then(() => repeat(INTERVAL_MS, () => probe(checker)));
  return check;
}
