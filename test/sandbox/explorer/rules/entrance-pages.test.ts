import { expect, test } from 'vitest';
import { ENTRANCE_PAGES } from '../../../../sandbox/explorer/rules/entrance-pages.ts';
import type { Scene } from '../../../../sandbox/explorer/rules/rule.ts';
import { readTruth } from '../../../../sandbox/explorer/truth/truth.ts';
import { withEntrances } from '../../../../sandbox/rehearsal/scenarios/entrances.ts';
import { createBareWorld, HOME } from '../../world/bare-world.ts';
import { startRule } from './scene.ts';

const { world: bareWorld, shop: app } = createBareWorld({}, withEntrances(1));
const truth = readTruth(bareWorld, app);
const record = 'api.example.org';
const SEEN = { record, url: `https://${record}/health`, place: 'users', hasPassed: true };

/** Plays steps such as `fails 8`, for so many minutes, and the pages `ALARM` and `OK`. Returns whether the rule broke. */
function play(rule: string, steps: readonly string[]): boolean {
  const records = [{ event: { type: 'entrances-seen', data: { entrances: [SEEN] } } }];
  const onEffect: ((call: object) => void)[] = [];
  const ledger = () => new Map([[bareWorld.streams.watch('shop/entrances'), records]]);
  const world = { streams: bareWorld.streams, ledger, onEffect } as unknown as Scene['world'];
  const faults = new Map();
  const { hooks, failures } = startRule(
    ENTRANCE_PAGES[rule],
    { app, world, faults, canPage: () => true },
    { app, world },
  );

  for (const [what = '', minutes] of steps.map((step) => step.split(' '))) {
    const input = { Subject: `${what}: Muster: an entrance of shop fails`, Message: '{"AlarmName":"entrance-api"}' };
    const call = { action: 'Publish', input, caller: { name: 'muster-watch' } };
    if (minutes === undefined) for (const listener of onEffect) listener(call);

    faults.clear();
    if (what === 'fails') faults.set('entrance:home-503', {});
    const entrance = { record, isInFile: true, routedTo: [HOME], answersIn: [], isWell: what === 'well', users: '' };
    for (let sample = 0; sample < 12 * Number(minutes ?? 0); sample += 1)
      hooks.onSample?.({ ...truth, isWell: true, entrances: [entrance] }, undefined);
  }
  return failures.length > 0;
}

test.each([
  ['failing-entrance-is-paged', ['fails 6'], false],
  ['failing-entrance-is-paged', ['fails 8'], true],
  ['failing-entrance-is-paged', ['fails 4', 'ALARM', 'fails 30'], false],
  ['failing-entrance-is-paged', ['fails 4', 'ALARM', 'OK', 'fails 4'], true],
  ['well-entrance-has-no-incident', ['well 4', 'ALARM'], true],
  ['well-entrance-has-no-incident', ['fails 4', 'ALARM', 'well 14'], true],
  ['well-entrance-has-no-incident', ['fails 4', 'ALARM', 'well 10', 'OK', 'well 10'], false],
])('%s judges %j as broken: %s', (rule, steps, isBroken) => expect(play(rule, steps)).toBe(isBroken));
