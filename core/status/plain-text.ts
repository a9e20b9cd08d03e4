import { withManualAdvice } from '../base/manual-advice.ts';
import { stripMrkdwn } from '../report/strip-mrkdwn.ts';
import { formatLeftToDo, sortFollowUps } from '../slack/messages/left-to-do.ts';
import type { ApplicationStatus } from './data.ts';
import { formatSituation, formatUsersLine } from './headline.ts';
import { isAwayFromHome, type StatusFacts } from './move-facts.ts';

/**
 * Adds the JSON field `says`: the top of the status as plain text. It includes the urgent to-dos, because the first two
 * lines leave out what those say, such as a fence that is not confirmed. Pure.
 */
export function withPlainText(facts: StatusFacts): ApplicationStatus {
  const { application, followUps, operation } = facts;
  const unlinked: StatusFacts = { ...facts, operation: operation && { ...operation, url: null } };

  const { doNow, deadline, avoid } = formatLeftToDo(sortFollowUps(followUps), isAwayFromHome(facts));
  const toDos = withManualAdvice([doNow, deadline, avoid].join(' '), application, facts);

  return { ...facts, says: stripMrkdwn(`${formatUsersLine(unlinked)} ${formatSituation(unlinked)} ${toDos}`) };
}
