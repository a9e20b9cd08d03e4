import * as schemas from '@aws-sdk/client-wafv2';
import type { Service } from '../service.ts';

interface Waf {
  readonly service: Service;
  /** Undefined leaves the resource without a web ACL. */
  setWebAcl(resourceArn: string, webAcl: schemas.WebACL | undefined): void;
}

/**
 * Simulates WAF with seeded web ACLs, which filter no requests. The response is empty for a resource without a web ACL
 * (API reference, GetWebACLForResource).
 */
export function createWaf(): Waf {
  const webAcls = new Map<string | undefined, schemas.WebACL | undefined>();
  const GetWebACLForResource = ({ ResourceArn }: schemas.GetWebACLForResourceRequest): object => ({
    WebACL: webAcls.get(ResourceArn),
  });
  return {
    service: { id: 'wafv2', schemas, operations: { GetWebACLForResource } },
    setWebAcl: (resourceArn, webAcl) => void webAcls.set(resourceArn, webAcl),
  };
}
