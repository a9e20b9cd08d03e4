import type { FaultOf } from '../../simulator/aws/latency.ts';

/** Makes SNS refuse every page, as if the topic's key did not admit Muster. Returns a function that ends the fault. */
export function refusePages({ rules }: { readonly rules: FaultOf[] }): () => void {
  const message = 'The publisher is not authorized to perform: kms:GenerateDataKey';
  const rule: FaultOf = ({ service, action }) =>
    service === 'sns' && action === 'Publish'
      ? { kind: 'error', latency_ms: 20, status: 400, code: 'KMSAccessDeniedException', message }
      : undefined;
  rules.push(rule);
  return () => void rules.splice(rules.indexOf(rule), 1);
}
