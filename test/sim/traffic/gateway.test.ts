import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Config } from '../../../core/base/config/schema.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { type Story, tellStory } from '../stories/story.ts';

const [HOME, STANDBY] = ['eu-west-1', 'eu-central-1'];
const MIA = { account: 'U01MIA' };
const STRONG_TABLE = { stores: { areStrong: true } } as const;

/** Returns serverless.yaml with paging. Its armed variant has a failover pair, and needs `STRONG_TABLE`. */
function readExample({ hasHeader = false, isArmed = false }): Config {
  const file = parse(readFileSync('examples/configs/serverless.yaml', 'utf8'));
  const { api } = file.applications;
  file.paging = { topicArn: `arn:aws:sns:${STANDBY}:111122223333:pager` };
  if (!hasHeader) delete api.verify.regionHeader;
  if (isArmed) {
    api.armed = { veto_s: 60, maxLoss_s: 300 };
    api.traffic.routing = 'failover';
  }
  return parseConfigOrThrow(stringify(file));
}

/** Expects that the last operation has succeeded without a pause, and that the status knows where users are. */
async function expectServedFrom(story: Story, region: string, plan: object): Promise<void> {
  expect(story.listOperations().at(-1)).toMatchObject({ plan, ended: { outcome: 'succeeded' } });
  expect(story.readSlack()).not.toMatch(/PAUSED|neither region/i);
  expect(story.readUsers()).toEqual([`${region} ok>${region}`]);
  expect(await story.look('status api details', MIA)).toContain(`api.example.com points to ${region}`);
}

async function expectRulesKept(...args: Parameters<typeof tellStory>): Promise<void> {
  expect(await tellStory(...args)).toEqual([]);
}

describe.each([true, false])('serverless.yaml with the region header: %s', (hasHeader) => {
  test('passes a drill, a planned promote and a failback', () =>
    expectRulesKept(readExample({ hasHeader }), async (story) => {
      await story.run('drill api', MIA);
      await expectServedFrom(story, HOME, { kind: 'drill' });
      expect(story.readSlack()).toContain('PASSED');
      expect(await story.look('readiness api', MIA)).not.toContain('reverse DNS');
      await story.run('promote api', MIA);
      await expectServedFrom(story, STANDBY, { kind: 'promote', forced: false });
      await story.run('failback api', MIA);
      await expectServedFrom(story, HOME, { kind: 'failback' });
    }));

  test('passes a forced promote and a failback', () =>
    expectRulesKept(readExample({ hasHeader }), async (story) => {
      const wake = await story.begin('home-lost');
      await story.wait(3);
      expect(await story.look('status api', MIA)).toContain(`Users are sent to ${HOME}.`);
      await story.run('promote api', MIA);
      await expectServedFrom(story, STANDBY, { kind: 'promote', forced: true });
      wake();
      await story.wait(6);
      await story.run('failback api', MIA);
      await expectServedFrom(story, HOME, { kind: 'failback' });
    }));

  test('passes a promote while home’s gateway answers 502 without the header', () =>
    expectRulesKept(readExample({ hasHeader }), async (story) => {
      story.app.fail(HOME, { status: 502 });
      expect(story.app.application.respond(HOME, { method: 'GET', path: '/' })?.headers).not.toHaveProperty('x-region');
      await story.wait(3);
      expect(await story.look('status api', MIA)).toContain(`Users are sent to ${HOME}.`);
      await story.run('promote api', MIA);
      await expectServedFrom(story, STANDBY, { kind: 'promote' });
    }));

  test('passes an armed promote, although home’s reverse names are lost with it', () =>
    expectRulesKept(
      readExample({ hasHeader, isArmed: true }),
      async (story) => {
        await story.wait(3);
        await story.begin('home-lost');
        for (const address of story.app.application.addressesOf(HOME))
          story.world.network.faults.setHost(`${address.split('.').toReversed().join('.')}.in-addr.arpa`, 'servfail');
        await story.wait(10);
        await expectServedFrom(story, STANDBY, { kind: 'promote', forced: true });
      },
      { changes: STRONG_TABLE },
    ));
});

test('with neither header nor reverse name, readiness says what to add, and a lost home pages', () =>
  expectRulesKept(
    readExample({}),
    async (story) => {
      await story.wait(2);
      expect(await story.look('readiness api', MIA)).toMatch(/no reverse DNS name.*set verify\.regionHeader/s);
      expect(await story.look('status api', MIA)).toContain('Muster does not know where users are sent.');
      expect(story.pages).toEqual([]);
      await story.begin('home-lost');
      await story.wait(3);
      expect(story.pages).toEqual([expect.stringContaining('api is down')]);
      expect(await story.run('promote api', MIA)).toMatchObject({ ended: { outcome: 'succeeded' } });
      expect(story.readSlack()).not.toMatch(/neither region/i);
    },
    { changes: { noReverseNames: true } },
  ));

test('with neither header nor reverse name, readiness says that an armed application cannot move', () =>
  expectRulesKept(
    readExample({ isArmed: true }),
    async (story) => {
      await story.wait(2);
      expect(await story.look('readiness api', MIA)).toContain('cannot move them by itself');
    },
    { changes: { ...STRONG_TABLE, noReverseNames: true } },
  ));
