import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../../core/base/config/schema.ts';
import { known } from '../../../../core/base/observed.ts';
import type { Operation } from '../../../../core/engine/operation.ts';
import { toScaleInFacts } from '../../../../core/plan/capacity/scale-in.ts';
import { listScaleInToDos } from '../../../../core/slack/messages/step-to-dos.ts';
import { HOME, service, shop, topology } from '../../fixture.ts';

function listDoneTexts(min: number | undefined): readonly string[] {
  const services = shop()
    .services.slice(0, 1)
    .map((web) => ({ ...web, idle: { min: 2, desired: 3, max: 6 } }));
  const app: ApplicationConfig = { ...shop(), serves: 'both', services };
  const observed = topology('healthy', {
    homeServices: [known(service({ desired: 6, min }))],
    standbyServices: [known(service({ desired: 3, min }))],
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
