import type { ApplicationConfig } from '../../base/config/schema.ts';
import { bash, shellQuote } from '../../base/shell.ts';
import type { Side } from '../../base/side.ts';
import type { TrafficRunbook } from '../rules.ts';
import type { StopTraffic } from './pair.ts';

/** Sets or removes the flag in the standby, and the pin of the health check that watches it. */
export function createStopRunbook(
  { flag, healthCheckId }: StopTraffic,
  app: ApplicationConfig,
  to: Side,
): TrafficRunbook {
  const object = `--region ${app.standby} --bucket ${shellQuote(flag.bucket)} --key ${shellQuote(flag.key)}`;
  const isAway = to === 'standby';
  return {
    commands: [
      isAway ? `aws s3api put-object ${object} --content-type text/plain` : `aws s3api delete-object ${object}`,
      `aws route53 update-health-check --region us-east-1 --health-check-id ${shellQuote(healthCheckId)} ${isAway ? '--disabled' : '--no-disabled'} --inverted --query HealthCheck.Id`,
    ],
    otherwise: 'Route 53’s own API is in us-east-1: try again until it answers.',
    variables: { FLAG_BUCKET: flag.bucket, FLAG_KEY: flag.key, HEALTH_CHECK: healthCheckId },
    lists: {},
    script: bash`
check_traffic() { :; }
route_to_standby() {
  aws s3api put-object --region "$STANDBY" --bucket "$FLAG_BUCKET" --key "$FLAG_KEY" --content-type text/plain >/dev/null ||
    die "The flag that leads users to $STANDBY could not be put."
  if with_short_timeout aws route53 update-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" --disabled --inverted \
    --query HealthCheck.Id >/dev/null; then
    log "the flag is there, and the health check is pinned"
  else
    log "NOT PINNED: Route 53 does not answer. Users arrive all the same. Run this script again later: unpinned, users go home if the flag’s endpoint fails"
  fi
}
route_home() {
  aws s3api delete-object --region "$STANDBY" --bucket "$FLAG_BUCKET" --key "$FLAG_KEY" >/dev/null ||
    die "The flag that holds users in $STANDBY could not be removed."
  aws route53 update-health-check --region us-east-1 --health-check-id "$HEALTH_CHECK" --no-disabled --inverted \
    --query HealthCheck.Id >/dev/null || die "Route 53 did not take the change: users stay in $STANDBY until the health check watches again."
  log "the flag is gone, and the health check watches again"
}
`,
  };
}
