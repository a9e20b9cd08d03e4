import { findKindTraits } from '../../../core/base/kinds.ts';
import { type Refusal, refuse } from '../../../core/base/refusals.ts';
import { err, ok, type Result } from '../../../core/base/result.ts';
import { isStepId, type StepId } from '../../../core/base/step-rules.ts';
import { findGroupName } from '../../../core/config/groups.ts';
import type { VoteChoice } from '../../../core/events/events.ts';
import { getCurrentRound, type Operation } from '../../../core/operation/operation.ts';
import { parseCommand } from '../../../core/slack/commands.ts';
import { isStepChoice, needsConfirmationModal } from '../../../core/slack/inbound.ts';
import { findLockHolder } from '../../flows/operation-lock.ts';
import { loadOperation } from '../../ledger/ledger.ts';
import type { RequestContext } from '../context.ts';
import type { CommandPayload } from '../slack-payloads.ts';
import type { ButtonPress } from './confirmation.ts';
import type { IncomingVote } from './incoming.ts';

/**
 * Parses a typed command into a vote on the running operation. If the choice needs a confirmation dialog, returns the
 * equivalent button press instead.
 */
export async function parseVoteCommand(
  context: RequestContext,
  payload: CommandPayload,
): Promise<Result<IncomingVote | ButtonPress, Refusal>> {
  const parsed = parseCommand(payload.text, Object.keys(context.config.applications), context.config.groups);
  if (!parsed.ok) return parsed;
  const { command, spec } = parsed.value;
  const { vote: choice } = spec;
  if (choice === undefined || !('reason' in command)) return err(refuse('button-unknown'));

  const namedOperation = 'operation' in command ? command.operation : undefined;
  const namedApplication = 'running' in command ? command.running : undefined;
  const { user, channel, responseUrl } = payload;
  const target = namedOperation ?? namedApplication ?? '';
  if (findGroupName(context.config, target) !== undefined) {
    return needsConfirmationModal(choice)
      ? ok({ actionId: choice, ids: { operation: target }, user, channel, responseUrl })
      : ok(toIncomingVote(payload, { operation: target, round: 0, choice, reason: command.reason }));
  }

  const idResult =
    namedOperation === undefined
      ? await resolveRunningOperationId(context, choice, namedApplication)
      : ok(namedOperation);
  if (!idResult.ok) return idResult;
  const id = idResult.value;
  // People cannot vote on a self-test, so Muster tells them that it does not exist.
  const operation = findKindTraits(id)?.isInternal ? undefined : await loadOperation(context.ledger, id);
  if (operation === undefined) return err(refuse('unknown-operation', { word: id.slice(0, 60) }));

  const round = getCurrentRound(operation)?.round ?? 0;
  if (!needsConfirmationModal(choice))
    return ok(toIncomingVote(payload, { operation: id, round, choice, reason: command.reason }));

  const stepResult = isStepChoice(choice) ? chooseStep(operation, command.reason) : ok(undefined);
  if (!stepResult.ok) return stepResult;
  return ok({
    actionId: choice,
    ids: { operation: id, round, ...(stepResult.value === undefined ? {} : { step: stepResult.value }) },
    user,
    channel,
    responseUrl,
  });
}

const toIncomingVote = (
  { user, triggerId }: CommandPayload,
  vote: Pick<IncomingVote, 'operation' | 'round' | 'choice'> & { readonly reason: string },
): IncomingVote => ({
  ...vote,
  slackUser: user,
  nonce: undefined,
  step: undefined,
  typedConfirmation: undefined,
  // Typed commands need no reason, because the person may have no time for one.
  reason: vote.reason === '' ? 'no reason given' : vote.reason,
  click: triggerId,
});

/**
 * Returns the named step, or else the only paused one. Returns undefined if no step is paused, which `evaluateVote`
 * reports.
 */
function chooseStep({ steps }: Operation, text: string): Result<StepId | undefined, Refusal> {
  const [firstWord = ''] = text.split(' ');
  if (isStepId(firstWord)) return ok(firstWord);
  const pausedSteps = [...steps.values()].filter(({ status }) => status === 'paused').map(({ step }) => step);
  return pausedSteps.length > 1
    ? err(refuse('step-missing', { steps: pausedSteps.join(' and ') }))
    : ok(pausedSteps[0]);
}

/** Returns the id of the operation that holds the application's lock, or else of the only running operation. */
async function resolveRunningOperationId(
  context: RequestContext,
  choice: VoteChoice,
  namedApplication: string | undefined,
): Promise<Result<string, Refusal>> {
  const names = namedApplication === undefined ? Object.keys(context.config.applications) : [namedApplication];
  const lockHolders = await Promise.all(names.map((name) => findLockHolder(context, name)));
  const [operation, ...otherOperations] = lockHolders.filter((holder) => holder !== undefined);
  if (operation === undefined) return err(refuse('nothing-running', { application: names.join(' or ') }));
  if (otherOperations.length === 0) return ok(operation.id);
  return err(
    refuse('operation-missing', {
      command: choice,
      running: [operation, ...otherOperations].map(({ application }) => application).join(' and '),
    }),
  );
}
