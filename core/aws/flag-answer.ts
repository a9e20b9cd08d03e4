import { isGatewayHost } from '../base/endpoint-gateway.ts';
import { FLAG_BODIES } from './flag-path.ts';

interface FlagAnswer {
  readonly status: number;
  readonly body: string;
}

/** Sends a request to the failover flag's HTTP endpoint. Resolves to undefined if there is no response. */
export type AskFlag = (url: string) => Promise<FlagAnswer | undefined>;

interface CheckedAddress {
  readonly FullyQualifiedDomainName?: string | undefined;
  readonly ResourcePath?: string | undefined;
}

/**
 * Returns the URL that a health check probes, or undefined if it is not on API Gateway. Such URLs need an extra check,
 * because API Gateway answers 404 for a missing route as well as for a missing flag.
 */
export const findGatewayFlagUrl = ({
  FullyQualifiedDomainName: host = '',
  ResourcePath: path = '/',
}: CheckedAddress): string | undefined =>
  isGatewayHost(host) ? `https://${host}/${path.replace(/^\//, '')}` : undefined;

export const isFlagAnswer = (answer: FlagAnswer | undefined): boolean =>
  (answer?.status === 200 || answer?.status === 404) && answer.body === FLAG_BODIES[answer.status];

/** Describes a response that did not come from the flag's endpoint, without quoting its untrusted body. */
export const describeWrongAnswer = (answer: FlagAnswer | undefined): string =>
  `the flag’s endpoint ${answer === undefined ? 'does not answer' : `answers ${answer.status} without the flag’s own body`}`;

/** Returns the reason why no record may depend on this health check, or undefined. */
export async function findFlagRouteProblem(address: CheckedAddress, askFlag: AskFlag): Promise<string | undefined> {
  const url = findGatewayFlagUrl(address);
  if (url === undefined) return undefined;
  const answer = await askFlag(url);
  if (isFlagAnswer(answer)) return undefined;
  return `${describeWrongAnswer(answer)}, so a promote could not move users. See that ${url} has a route in API Gateway, and can be reached`;
}
