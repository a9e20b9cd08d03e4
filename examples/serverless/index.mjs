// The function of the example `notes`. Lambda's runtime includes the SDK.
//   POST /?id=7   writes note 7        GET /?id=7   reads it
// Without an id, they are Muster's test write and its health check. The path does not matter.
import { DynamoDB } from '@aws-sdk/client-dynamodb';

const { AWS_REGION: region, TABLE: TableName } = process.env;
const dynamodb = new DynamoDB({ region });

/** The API is public. A caller chooses only one of 10,000 ids and no content, so the table stays small. */
const NOTE_ID = /^(0|[1-9]\d{0,3})$/;

const respond = (statusCode, text) => ({
  statusCode,
  headers: { 'content-type': 'text/plain', 'cache-control': 'no-store', 'x-region': region },
  body: `Served from ${region}. ${text}\n`,
});

/** An error of DynamoDB fails the invocation, and API Gateway then answers 500. */
export async function handler({ requestContext, queryStringParameters }) {
  const id = queryStringParameters?.id;
  if (id !== undefined && !NOTE_ID.test(id)) return respond(400, 'The id must be a number from 0 to 9999.');
  const Key = { id: { S: id ?? 'muster-check' } };
  if (requestContext.http.method === 'POST') {
    // The time makes each write a change, which DynamoDB replicates.
    const Item = { ...Key, region: { S: region }, writtenAt: { S: new Date().toISOString() } };
    await dynamodb.putItem({ TableName, Item });
    return respond(200, 'The note is written.');
  }
  const { Item } = await dynamodb.getItem({ TableName, Key });
  if (id === undefined) return respond(200, 'The table can be read.');
  if (Item === undefined) return respond(404, `This region has no note ${id}.`);
  return respond(200, `Note ${id} was written in ${Item.region.S} at ${Item.writtenAt.S}.`);
}
