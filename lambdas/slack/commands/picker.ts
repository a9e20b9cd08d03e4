import { mayRun } from '../../../core/base/mode.ts';
import { findIdentity } from '../../../core/base/people.ts';
import { findCommand, findKindIfApplicationOmitted } from '../../../core/slack/commands.ts';
import { renderPickerModal } from '../../../core/slack/messages/picker-modal.ts';
import { sleep, tryCallWithin } from '../../base/wait-budget.ts';
import { readWatchFindings } from '../../evidence/watch-findings.ts';
import type { RequestContext } from '../context.ts';
import type { SubmissionPayload } from '../slack-payloads.ts';
import type { CommandRequest } from './handler.ts';

/** The ledger is read only to list applications with an outage first, so the picker waits only briefly for it. */
const READ_TIMEOUT_MS = 1_500;
/** Gives Slack time to show the receiver's loading view. Otherwise that view could overwrite a fast refusal. */
const ACK_DELAY_MS = 500;

/** Shows an application picker if a listed user's command names no application. Returns whether the dialog was shown. */
export async function tryShowApplicationPicker(
  context: RequestContext,
  { payload, viewId }: CommandRequest,
): Promise<boolean> {
  const { config, ledger, slack, terminal } = context;
  const kind = findKindIfApplicationOmitted(payload.text);
  const names = Object.keys(config.applications);
  if (kind === undefined || names.length < 2 || viewId === undefined || terminal !== undefined) return false;
  if (findIdentity(config, payload.user) === undefined) return false;
  const areDown = await Promise.all(
    Object.entries(config.applications).map(async ([name, app]) => {
      if (!app.watch) return false;
      const result = await tryCallWithin(READ_TIMEOUT_MS, 'DynamoDB', readWatchFindings(ledger, name, app));
      return result.ok && result.value.findings.alert !== undefined;
    }),
  );
  const downNames = names.filter((_, index) => areDown[index]);
  const withheldNames = names.filter((name) => !mayRun(config.applications[name], kind));
  const groups = Object.entries(findCommand(kind)?.takesGroup ? (config.groups ?? {}) : {}).flatMap(([group, waves]) =>
    waves.flat().every((name) => withheldNames.includes(name)) ? [] : group,
  );
  const view = renderPickerModal(kind, payload.text, names, downNames, groups, withheldNames);
  return (await slack.updateView(viewId, view)).ok;
}

/** Returns the command that a submitted picker stands for, once its dialog can be replaced. */
export async function awaitPickedCommand({ originalCommand = '', values }: SubmissionPayload): Promise<string> {
  await sleep(ACK_DELAY_MS);
  const [, ...args] = originalCommand.trim().split(/\s+/);
  return ['/dr', findKindIfApplicationOmitted(originalCommand) ?? 'help', values['application'], ...args].join(' ');
}
