import {
  type CheckContext,
  type CheckOutcome,
  checkEach,
  fail,
  PASS,
  type ReadinessCheck,
  warn,
} from '../../checks/check.ts';
import { comparePairs, type Property } from '../../checks/comparison.ts';
import { formatFindingId } from '../../checks/finding-ids.ts';
import { checkHasLoadBalancer } from '../../checks/listeners.ts';
import {
  type Listener,
  listAppNames,
  readEntranceBalancers,
  readListenerPairs,
  readListeners,
} from '../../checks/load-balancers.ts';
import {
  type Certificate,
  coversName,
  EXPIRY_WARNING_MS,
  IAM_CERTIFICATES_UNCHECKED,
  listServedCertificates,
  readCertificates,
} from '../listener-certificates.ts';

/**
 * Requires the standby's certificates to cover only the names that home's cover. Behind a CDN, a load balancer may not
 * need a certificate for every name.
 */
const COVERED_NAMES: Property<Listener> = {
  id: 'names',
  read: async (listener, context) => {
    const certificates = await readCertificates(context, listener);
    // A certificate that cannot be read may cover any name.
    return listAppNames(context.app)
      .filter((name) => certificates.some((certificate) => certificate === undefined || coversName(certificate, name)))
      .map((name) => `a certificate for ${name}`);
  },
  missing: 'fail',
  fix: ({ standby }) =>
    `aws elbv2 add-listener-certificates --region ${standby.region} --listener-arn ${standby.ListenerArn} --certificates CertificateArn=...`,
};

function checkValidity({ app, now }: CheckContext, { arn, Status, NotAfter }: Certificate): CheckOutcome {
  const fix = `renew or replace it. ACM tells what it lacks: aws acm describe-certificate --region ${app.standby} --certificate-arn ${arn}`;
  const remaining_ms = (NotAfter?.getTime() ?? Number.POSITIVE_INFINITY) - Date.parse(now);
  const expiryDay = NotAfter?.toISOString().slice(0, 10);
  if (Status !== 'ISSUED' || remaining_ms < 0) {
    const what = `the certificate ${arn} is ${Status}${expiryDay === undefined ? '' : `, valid until ${expiryDay}`}`;
    return fail(`${Status} ${arn} ${expiryDay ?? 'never-valid'}`, what, fix);
  }
  return remaining_ms < EXPIRY_WARNING_MS
    ? warn(`ends ${arn} ${expiryDay}`, `the certificate ${arn} ends on ${expiryDay}`, fix)
    : PASS;
}

async function checkServedCertificates(context: CheckContext): Promise<readonly CheckOutcome[]> {
  const balancers = await readEntranceBalancers(context, 'standby');
  const listeners = (
    await Promise.all(balancers.map((balancer) => (balancer ? readListeners(context, balancer) : [])))
  ).flat();
  return checkEach(
    listeners.filter(({ Certificates }) => Certificates.length > 0),
    async (listener) => {
      const all = await readCertificates(context, listener);
      return [
        ...listServedCertificates(context.app, all).map((certificate) => checkValidity(context, certificate)),
        ...(all.includes(undefined) ? [IAM_CERTIFICATES_UNCHECKED] : []),
      ];
    },
  );
}

async function checkAddressesUseTls({ app }: CheckContext): Promise<readonly CheckOutcome[]> {
  return (['healthUrl', 'writeUrl'] as const)
    .filter((key) => /^http:/i.test(app.verify[key] ?? ''))
    .map((key) =>
      warn(
        formatFindingId({ kind: 'plain-http', subject: key }),
        `verify.${key} uses http://, so others can read Muster’s checks and forge their answers`,
        `give both load balancers an HTTPS listener, and write https:// in verify.${key}`,
      ),
    );
}

const checkTargetGroupsInUse = ({ app, read }: CheckContext): Promise<readonly CheckOutcome[]> =>
  checkEach(
    app.services.flatMap(({ standby }) => standby.targetGroupArn ?? []),
    (arn) => checkHasLoadBalancer(read, app.standby, arn),
  );

const checkCoveredNames = (context: CheckContext): Promise<readonly CheckOutcome[]> =>
  comparePairs(context, readListenerPairs(context), [COVERED_NAMES]);

export const certificatesCheck: ReadinessCheck = {
  id: 'certificates',
  place: { side: 'standby' },
  title: 'Certificates of the standby’s load balancers, for every name',
  why: 'Browsers refuse an invalid certificate, so users cannot reach the standby after a move.',
  run: (context) =>
    checkEach([checkTargetGroupsInUse, checkServedCertificates, checkCoveredNames, checkAddressesUseTls], (check) =>
      check(context),
    ),
};
