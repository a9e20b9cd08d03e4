import { expect, test } from 'vitest';
import { formatReplaceTableFix } from '../../../core/data/dynamodb-table/table.ts';
import { renderReplicationMessage } from '../../../core/watch/replication-message.ts';
import { buildTestConfig } from '../fixture.ts';

test('the notice promises no promote, which Muster refuses for a detached standby', () => {
  const app = buildTestConfig().applications['shop'] ?? expect.unreachable();
  const replica = { what: 'database', says: 'it is detached', fix: 'replace it' };
  const text = JSON.stringify(renderReplicationMessage('shop', app, [replica]));
  expect(text).toContain('If us-east-1 is lost now, us-west-2 lacks writes.');
  expect(text).not.toContain('promote');
});

test('a fix that deletes a table keeps the whole command that replaces it', () => {
  const app = buildTestConfig().applications['shop'] ?? expect.unreachable();
  const replicas = Array.from({ length: 6 }, (_, index) => {
    const name = `ShopProduction-ShoppingCartsTable5A1B2C3D-1QW2ER3TY4UI${index}`;
    const fix = formatReplaceTableFix(name, { from: app.home, to: app.standby });
    return { what: `table ${name}`, says: 'the table in us-west-2 is no replica of the one in us-east-1', fix };
  });
  const text = JSON.stringify(renderReplicationMessage('shop', app, replicas).blocks);
  for (const { fix } of replicas) expect(text).toContain(fix);
});
