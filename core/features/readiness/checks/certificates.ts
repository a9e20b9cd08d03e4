import * as v from 'valibot';
import { checkEach, fail, PASS, type ReadinessCheck, warn } from '../../../checks/check.ts';
import { checkHasLoadBalancer, readTargetGroupListeners } from '../../../checks/listeners.ts';

const Listener = v.object({
  Certificates: v.optional(v.array(v.object({ CertificateArn: v.optional(v.string()) })), []),
});
const CertificateResponse = v.pipe(
  v.object({ Certificate: v.object({ Status: v.string(), NotAfter: v.optional(v.date()) }) }),
  v.transform(({ Certificate }) => Certificate),
);

/**
 * ACM renews 60 days before the end. A certificate with less time left is not renewed by itself (ACM User Guide,
 * "Managed renewal").
 */
const EXPIRY_WARNING_MS = 30 * 24 * 3600_000;

export const certificatesCheck: ReadinessCheck = {
  id: 'certificates',
  title: 'Certificates of the standby’s load balancers',
  why: 'With a certificate that is not valid every browser turns the users away who were just moved.',
  run: async ({ app, read, now }) => {
    const region = app.standby;
    const groupArns = app.services.flatMap(({ standby }) => standby.targetGroupArn ?? []);
    return checkEach([...new Set(groupArns)], async (groupArn) => {
      const listeners = await readTargetGroupListeners(read, region, groupArn, Listener);
      if (listeners === undefined) return checkHasLoadBalancer(read, region, groupArn);
      const certificateArns = listeners.flatMap((listener) =>
        listener.Certificates.flatMap(({ CertificateArn }) => CertificateArn ?? []),
      );
      const acmArns = [...new Set(certificateArns)].filter((certificateArn) => certificateArn.includes(':acm:'));
      const outcomes = await checkEach(acmArns, async (CertificateArn) => {
        const certificate = await read({
          action: 'acm:DescribeCertificate',
          region,
          input: { CertificateArn },
          schema: CertificateResponse,
        });
        const describeCommand = `aws acm describe-certificate --region ${region} --certificate-arn ${CertificateArn}`;
        const remaining_ms = (certificate.NotAfter?.getTime() ?? Number.POSITIVE_INFINITY) - Date.parse(now);
        const expiryDay = certificate.NotAfter?.toISOString().slice(0, 10);
        if (certificate.Status !== 'ISSUED' || remaining_ms < 0)
          return fail(
            `${certificate.Status} ${CertificateArn} ${expiryDay ?? 'never-valid'}`,
            `the certificate ${CertificateArn} is ${certificate.Status}${expiryDay === undefined ? '' : `, valid until ${expiryDay}`}`,
            describeCommand,
          );
        return remaining_ms < EXPIRY_WARNING_MS
          ? warn(
              `ends ${CertificateArn} ${expiryDay}`,
              `the certificate ${CertificateArn} ends on ${expiryDay}`,
              describeCommand,
            )
          : PASS;
      });
      return outcomes.length === 0 ? PASS : outcomes;
    });
  },
};
