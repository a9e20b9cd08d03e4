import { expect, test } from 'vitest';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { renderRunbookPage } from '../../../core/runbook/instructions.ts';
import { recordTraffic } from '../../../sandbox/rehearsal/scenarios/routing.ts';
import { getShop } from '../fixture.ts';

function withWorkers(names: readonly string[]): ApplicationConfig {
  const app = getShop();
  return { ...app, services: app.services.map((service) => ({ ...service, worker: names.includes(service.name) })) };
}

/** Returns the changes of counts in a section of the page, in their order, such as `stop web`. */
function listCountChanges(app: ApplicationConfig, mode: string): readonly string[] {
  const sections = renderRunbookPage('shop', app).split(/^## /m);
  const section = sections.find((text) => text.startsWith(`By hand, ${mode}`)) ?? '';
  return [...section.matchAll(/update-service .*--service \S*?(web|orders)\S* --desired-count (\d+)/g)].map(
    ([, name, count]) => `${count === '0' ? 'stop' : 'start'} ${name}`,
  );
}

test.each([
  ['planned', ['orders'], ['start web', 'stop orders', 'start orders']],
  ['planned', ['web', 'orders'], ['stop web', 'stop orders', 'start web', 'start orders']],
  ['forced', ['orders'], ['stop web', 'stop orders', 'start web', 'start orders']],
])('the %s runbook stops the workers %j at home before starting them in the standby', (mode, workers, changes) => {
  expect(listCountChanges(withWorkers(workers), mode)).toEqual(changes);
});

test('the runbook expects no loss only from the database that it moves', () => {
  expect(renderRunbookPage('shop', getShop())).toContain(
    'No loss is expected if home still uses the database in muster.yaml',
  );
});

test('the runbook scales home out before taking the standby out of rotation', () => {
  const app = withWorkers(['orders']);
  const traffic = { ...recordTraffic(app.traffic), standbyCheckId: 'check-1' };
  const sections = renderRunbookPage('shop', { ...app, serves: 'both', traffic }).split(/^## /m);
  const section = sections.find((text) => text.startsWith(`Take ${app.standby} out`));
  expect(section).toMatch(
    /Go on only if.*already runs more.*update-service --region us-east-1 .*web.*us-east-1 --health-check-id \S*check-1 --disabled --inverted.*check-1 --no-disabled/s,
  );
  expect(section).not.toContain('orders');
});

test('the planned runbook omits the scale-out step when every service is a worker', () => {
  const page = renderRunbookPage('shop', withWorkers(['web', 'orders']));
  expect(page.slice(page.indexOf('## By hand, planned'))).not.toContain('Scale out');
});

test('the runbook expects a successful write only if it has a command that writes', () => {
  const { writeUrl: _, ...verify } = getShop().verify;
  expect(renderRunbookPage('shop', getShop())).toContain('2xx for the write');
  expect(renderRunbookPage('shop', { ...getShop(), verify })).not.toContain('2xx for the write');
});

test('no request of the runbook prints the body of the application’s answer', () => {
  const requests = renderRunbookPage('shop', getShop()).match(/curl -.*/g);
  expect(requests).toContainEqual(expect.stringContaining('-X POST'));
  expect(requests?.filter((line) => !line.includes("-o /dev/null -w '%{http_code}"))).toEqual([]);
});
