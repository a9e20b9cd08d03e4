import { hasSharedAddresses } from '../../aws/alias.ts';
import { type CheckContext, type CheckOutcome, PASS, type ReadinessCheck } from '../../checks/check.ts';
import { type Listener, listAppNames } from '../../checks/load-balancers.ts';
import {
  ANY_PATH,
  forwardsTo,
  listMatchingRules,
  type RoutingRule,
  readRoutingRules,
} from '../../checks/routing-rules.ts';
import { readServiceTargetGroups } from '../../compute/read-containers.ts';
import {
  type Certificate,
  coversName,
  EXPIRY_WARNING_MS,
  getRemaining_ms,
  IAM_CERTIFICATES_UNCHECKED,
  listServedCertificates,
  readCertificates,
  readCertifiedNames,
} from '../listener-certificates.ts';
import { checkRequestGaps, isUsersPort, type ListenerDirection, type RejectHost, type RequestGap } from './gaps.ts';

interface FurtherName {
  readonly name: string;
  /** False if the rules send it to a service that muster.yaml lacks, which may be a neighbour's. */
  readonly isOwn: boolean;
}

/** Returns the names on a listener's certificates that muster.yaml lacks, and that its rules serve. */
async function readFurtherNames(context: CheckContext, listener: Listener): Promise<readonly FurtherName[]> {
  const appNames = listAppNames(context.app);
  const names = (await readCertifiedNames(context, listener)).filter((name) => !appNames.includes(name));
  if (names.length === 0) return [];

  const [rules, groupsByService] = await Promise.all([
    readRoutingRules(context, listener),
    Promise.all(context.app.services.map((service) => readServiceTargetGroups(context, service, listener.side))),
  ]);
  const ownGroups = [
    ...groupsByService.flatMap((groups) => groups ?? []),
    ...appNames.flatMap((name) => listMatchingRules(rules, name, ANY_PATH).at(-1)?.groups ?? []),
  ];
  const isOwn = (rule: RoutingRule): boolean =>
    forwardsTo(rule, ownGroups) || appNames.includes(rule.redirectHost ?? '');

  return names.flatMap((name) => {
    const paths = [ANY_PATH, ...rules.flatMap((rule) => (rule.hosts.includes(name) ? rule.paths : []))];
    const matches = paths
      .map((path) => listMatchingRules(rules, name, path).filter(({ hasOtherConditions }) => !hasOtherConditions))
      .filter(({ length }) => length > 0);
    if (matches.some((matching) => matching.every(isOwn))) return { name, isOwn: true };
    return matches.flat().some(({ groups }) => groups.length > 0) ? { name, isOwn: false } : [];
  });
}

const formatMissingId = (host: string, { label, region }: Listener): string =>
  `no-certificate ${host} at ${label} in ${region}`;

function describeGap(host: string, { from, to }: ListenerDirection, expiring: Certificate | undefined): RequestGap {
  const place = `${to.label} in ${to.region}`;
  if (expiring === undefined)
    return {
      id: formatMissingId(host, to),
      host,
      name: host,
      what: `${place} has no valid certificate for ${host}, which points to the application and has one in ${from.region}`,
      fix: `request or import a certificate for ${host} in ${to.region} (ACM console), and add it to the listener`,
      command: `To add the certificate: aws elbv2 add-listener-certificates --region ${to.region} --listener-arn ${to.ListenerArn} --certificates CertificateArn=...`,
    };
  const expiryDay = expiring.NotAfter?.toISOString().slice(0, 10);
  return {
    id: `expires ${expiring.arn} ${expiryDay}`,
    host,
    name: host,
    isDoubt: true,
    what: `the certificate for ${host} on ${place} expires on ${expiryDay}`,
    fix: 'renew or replace it in the ACM console',
    command: `ACM shows the state of its renewal: aws acm describe-certificate --region ${to.region} --certificate-arn ${expiring.arn}`,
  };
}

async function findGaps(
  context: CheckContext,
  direction: ListenerDirection,
  rejectHost: RejectHost,
): Promise<readonly (RequestGap | CheckOutcome)[]> {
  const { app, now } = context;
  const { from, to } = direction;
  // Browsers see neither a test listener's certificates, nor those behind a gateway.
  if (!isUsersPort(app, to) || from.Certificates.length === 0 || hasSharedAddresses(app.traffic[to.side].target))
    return [];

  const further = await readFurtherNames(context, from);
  const rejections = await Promise.all(
    further.map(({ name, isOwn }) =>
      isOwn ? undefined : rejectHost({ id: formatMissingId(name, to), host: name }, true),
    ),
  );
  const names = further.filter((_, index) => rejections[index] === undefined).map(({ name }) => name);
  const rejected = rejections.filter((outcome) => outcome !== undefined);
  if (names.length === 0) return [PASS, ...rejected];

  const all = await readCertificates(context, to);
  if (all.includes(undefined)) return [IAM_CERTIFICATES_UNCHECKED];
  const longestFirst = all
    .filter((one) => one !== undefined)
    .toSorted((a, b) => getRemaining_ms(b, now) - getRemaining_ms(a, now));
  // The check `certificates` reports the validity of these.
  const reportedArns = to.side === 'standby' ? listServedCertificates(app, all).map(({ arn }) => arn) : [];

  const results = names.map((name) => {
    const best = longestFirst.find((one) => coversName(one, name));
    const remaining_ms = best ? getRemaining_ms(best, now) : 0;
    if (remaining_ms >= EXPIRY_WARNING_MS || (best && reportedArns.includes(best.arn))) return PASS;
    return describeGap(name, direction, remaining_ms > 0 ? best : undefined);
  });
  return [...results, ...rejected];
}

export const nameCertificatesCheck: ReadinessCheck = {
  id: 'name-certificates',
  title: 'Certificates for names that follow an entrance in DNS, such as www',
  why: 'Such a name moves with the application, and browsers refuse it in a region without a valid certificate.',
  run: (context) => checkRequestGaps(context, { topic: 'certificates for further names', findGaps }),
};
