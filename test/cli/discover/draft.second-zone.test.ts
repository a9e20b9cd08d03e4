import { expect, test } from 'vitest';
import { aliasRecord, aurora, draft, getBalancerHost, HOME, web } from '../terraform-shapes.ts';

test('discover sends a name to traffic.entrances only if it is in a second zone', async () => {
  const desk = [...web(), ...aurora(), aliasRecord('app', getBalancerHost(HOME))];
  const { notes } = await draft(
    ...desk,
    ['aws_route53_zone', { zone_id: 'Z0SECOND', name: 'store.desk.example' }],
    aliasRecord('store', getBalancerHost(HOME), { zone_id: 'Z0SECOND' }),
  );
  expect(notes).toMatch(/store\.desk\.example .* zone Z0SECOND\. .*traffic\.entrances/);
  expect((await draft(...desk, aliasRecord('store', getBalancerHost(HOME)))).notes).not.toContain('traffic.entrances');
});
