import type { ModalView } from '../core/engine/format/block-kit.ts';
import type { CliResponse } from '../core/slack/inbound.ts';
import { REFUSAL_MODAL } from '../core/slack/messages/view.ts';
import { isNegativeAnswer } from '../core/slack/query-result.ts';
import { encodeCommandForm, encodeSubmissionForm } from '../lambdas/slack/encode-requests.ts';
import { type MusterConnection, RemoteCommandError, sendForm } from './connection.ts';
import { followOperation, isWatchData } from './follow.ts';
import { toTerminalText } from './markup.ts';
import { formatModal, type ModalValues, promptForModal } from './modal.ts';
import type { RemoteCommandOptions, Terminal } from './terminal.ts';

/** The answer is no; whatever went wrong has another status, so that no pipeline takes one for the other. */
const ANSWER_IS_NO_EXIT_STATUS = 3;

/** Exit status: 0 done, 1 refused, not answered, or the operation that was watched did not succeed, 3 the answer is no. */
export async function runRemoteCommand(
  connection: MusterConnection,
  terminal: Terminal,
  options: RemoteCommandOptions,
): Promise<number> {
  try {
    const response = await sendForm(
      connection,
      encodeCommandForm({ text: options.commandText, triggerId: connection.createId() }),
    );
    if (isWatchData(response.data)) return await followOperation(connection, terminal, options, response.data);
    const { view } = response;
    if (view?.submit !== undefined) return await submitModalAndFollow(connection, terminal, options, view);
    printResponse(terminal, response, options);
    return isNegativeAnswer(response.data) ? ANSWER_IS_NO_EXIT_STATUS : 0;
  } catch (error) {
    if (!(error instanceof RemoteCommandError)) throw error;
    terminal.printError(error.message);
    return 1;
  }
}

/** Throws RemoteCommandError for a refusal. */
function printResponse(
  terminal: Terminal,
  { view, said, data }: CliResponse,
  { shouldPrintJson, renderDocument }: RemoteCommandOptions,
): void {
  if (view?.callback_id === REFUSAL_MODAL)
    throw new RemoteCommandError(formatModal(view, false).replaceAll('\n', ' '), 'refused');
  // A reading that found nothing to read says so in its data.
  if (data !== undefined && 'refused' in data)
    throw new RemoteCommandError(toTerminalText(said.join(' '), false), 'refused');
  if (renderDocument !== undefined) terminal.print(renderDocument(data));
  else if (shouldPrintJson) terminal.print(JSON.stringify(data ?? { says: toTerminalText(said.join('\n'), false) }));
  else for (const text of said) terminal.print(toTerminalText(text, terminal.isColored));
}

/** Without a terminal the input may have ended before the last question. */
const NOT_CONFIRMED_MESSAGE =
  'not confirmed, so nothing was sent. Run it again and answer each question. Without a terminal, write one answer a line to the standard input';

/** A dialog is read, filled in and sent, again where something in it was wrong, as often as the person likes. */
async function submitModalAndFollow(
  connection: MusterConnection,
  terminal: Terminal,
  options: RemoteCommandOptions,
  initialView: ModalView,
): Promise<number> {
  let view = initialView;
  let validValues: ModalValues = {};
  terminal.show(formatModal(view, terminal.isColored));
  for (;;) {
    const values = await promptForModal(view, terminal, validValues);
    if (values === undefined) throw new RemoteCommandError(NOT_CONFIRMED_MESSAGE, 'refused');
    const { callback_id: callbackId, private_metadata: metadata } = view;
    const response = await sendForm(
      connection,
      encodeSubmissionForm({ viewId: connection.createId(), callbackId, metadata, values }),
    );
    const { answer } = response;
    if (answer === null) {
      const { operation = '' } = JSON.parse(metadata) as { readonly operation?: string };
      const responseText = toTerminalText(response.said.join('\n'), false);
      // While it watches, each line of JSON is a change of the operation.
      if (options.shouldPrintJson && options.shouldWatch) terminal.show(responseText);
      else printResponse(terminal, { ...response, data: response.data ?? { operation, says: responseText } }, options);
      return options.shouldWatch
        ? await runRemoteCommand(connection, terminal, { ...options, commandText: `watch ${operation}` })
        : 0;
    }
    if (answer.response_action === 'update') {
      view = answer.view;
      validValues = {};
      if (view.submit === undefined) printResponse(terminal, { ...response, view }, options);
      terminal.show(formatModal(view, terminal.isColored));
    } else {
      const { errors } = answer;
      for (const text of Object.values(errors)) terminal.printError(toTerminalText(text, false));
      validValues = Object.fromEntries(Object.entries(values).filter(([blockId]) => !(blockId in errors)));
    }
  }
}
