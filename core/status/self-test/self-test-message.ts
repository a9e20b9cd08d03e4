import { assertNever } from '../../base/refusals.ts';
import type { Operation } from '../../operation/operation.ts';
import { context, type Message, quoteText, section } from '../../wording/block-kit.ts';
import { toMessage } from '../../wording/message.ts';
import { formatDuration, formatSlackDateTime, getElapsed_s } from '../../wording/text.ts';
import type { SelfTestStatus } from '../data.ts';

export const SELF_TEST_DOCS_SECTION = 'docs/operate.md, section "Alarm: no self-test has passed"';

/**
 * The self-test cannot verify the slash command. If two apps register the same command, Slack silently routes it to the
 * app installed last.
 */
const SLASH_COMMAND_ADVICE = 'To test the slash command, type `/dr status`.';

/**
 * Renders a self-test's single message. It is kept minimal, so that an on-call engineer does not mistake it for a real
 * operation.
 */
export function renderSelfTestMessage(operation: Operation, now: string): Message {
  return toMessage([
    section(`*Self-test:* ${formatResult(operation)}`),
    context(`\`${operation.id}\` · updated ${formatSlackDateTime(now)} · ${SLASH_COMMAND_ADVICE}`),
  ]);
}

function formatResult({ ended, request: { draftedAt } }: Operation): string {
  if (ended === undefined) return 'running. It changes nothing.';
  const durationText = formatDuration(getElapsed_s(draftedAt, ended.at));
  if (ended.outcome === 'succeeded') return `passed in ${durationText}. Nothing was changed.`;
  return `*FAILED* after ${durationText}: ${quoteText(ended.why, 300)}. Muster may not work when it is needed: ${SELF_TEST_DOCS_SECTION}.`;
}

export function formatSelfTestLine(status: SelfTestStatus): string {
  const { commandAt } = status;
  return `${formatSelfTestState(status)}${commandAt === null ? '' : ` Slack delivered the last command ${formatSlackDateTime(commandAt)}.`}`;
}

function formatSelfTestState({ state, at, passedAt, why }: SelfTestStatus): string {
  switch (state) {
    case 'unknown':
      return `*Self-test:* unknown: ${quoteText(why ?? '')}.`;
    case 'never':
      return '*Self-test:* none has run yet; one runs every day.';
    case 'running':
      return '*Self-test:* the first one is running.';
    case 'passed':
      return `*Self-test:* passed ${formatSlackDateTime(at ?? '')}.`;
    case 'overdue':
      return `*NO SELF-TEST since* ${formatSlackDateTime(at ?? '')}: it should run every day. See ${SELF_TEST_DOCS_SECTION}.`;
    case 'failed': {
      const lastPassText =
        passedAt === null
          ? 'none of the last few passed'
          : `the last that passed ended ${formatSlackDateTime(passedAt)}`;
      return `*SELF-TEST FAILED* ${formatSlackDateTime(at ?? '')}: ${quoteText(why ?? '', 300)}; ${lastPassText}. See ${SELF_TEST_DOCS_SECTION}.`;
    }
    default:
      return assertNever(state);
  }
}
