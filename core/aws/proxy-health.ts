/** Other reasons pass by themselves, or may be those of every secondary cluster (RDS API reference, TargetHealth). */
export const FAILED_PROXY_REASONS: readonly string[] = ['AUTH_FAILURE', 'CONNECTION_FAILED', 'UNREACHABLE'];
