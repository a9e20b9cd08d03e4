const TABLE_ARN_PATTERN = /:dynamodb:[\w-]+:\d+:table\/([\w.-]+)/g;

/**
 * Returns what may name a DynamoDB table in a variable. A bare name counts only if the variable's own name says what it
 * is, so `STAGE=production` names no table. The result may hold a password: print only a table that it matches.
 */
export function listTableNames(variable: string, value: string): readonly string[] {
  const inArns = [...value.matchAll(TABLE_ARN_PATTERN)].map(([, name = '']) => name);
  if (!/table|dynamo|ddb/i.test(variable)) return inArns;
  return [...inArns, ...value.split(/[\s,;"]+/).flatMap((word) => word.split('/', 1))];
}
