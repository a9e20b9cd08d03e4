import type { Act } from '../aws/acts.ts';
import type { Change } from '../aws/changes.ts';
import { findTool, formatStopAdvice } from '../base/controllers.ts';
import { asObjectOrEmpty } from '../base/json.ts';
import type { ReadinessNotice } from '../events/readiness.ts';
import type { Operation } from './operation.ts';

/** The time allowed for eventual consistency. After it, every read is expected to show an accepted change. */
export const CHANGE_SHOWS_WITHIN_S = 30;

/** Returns the other tools that may undo the move, as readiness knew them when the move was planned. */
export const listControllers = (
  operation: Pick<Operation, 'request'> | undefined,
): NonNullable<ReadinessNotice['controllers']> =>
  (operation?.request.readiness?.controllers ?? []).filter(({ part }) => part !== 'test-record');

/** Returns the one sentence that approvers read about other tools, or nothing if there are none. */
export function listToolWarnings(operation: Operation): readonly string[] {
  const tools = [...new Set(listControllers(operation).map(({ tool }) => tool))];
  return tools.length === 0 ? [] : [`This move may be undone by ${tools.join(' and ')}.`];
}

export interface RepeatedChange {
  readonly act: Act;
  readonly change?: Change;
  /** Another tool that manages the resource, if one was observed. */
  readonly managedBy?: string;
  /** True if Muster stopped a service without lowering its scaling minimum, so that auto scaling may restart it. */
  readonly mayKeepMinimum?: boolean;
}

/**
 * Describes a change that was reverted outside Muster and must be repeated. Returns undefined if the repeat does not
 * prove a revert: a `switches` entry or a worker may take minutes to show a change.
 */
export function describeUndoneChange(
  { act, change, managedBy, mayKeepMinimum }: RepeatedChange,
  operation: Operation,
): string | undefined {
  const controllers = listControllers(operation);
  const describe = (what: string, tool: string | undefined): string =>
    `${what}. ${formatStopAdvice(managedBy ?? tool)}`;

  switch (act.kind) {
    case 'set-capacity': {
      const { service, region, capacity } = act;
      const { desired } = asObjectOrEmpty(change?.before);
      if (desired === capacity.desired) return undefined;
      const what = `the count of ${service.name} in ${region} was set back from ${capacity.desired} to ${desired}`;
      const tool = managedBy ?? findTool(controllers, 'count', service.name, region);
      return mayKeepMinimum && tool === undefined
        ? `${what}. Auto scaling may have done that, because Muster could not set its minimum to 0`
        : describe(what, tool);
    }
    case 'point-names':
      return describe(
        `the record ${act.names.map(({ name }) => name).join(', ')} was set back`,
        findTool(controllers, 'record'),
      );
    case 'close-listener':
    case 'forward-listener':
      return describe(
        `the listener of ${act.listener.split('/')[2]} was set back`,
        findTool(controllers, 'listener', act.listener),
      );
    case 'set-switch':
      return operation.notes.some(({ note }) => note.kind === 'switch-seen' && note.name === act.name && !note.isSet)
        ? describe(`the switch ${act.name} was set back`, findTool(controllers, 'switch', act.name))
        : undefined;
    default:
      return undefined;
  }
}
