import type { RecordSetChange } from '../aws/record-moves.ts';
import type { Operation } from './operation.ts';

/** What an operation wrote over record sets in Route 53, oldest first: its steps, and then the reconciler. Pure. */
export const listRecordSetChanges = ({ steps, home }: Operation): readonly RecordSetChange[] =>
  [...[...steps.values()].flatMap(({ acts }) => acts), ...home.fenceActs].flatMap(({ change }) => change?.sets ?? []);
