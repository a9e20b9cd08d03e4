/**
 * What a closed load balancer does with a stranger's request. `403`: a listener rule or a web ACL demands a header.
 * `drop`: a security group leaves the TCP handshake unanswered.
 */
export const CLOSURES = ['403', 'drop'] as const;
export type Closure = (typeof CLOSURES)[number];

/**
 * The access restrictions of an application. They never block its users, its CDN or accelerator, or Route 53's health
 * checkers.
 */
export interface Admission {
  /** Returns undefined if the region's load balancer is open. */
  readonly getClosure: (region: string) => Closure | undefined;
  /** A web ACL gives the 403 before any listener rule applies, so it also hides a fence and a maintenance page. */
  readonly isClosedByWebAcl: boolean;
  /** The CDN or the accelerator has an allow-list, and answers Muster with 403. */
  readonly isFrontClosed: boolean;
  readonly writeNeedsSecret: boolean;
}

/** The header stored in the secret that `verify.headers` names. A request with this header is never rejected with 403. */
export const SECRET_HEADER = { name: 'x-simulated-pass', value: 'simulated-secret' } as const;

export const hasSecretHeader = ({ headers }: { readonly headers?: Readonly<Record<string, string>> }): boolean =>
  headers?.[SECRET_HEADER.name] === SECRET_HEADER.value;
