import { request } from 'node:https';

/**
 * Sends CloudFormation the answer that it waits for, to the URL in its request (CloudFormation user guide, "Custom
 * resource response objects"). At most 4,096 bytes. Rejects if there is no reply within 10 s.
 */
export function respondToCloudFormation(url: string, answer: object): Promise<void> {
  const body = JSON.stringify(answer);
  const target = new URL(url);
  return new Promise((resolve, reject) => {
    const httpRequest = request(
      {
        method: 'PUT',
        // Use a new connection, because a keep-alive connection may have died while the function was frozen.
        agent: false,
        host: target.hostname,
        path: `${target.pathname}${target.search}`,
        // The presigned URL is signed for an empty content type.
        headers: { 'content-type': '', 'content-length': String(Buffer.byteLength(body)) },
      },
      (response) => {
        response.resume();
        response.on('end', () => {
          clearTimeout(timer);
          const { statusCode = 0 } = response;
          if (statusCode === 200) resolve();
          else reject(new Error(`CloudFormation did not take the answer: HTTP ${statusCode}`));
        });
        response.on('error', reject);
      },
    );

    const timer = setTimeout(() => {
      httpRequest.destroy(new Error('CloudFormation did not take the answer within 10 s'));
    }, 10_000);
    httpRequest.on('error', (error) => {
      clearTimeout(timer);
      reject(error);
    });

    httpRequest.end(body);
  });
}
