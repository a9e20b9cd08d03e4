import { getDeployedFunctionName } from '../base/names.ts';
import { formatDeployCommand, formatLogCommand } from '../base/printed-commands.ts';
import { truncateText } from '../base/shorten.ts';

/** The reason for a refusal is capped at a length that CloudFormation displays in full. */
const MAX_REASON_LENGTH = 900;
/** A longer command would leave no room for the cause. */
const MAX_COMMAND_LENGTH = 550;
/** The advice before the command says when the override is safe. */
const ADVICE_LENGTH = 200;

/**
 * Fits a refusal of the deploy check into CloudFormation's reason. Cuts the middle, because the refusal ends with its
 * advice and its command. A command that does not fit is left to the log, which holds the whole refusal.
 */
export function shortenRefusal(refusal: string, { region }: Readonly<{ region: string }>): string {
  const commandIndex = refusal.lastIndexOf(formatDeployCommand());
  if (refusal.length <= MAX_REASON_LENGTH || commandIndex < 0) return truncateText(refusal, MAX_REASON_LENGTH);
  const explanation = refusal.slice(0, commandIndex);
  const logGroup = `/aws/lambda/${getDeployedFunctionName('deploy-guard')}`;
  const command =
    refusal.length - commandIndex <= MAX_COMMAND_LENGTH
      ? refusal.slice(commandIndex)
      : `use the command in this log: ${formatLogCommand(region, logGroup)}`;
  const adviceIndex = explanation.indexOf(' ', explanation.length - ADVICE_LENGTH);
  const ending = `${explanation.slice(adviceIndex)}${command}`;
  return `${truncateText(explanation.slice(0, adviceIndex), MAX_REASON_LENGTH - ending.length)}${ending}`;
}
