import { type AskFlag, isFlagAnswer } from '../../core/aws/flag-answer.ts';
import { fetchAndClose } from '../base/connections.ts';

const TIMEOUT_MS = 3_000;

const askOnce: AskFlag = async (url) => {
  try {
    const response = await fetchAndClose(url, { redirect: 'manual', signal: AbortSignal.timeout(TIMEOUT_MS) });
    return { status: response.status, body: await response.text() };
  } catch {
    return undefined;
  }
};

/**
 * Requests the URL that reports whether the S3 flag exists, as Route 53's health check does. Retries once after an
 * unexpected response, because Route 53 also tolerates a single bad response.
 */
export const askFlag: AskFlag = async (url) => {
  const answer = await askOnce(url);
  return isFlagAnswer(answer) ? answer : ((await askOnce(url)) ?? answer);
};
