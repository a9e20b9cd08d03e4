import type { Config } from './config/schema.ts';

/** Only a function behind API Gateway has this variable. It holds the URL of its API. */
export const GATEWAY_URL_VARIABLE = 'MUSTER_GATEWAY_URL';

export const usesApiGateway = ({ deployment }: { readonly deployment?: Config['deployment'] | undefined }): boolean =>
  deployment?.entrance === 'api-gateway';

export const isGatewayHost = (host: string): boolean =>
  /^[a-z0-9]+\.execute-api\.[a-z0-9-]+\.amazonaws\.com$/.test(host);

/** The receiver's answer to an unsigned request. Doctor recognises receivers of all versions by it, so it must not change. */
export const UNSIGNED_RESPONSE_BODY = 'Not signed.';
