import { shellQuote } from '../base/shell.ts';

/** Returns the commands that print the proxies of a database. RDS forgets them when it deletes the database. */
export const listFindProxyCommands = (region: string, database: string): readonly string[] => [
  '# Write down each RDS Proxy that this prints. The deletion leaves it without a target',
  `for PROXY in $(aws rds describe-db-proxies --region ${region} --query 'DBProxies[].DBProxyName' --output text); do\n  aws rds describe-db-proxy-targets --region ${region} --db-proxy-name "$PROXY" --query 'Targets[].RdsResourceId' --output text |\n    tr '\\t' '\\n' | if grep -qixF ${shellQuote(database)}; then echo "$PROXY"; fi\ndone`,
];

export const listRegisterProxyCommands = (
  region: string,
  kind: 'cluster' | 'instance',
  database: string,
): readonly string[] => [
  '# Once the database is there, put the proxies that you wrote down between the quotes. Move no user until each shows AVAILABLE',
  "PROXIES=''",
  'for PROXY in $PROXIES; do',
  `  aws rds register-db-proxy-targets --region ${region} --db-proxy-name "$PROXY" --db-${kind}-identifiers ${shellQuote(database)}`,
  `  aws rds describe-db-proxy-targets --region ${region} --db-proxy-name "$PROXY" --query 'Targets[].TargetHealth.[State,Reason]' --output text`,
  'done',
];
