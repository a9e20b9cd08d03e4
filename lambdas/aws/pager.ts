import { PublishCommand, SNSClient } from '@aws-sdk/client-sns';
import type { Config } from '../../core/base/config/schema.ts';
import { withInstalledManual } from '../../core/base/manual-path.ts';
import { PAGING_TOPIC_NAME } from '../../core/base/names.ts';
import { withSlashCommand } from '../../core/base/slash-command.ts';
import { createClientConfig, type RetryPolicy, STANDARD_RETRY } from '../base/clients.ts';
import { requireEnvVariable } from '../base/environment.ts';
import { toCallFailure } from '../base/errors.ts';

export interface PagerMessage {
  /** Pages with the same name are one incident. The page with `isResolved` ends it. */
  readonly incidentName: string;
  readonly subject: string;
  readonly text: string;
  readonly isResolved?: true;
}

/** "UTF-8 text with no line breaks or control characters, and less than 100 characters long" (SNS API reference, Publish). */
const MAX_SUBJECT_LENGTH = 99;

/** Returns whether an alarm's subject reaches people uncut. */
export const doesSubjectFit = (subject: string): boolean => `ALARM: ${subject}`.length <= MAX_SUBJECT_LENGTH;

/**
 * Returns the text of one SMS: "140 ASCII characters, or 70 UCS-2 characters". SNS would split a longer text (SNS API
 * reference, Publish).
 */
const truncateForSms = (text: string): string => text.slice(0, /^[\x20-\x7e]*$/.test(text) ? 140 : 70);

/** Returns `paging.topicArn`, or else Muster's own topic. muster.yaml may lack the account, so a state machine's ARN gives it. */
export function getPagingTopicArn({ paging }: Pick<Config, 'paging'>): string {
  if (paging !== undefined) return paging.topicArn;
  const [, partition, , region, account] = requireEnvVariable('MUSTER_MACHINES').split(':');
  return `arn:${partition}:sns:${region}:${account}:${PAGING_TOPIC_NAME}`;
}

/**
 * Publishes a page to the SNS topic, for people who are not watching Slack. Throws if SNS rejects it. Email and SMS
 * subscribers get plain text. HTTP subscribers get the format of a CloudWatch alarm, because PagerDuty is reported to
 * discard everything else. In that format, both the subject and the JSON body carry the alarm state
 * (docs/guides/slack-and-paging.md).
 */
export async function publishPagerMessage(
  config: Pick<Config, 'paging' | 'slack'>,
  message: PagerMessage,
  retryPolicy: RetryPolicy = STANDARD_RETRY,
): Promise<void> {
  const topicArn = getPagingTopicArn(config);
  const [, , , region = '', account = ''] = topicArn.split(':');
  const page = withSlashCommand(message, config.slack.command);
  const text = withInstalledManual(page.text);
  const state = page.isResolved === true ? 'OK' : 'ALARM';
  const subject = [...`${state}: ${page.subject}`.replace(/\p{C}/gu, ' ')].slice(0, MAX_SUBJECT_LENGTH).join('');
  const alarmJson = JSON.stringify({
    AlarmName: page.incidentName,
    AlarmDescription: page.subject,
    AWSAccountId: account,
    NewStateValue: state,
    NewStateReason: text,
    StateChangeTime: new Date().toISOString().replace('Z', '+0000'),
    Region: region,
    OldStateValue: page.isResolved === true ? 'ALARM' : 'OK',
  });
  const texts = { default: text, http: alarmJson, https: alarmJson, sms: truncateForSms(subject) };
  await new SNSClient(createClientConfig(region, retryPolicy))
    .send(
      new PublishCommand({
        TopicArn: topicArn,
        Subject: subject,
        MessageStructure: 'json',
        Message: JSON.stringify(texts),
      }),
    )
    .catch((error: Error) => {
      throw Object.assign(error, { isPageFailure: true });
    });
}

/** Returns why SNS did not accept a page. Undefined for any other error, such as the ledger's after a page was sent. */
export const findPageFailure = (error: unknown): string | undefined =>
  (error as { isPageFailure?: true } | undefined)?.isPageFailure && toCallFailure(error).text;
