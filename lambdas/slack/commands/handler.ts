import type { Identity } from '../../../core/base/people.ts';
import type { CommandName, CommandOf } from '../../../core/slack/commands.ts';
import type { InboundRequest } from '../../../core/slack/inbound.ts';
import type { LoadConfirmation } from '../approve/confirmation.ts';
import type { RequestContext } from '../context.ts';
import type { CommandPayload } from '../slack-payloads.ts';

/** A command that was understood, and whose role was checked (../command.ts). */
export interface CommandRequest {
  readonly payload: CommandPayload;
  /** The request as it arrived, for passing it on. */
  readonly inbound: InboundRequest;
  /** The dialog that the receiver opened, if the command has one and Slack would. */
  readonly viewId: string | undefined;
  /** Undefined if the command's role is `anyone`, or if it is a vote, which `approve` judges. */
  readonly person: Identity | undefined;
  /** For a command about an application whose group is requested. */
  readonly loadGroupConfirmation: LoadConfirmation;
}

/** Returns the person who asked, for a command with a role. ../command.ts has identified them. */
export function requirePerson({ person }: CommandRequest): Identity {
  if (person === undefined) throw new Error('a command that needs a person is open to anyone: give its row a role');
  return person;
}

export type CommandHandler<Name extends CommandName> = (
  context: RequestContext,
  command: CommandOf<Name>,
  request: CommandRequest,
) => Promise<void>;
