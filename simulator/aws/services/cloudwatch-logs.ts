import * as schemas from '@aws-sdk/client-cloudwatch-logs';
import { AwsError, type Call, type Service } from '../service.ts';
import { type ReadFunctionLog, searchFunctionLog } from './function-logs.ts';
import { refuseUnsimulated, required } from './regional/input.ts';
import type { ServiceOptions } from './regional/options.ts';

export interface LogSink {
  /** Appends one log event per line at the current time. Creates the log group and stream if they are missing. */
  append(region: string, group: string, stream: string, lines: readonly string[]): void;
}

export interface CloudWatchLogs extends LogSink {
  readonly service: Service;
}

interface Line {
  readonly at_ms: number;
  /** It can be read from then on. */
  readonly ingested_ms: number;
  readonly message: string;
}

/** GetLogEvents: "as many log events as can fit in a response size of 1 MB (up to 10,000 log events)". */
const MOST_EVENTS = 10_000;
const MOST_BYTES = 1_048_576;
/** The bytes that an event counts in addition to its text (CloudWatch Logs User Guide, "CloudWatch Logs quotas"). */
const EVENT_BYTES = 26;

const MEMBERS = [
  'logGroupName',
  'logGroupIdentifier',
  'logStreamName',
  'startTime',
  'endTime',
  'nextToken',
  'limit',
  'startFromHead',
];

interface LogsOptions extends Omit<ServiceOptions, 'random' | 'accountId'> {
  readonly readFunctionLog?: ReadFunctionLog;
}

/** Simulates CloudWatch Logs. Clients read a build's log with GetLogEvents, and search a function's with FilterLogEvents. */
export function createCloudWatchLogs(options: LogsOptions): CloudWatchLogs {
  const groups = new Map<string, Map<string, Line[]>>();

  const linesOf = (input: schemas.GetLogEventsRequest, call: Call): Line[] => {
    const group = (input.logGroupName ?? required(input.logGroupIdentifier, 'logGroupName'))
      .replace(/^arn:aws:logs:[^:]*:[^:]*:log-group:/, '')
      .replace(/:\*$/, '');
    const streams = groups.get(`${call.region}/${group}`);
    if (streams === undefined) throw notFound('group');
    const lines = streams.get(required(input.logStreamName, 'logStreamName'));
    if (lines === undefined) throw notFound('stream');
    const now_ms = call.clock.now_ms();
    return lines.filter(
      ({ at_ms, ingested_ms }) =>
        ingested_ms <= now_ms && at_ms >= (input.startTime ?? at_ms) && at_ms < (input.endTime ?? at_ms + 1),
    );
  };

  const getLogEvents = (input: schemas.GetLogEventsRequest, call: Call): schemas.GetLogEventsResponse => {
    refuseUnsimulated(input, MEMBERS, 'GetLogEvents');
    const lines = linesOf(input, call);
    const { start, end } = range(lines, input);
    return {
      events: lines.slice(start, end).map(({ at_ms, ingested_ms, message }) => ({
        timestamp: at_ms,
        message,
        ingestionTime: ingested_ms,
      })),
      // At the end of the stream the token is the one that came: there is nothing new yet.
      nextForwardToken: `f/${end}`,
      nextBackwardToken: `b/${start}`,
    };
  };

  const filterLogEvents = (input: schemas.FilterLogEventsRequest, call: Call): schemas.FilterLogEventsResponse => {
    const [, name = ''] = /^\/aws\/lambda\/(.+)$/.exec(required(input.logGroupName, 'logGroupName')) ?? [];
    const lines = options.readFunctionLog?.(call.region, name);
    if (lines === undefined) throw notFound('group');
    return searchFunctionLog(lines, input);
  };

  return {
    service: {
      id: 'cloudwatch-logs',
      schemas,
      operations: { GetLogEvents: getLogEvents, FilterLogEvents: filterLogEvents },
    },
    append: (region, group, stream, lines) => {
      const at_ms = options.clock.now_ms();
      const ingested_ms = at_ms + options.environment.duration_ms('logs.ingestion', 200, 3_000);
      const streams = groups.get(`${region}/${group}`) ?? new Map<string, Line[]>();
      groups.set(`${region}/${group}`, streams);
      const before = streams.get(stream) ?? [];
      streams.set(stream, [...before, ...lines.map((message) => ({ at_ms, ingested_ms, message }))]);
    },
  };
}

/** Which of the lines fit in one answer. Without a token: the newest, or with `startFromHead` the oldest. */
function range(
  lines: readonly Line[],
  { nextToken, limit = MOST_EVENTS, startFromHead = false }: schemas.GetLogEventsRequest,
): { readonly start: number; readonly end: number } {
  const token = nextToken === undefined ? undefined : /^([fb])\/(\d+)$/.exec(nextToken);
  if (token === null) {
    throw new AwsError('InvalidParameterException', 'The specified nextToken is invalid.');
  }
  const size = Math.min(limit, MOST_EVENTS);
  const at = Math.min(Number(token?.[2] ?? 0), lines.length);
  const forwards = token === undefined ? startFromHead : token[1] === 'f';
  if (forwards) return { start: at, end: fitting(lines, at, size, 1) };
  const end = token === undefined ? lines.length : at;
  return { start: fitting(lines, end, size, -1), end };
}

/** The index up to which lines fit, from `from` on in one direction. */
function fitting(lines: readonly Line[], from: number, size: number, step: 1 | -1): number {
  let bytes = 0;
  let at = from;
  for (let count = 0; count < size; count += 1) {
    const line = lines[step === 1 ? at : at - 1];
    if (line === undefined) return at;
    bytes += Buffer.byteLength(line.message) + EVENT_BYTES;
    if (bytes > MOST_BYTES) return at;
    at += step;
  }
  return at;
}

function notFound(what: 'group' | 'stream'): AwsError {
  return new AwsError('ResourceNotFoundException', `The specified log ${what} does not exist.`);
}
