import * as schemas from '@aws-sdk/client-acm';
import { AwsError, type Service } from '../service.ts';

interface CertificateSpec {
  readonly arn: string;
  readonly domain: string;
  readonly status: schemas.CertificateStatus;
  readonly notAfter: Date;
  readonly keyAlgorithm?: schemas.KeyAlgorithm;
}

interface Acm {
  readonly service: Service;
  /** Seeding it again replaces it. */
  seedCertificate(certificate: CertificateSpec): void;
}

/** Simulates ACM, read-only, with seeded certificates. API reference, DescribeCertificate. */
export function createAcm(): Acm {
  const certificates = new Map<string, CertificateSpec>();
  const DescribeCertificate = ({ CertificateArn = '' }: schemas.DescribeCertificateCommandInput): object => {
    const found = certificates.get(CertificateArn);
    if (found === undefined) {
      throw new AwsError('ResourceNotFoundException', `Could not find certificate ${CertificateArn}.`);
    }
    const { domain: DomainName, status: Status, notAfter: NotAfter, keyAlgorithm: KeyAlgorithm = 'RSA_2048' } = found;
    return { Certificate: { CertificateArn, DomainName, Status, NotAfter, KeyAlgorithm } };
  };
  return {
    service: { id: 'acm', schemas, operations: { DescribeCertificate } },
    seedCertificate: (certificate) => {
      certificates.set(certificate.arn, certificate);
    },
  };
}
