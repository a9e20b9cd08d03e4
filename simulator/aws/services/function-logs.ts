import type { FilterLogEventsRequest, FilterLogEventsResponse } from '@aws-sdk/client-cloudwatch-logs';
import { AwsError } from '../service.ts';
import { refuseUnsimulated } from './regional/input.ts';

interface FunctionLine {
  readonly at_ms: number;
  readonly level: string;
  readonly requestId: string | undefined;
  readonly message: string;
}

/** Returns a function's log, oldest line first, or undefined if there is no such function. */
export type ReadFunctionLog = (region: string, name: string) => readonly FunctionLine[] | undefined;

const MEMBERS = ['logGroupName', 'filterPattern', 'startTime', 'nextToken', 'startFromHead'];

/** A page may be empty although more follow (API reference, FilterLogEvents). How much AWS searches for one is a guess. */
const SEARCHED_LINES_PER_PAGE = 500;

/** Answers FilterLogEvents for a pattern that is one phrase in quotation marks. Events have Lambda's JSON format. */
export function searchFunctionLog(
  log: readonly FunctionLine[],
  input: FilterLogEventsRequest,
): FilterLogEventsResponse {
  refuseUnsimulated(input, MEMBERS, 'FilterLogEvents');
  const [, phrase] = /^"([^"]*)"$/.exec(input.filterPattern ?? '""') ?? [];
  if (phrase === undefined) throw new AwsError('NotImplemented', 'The simulator knows only a phrase as filterPattern.');

  // The token holds the direction, and the part of the log that is left. Later lines do not shift it.
  const token = input.nextToken ?? `${input.startFromHead === false ? 'b' : 'f'}/0/${log.length}`;
  const [, direction, from, to] = /^([fb])\/(\d+)\/(\d+)$/.exec(token) ?? [];
  if (direction === undefined) throw new AwsError('InvalidParameterException', 'The specified nextToken is invalid.');
  const [start, end, isForward] = [Number(from), Number(to), direction === 'f'];
  const size = Math.min(end - start, SEARCHED_LINES_PER_PAGE);
  const searched = isForward ? log.slice(start, start + size) : log.slice(end - size, end).toReversed();

  const events = searched
    .filter(({ at_ms, message }) => at_ms >= (input.startTime ?? 0) && message.includes(phrase))
    .map(({ at_ms, level, requestId, message }) => ({
      timestamp: Math.floor(at_ms),
      message: JSON.stringify({ timestamp: new Date(at_ms).toISOString(), level, requestId, message }),
    }));
  if (size === end - start) return { events };
  return { events, nextToken: isForward ? `f/${start + size}/${end}` : `b/${start}/${end - size}` };
}
