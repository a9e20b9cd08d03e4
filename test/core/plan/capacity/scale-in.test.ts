import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import type { Operation } from '../../../../core/operation/operation.ts';
import { toScaleInFacts } from '../../../../core/plan/capacity/scale-in.ts';
import { listScaleInToDos } from '../../../../core/slack/messages/step-to-dos.ts';
import { buildTopology, getShop, HOME, observedService } from '../../fixture.ts';

function listDoneTexts(min: number | undefined): readonly string[] {
  const services = getShop()
    .services.slice(0, 1)
    .map((web) => ({ ...web, idle: { min: 2, desired: 3, max: 6 } }));
  const app: ApplicationConfig = { ...getShop(), serves: 'both', services };
  const observed = buildTopology('healthy', {
    homeServices: [known(observedService({ desired: 6, min }))],
    standbyServices: [known(observedService({ desired: 3, min }))],
  });
  const putBack = { ended: { outcome: 'succeeded' }, facts: toScaleInFacts(app, observed) } as Operation;
  return listScaleInToDos(putBack).map(({ text }) => text);
}

test('after a region returns to rotation, prints the scale-in command for a service without auto scaling', () => {
  expect(listDoneTexts(undefined)).toEqual([
    expect.stringMatching(
      new RegExp(`^[^\`]*\`aws ecs update-service --region ${HOME} [^\`]*--desired-count 3 [^\`]*\`\\.$`),
    ),
  ]);
  expect(listDoneTexts(6)).toEqual([]);
});
