import * as v from 'valibot';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { isWildcardName, normalizeHostName } from '../base/host-names.ts';
import { type CheckContext, type CheckOutcome, markNotChecked } from '../checks/check.ts';
import { type Listener, listAppNames } from '../checks/load-balancers.ts';
import { listSchema } from '../checks/response-schemas.ts';

const CertificateSchema = v.object({
  Status: v.string(),
  KeyAlgorithm: v.optional(v.string(), ''),
  NotAfter: v.optional(v.date()),
  DomainName: v.optional(v.string(), ''),
  SubjectAlternativeNames: v.optional(v.array(v.string()), []),
});
export type Certificate = v.InferOutput<typeof CertificateSchema> & { readonly arn: string };

/**
 * Returns a listener's default certificate, followed by its certificate list, which may contain the default again. A
 * certificate stored in IAM is returned as undefined.
 */
export async function readCertificates(
  { read }: CheckContext,
  { ListenerArn, Certificates, region }: Listener,
): Promise<readonly (Certificate | undefined)[]> {
  if (Certificates.length === 0) return [];
  const request = {
    action: 'elasticloadbalancing:DescribeListenerCertificates',
    region,
    input: { ListenerArn },
    schema: listSchema('Certificates', v.object({ CertificateArn: v.string(), IsDefault: v.optional(v.boolean()) })),
  } as const;
  const listed = (await read(request)).filter((one) => !one.IsDefault);
  const schema = v.object({ Certificate: CertificateSchema });
  const pending = [...Certificates, ...listed].map(async ({ CertificateArn: arn }) => {
    if (!arn.includes(':acm:')) return undefined;
    const { Certificate } = await read({
      action: 'acm:DescribeCertificate',
      region,
      input: { CertificateArn: arn },
      schema,
    });
    return { ...Certificate, arn };
  });
  return Promise.all(pending);
}

/**
 * Returns whether a certificate covers a name. Unlike a DNS wildcard, its wildcard matches exactly one label (RFC 6125,
 * 6.4.3).
 */
export const coversName = ({ DomainName, SubjectAlternativeNames }: Certificate, name: string): boolean =>
  [DomainName, ...SubjectAlternativeNames]
    .map(normalizeHostName)
    .some((own) => own === name || own === name.replace(/^[^.]+/, '*'));

/**
 * Warn this long before a certificate expires. ACM renews 45 days before expiry, so by this time automatic renewal has
 * not worked (ACM User Guide, "Managed renewal").
 */
export const EXPIRY_WARNING_MS = 30 * 24 * 3600_000;

const getUsableUntil_ms = ({ Status, NotAfter }: Certificate): number =>
  (Status === 'ISSUED' && NotAfter?.getTime()) || 0;

const isEcdsa = ({ KeyAlgorithm }: Certificate): boolean => KeyAlgorithm.startsWith('EC');

/**
 * Returns the certificate that the load balancer would serve for each name. It prefers any match in the certificate list
 * to the default, and ranks matches by ECDSA first, then by expiry (Application Load Balancer guide, "SSL
 * certificates").
 */
export function listServedCertificates(
  app: ApplicationConfig,
  all: readonly (Certificate | undefined)[],
): readonly Certificate[] {
  const bestFirst = all
    .slice(1)
    .flatMap((certificate) => certificate ?? [])
    .toSorted((a, b) => Number(isEcdsa(b)) - Number(isEcdsa(a)) || getUsableUntil_ms(b) - getUsableUntil_ms(a));
  return listAppNames(app).flatMap(
    (name) => bestFirst.find((certificate) => coversName(certificate, name)) ?? all[0] ?? [],
  );
}

export const IAM_CERTIFICATES_UNCHECKED: CheckOutcome = markNotChecked('certificates that are stored in IAM');

/** Returns how long a certificate remains valid. The result is not positive for an invalid one. */
export const getRemaining_ms = ({ Status, NotAfter }: Certificate, now: string): number =>
  Status === 'ISSUED' ? (NotAfter?.getTime() ?? Number.MAX_VALUE) - Date.parse(now) : 0;

/** Returns the names on a listener's valid certificates. Wildcards are left out, because they show no name that is in use. */
export async function readCertifiedNames(context: CheckContext, listener: Listener): Promise<readonly string[]> {
  const names = (await readCertificates(context, listener)).flatMap((one) =>
    one && getRemaining_ms(one, context.now) > 0 ? [one.DomainName, ...one.SubjectAlternativeNames] : [],
  );
  return [...new Set(names.map(normalizeHostName))].filter((name) => name !== '' && !isWildcardName(name)).toSorted();
}
