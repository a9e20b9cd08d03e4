import type { CommandName, CommandOf } from '../../../core/slack/commands.ts';
import type { QueryResult } from '../../../core/slack/query-result.ts';
import type { RequestContext } from '../context.ts';
import type { CommandHandler } from './handler.ts';
import { respondPrivately } from './respond.ts';

/** Contains no Slack client, because queries are also used where Slack may be down. */
export type QueryContext = Pick<RequestContext, 'config' | 'environment' | 'ledger'>;

/** A command that only reads. Answers within 3 s, even if a call hangs. Later results contain what was seen since. */
export type Query<Name extends CommandName> = (
  context: QueryContext,
  command: CommandOf<Name>,
) => AsyncIterable<QueryResult>;

/** Returns the handler that shows each result to the person who asked. A terminal waits for the last, and shows only that. */
export const createQueryHandler =
  <Name extends CommandName>(query: Query<Name>): CommandHandler<Name> =>
  async (context, command, request) => {
    let lastResult: QueryResult | undefined;
    for await (const result of query(context, command)) {
      lastResult = result;
      if (context.terminal === undefined) await respondPrivately(context, request, result.updateText ?? result.text);
    }
    if (lastResult !== undefined) context.terminal?.setResult(lastResult);
  };
