import { hash } from 'node:crypto';
import { toEvents } from '../../core/events/events.ts';
import type { Operation } from '../../core/operation/operation.ts';
import type { OperationReport } from '../../core/report/content.ts';
import { buildReportContext } from '../../core/report/context.ts';
import { buildReport } from '../../core/report/report.ts';
import type { World } from '../world/world.ts';

/** Returns the report that `muster report` would show, read from the simulated ledger without an AWS call. */
export function readOperationReport(world: World, operation: Operation): OperationReport {
  const { application, id } = operation;
  const { op, vote, drill } = world.streams;
  const [records = [], votes = [], drills = []] = [op(id), vote(id), drill(application)].map((stream) =>
    world.ledger().get(stream),
  );
  const operations = world
    .operationIds()
    .flatMap((other) => world.operation(other) ?? [])
    .filter((other) => other.application === application)
    .toSorted((a, b) => a.request.draftedAt.localeCompare(b.request.draftedAt));
  const history = { events: toEvents(records), votes: toEvents(votes), headMac: records.at(-1)?.mac ?? '' };
  return buildReport(
    operation,
    history,
    world.config,
    buildReportContext(operation, operations, toEvents(drills)),
    (text) => hash('sha256', text),
  );
}
