import { expect, test } from 'vitest';
import { known } from '../../../../core/base/observed.ts';
import { evaluateLag } from '../../../../core/evidence/verdict/lost-home.ts';
import { buildTopology, getShop, observedDatabase } from '../../fixture.ts';

test.each([
  [false, /^the standby is 900 s behind, and maxLoss_s is \d+$/],
  [true, /^the standby is 900 s behind, and the accepted data loss is assumed to be \d+ s$/],
])('a long lag names the key of its limit unless the limit is assumed (%s)', (isLimitAssumed, text) => {
  const lagging = buildTopology('healthy', {
    database: known(observedDatabase({ lag: known({ lag_ms: 900_000, age_s: 10 }) })),
  });
  expect(evaluateLag(getShop(), lagging, isLimitAssumed)).toMatchObject([{ what: expect.stringMatching(text) }]);
});
