import { expect, test } from 'vitest';
import { READINESS_RUNS_KEY } from '../../../core/base/streams.ts';
import { failReadinessCalls, UNANSWERED_FAILURES } from '../../../sandbox/explorer/faults/unanswered-read.ts';
import type { ApiFault } from '../../../sandbox/world/api-faults.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { denyCall } from '../../../sandbox/world/denied-reads.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { buildShape, formatShape, type ShapeWord } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const SHOP: readonly ShapeWord[] = ['aurora', 'ecs', 'stop'];
const ARMED = buildShape([...SHOP, 'armed']);
const LONG = { timeout: 300_000 };

const countRepeats = ({ world }: Story): number =>
  (world.ledger().get(world.streams.ready(READINESS_RUNS_KEY)) ?? []).filter(
    ({ event }) => event.type === 'readiness-looked' && event.data.repeats !== undefined,
  ).length;

function listProblems({ world }: Story): readonly string[] {
  const event = world.ledger().get(world.streams.ready('shop'))?.at(-1)?.event;
  const findings = event?.type === 'readiness-changed' ? event.data.state.findings : [];
  return findings.filter(({ verdict }) => verdict !== 'warn').map(({ id }) => id);
}

async function runWithFault({ world }: Story, fault: Omit<ApiFault, 'isHit'>): Promise<void> {
  const end = failReadinessCalls(world, fault);
  await sampleLoad(world);
  end();
}

test.each([
  ['ecs', '503', 15],
  ['rds', 'hang', 15],
  ['elastic-load-balancing-v2', 'throttle', 15],
  ['ecs', '503', 0],
] as const)(
  'an armed application moves although %s met %s in a run %i minutes before the loss',
  LONG,
  async (service, how, minutes) => {
    const broken = await tellStory(ARMED, async (story) => {
      await runWithFault(story, { region: 'us-west-2', service, how });
      expect(await story.look('readiness shop')).toContain('Muster would not promote by itself');

      await story.wait(minutes);
      story.setHomeServes(false);
      await story.wait(12);
      expect(story.readUsers()).toEqual(['us-west-2 ok>us-west-2']);
    });
    expect(broken).toEqual([]);
  },
);

test('whichever service fails for one run, at most one more run clears its findings', LONG, async () => {
  const broken = await tellStory(ARMED, async (story) => {
    const services = new Set<string>();
    story.world.rules.push(({ caller, service }) => void (caller.name === 'muster-readiness' && services.add(service)));
    await sampleLoad(story.world);
    expect([...services]).toEqual(expect.arrayContaining(['ecs', 'rds', 'route-53']));

    // Without its ledger or the list of operations, a run records nothing, and the last result stands.
    const readServices = [...services].filter((service) => !['dynamodb', 'sfn', 'kms'].includes(service));
    for (const [nth, service] of readServices.entries()) {
      await runWithFault(story, { service, how: UNANSWERED_FAILURES[nth % UNANSWERED_FAILURES.length] ?? '503' });
      const earlierRepeats = countRepeats(story);
      if (listProblems(story).length === 0) continue;

      await story.wait(3.7);
      expect(listProblems(story), service).toEqual([]);
      expect(countRepeats(story) - earlierRepeats, service).toBeLessThanOrEqual(1);
    }
  });
  expect(broken).toEqual([]);
});

test('a lasting failure is repeated three times for all applications together', LONG, async () => {
  const broken = await tellStory(buildShape(SHOP, SHOP, SHOP), async (story) => {
    failReadinessCalls(story.world, { region: 'us-west-2', service: 'ecs', how: '503' });
    await sampleLoad(story.world);
    await story.wait(36);
    expect(countRepeats(story)).toBe(3);
  });
  expect(broken).toEqual([]);
});

test('neither a sound run nor a denied read is repeated', LONG, async () => {
  const broken = await tellStory(ARMED, async (story) => {
    await sampleLoad(story.world);
    await story.wait(5);

    story.world.rules.push((call) =>
      call.caller.name === 'muster-readiness' && call.service === 'ecs' ? denyCall(call) : undefined,
    );
    await sampleLoad(story.world);
    await story.wait(5);
    expect(listProblems(story)).toContain('denied ecs:DescribeServices@us-west-2');
    expect(countRepeats(story)).toBe(0);
  });
  expect(broken).toEqual([]);
});

test('no run is repeated while home is lost, and one is when it returns', LONG, async () => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    story.setHomeServes(false);
    await story.wait(3);
    await story.run('promote shop');
    await story.wait(14);
    expect(countRepeats(story)).toBe(0);
    const text = await story.look('readiness shop');
    expect(text).toMatch(/us-east-2 does not answer.* \d+ checks could not run/);

    story.setHomeServes(true);
    await story.wait(4);
    expect(await story.look('readiness shop')).not.toContain('does not answer');
    expect(countRepeats(story)).toBe(1);
  });
  expect(broken).toEqual([]);
});

test('a failure of STS is repeated too, and not reported as a denial of the account', LONG, async () => {
  const file = JSON.parse(formatShape(SHOP));
  file.applications.shop.account = { id: '444455556666', externalId: 'a-long-made-up-text' };
  const text = JSON.stringify(file).replace(
    /(:us-east-2:|:us-west-2:)111122223333(:targetgroup|:listener)/g,
    '$1444455556666$2',
  );
  // The fault precedes the first run, which would cache a session.
  let endFault = (): void => undefined;
  const prepare = (world: World): void => {
    endFault = failReadinessCalls(world, { service: 'sts', how: '503' });
  };

  const broken = await tellStory(
    parseConfigOrThrow(text),
    async (story) => {
      expect(listProblems(story)).toEqual(['silent 444455556666']);
      endFault();
      await story.wait(6);
      expect(listProblems(story)).toEqual([]);
    },
    { prepare },
  );
  expect(broken).toEqual([]);
});

test('a second request for the same repeat makes no run', LONG, async () => {
  const broken = await tellStory(ARMED, async (story) => {
    const { lambda, deployment, streams } = story.world;
    await runWithFault(story, { service: 'ecs', how: '503' });
    const repeatOf = story.world.ledger().get(streams.ready(READINESS_RUNS_KEY))?.at(-1)?.event.at;
    await story.wait(4);

    await lambda.invoke(deployment.region, 'muster-readiness', { repeatOf });
    expect(countRepeats(story)).toBe(1);
  });
  expect(broken).toEqual([]);
});

test('a repeat that crashes is not requested again', LONG, async () => {
  const broken = await tellStory(ARMED, async (story) => {
    await runWithFault(story, { service: 'ecs', how: '503' });
    const repair = await story.begin('readiness-fails');
    await story.wait(5);

    repair();
    await story.wait(3);
    expect(countRepeats(story)).toBe(0);
  });
  expect(broken).toEqual([]);
});

test('a repeat waits for a request, and follows it although no one has approved it', LONG, async () => {
  const broken = await tellStory(buildShape(SHOP), async (story) => {
    await runWithFault(story, { service: 'cloudtrail', how: '503' });
    await story.ask('promote shop');
    await story.wait(4);
    expect(countRepeats(story)).toBe(0);

    await story.people.attend('decline', 5);
    await story.wait(2);
    expect([countRepeats(story), listProblems(story)]).toEqual([1, []]);
  });
  expect(broken).toEqual([]);
});
