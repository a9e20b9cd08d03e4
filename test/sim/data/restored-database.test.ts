import { expect, test } from 'vitest';
import { nameDatabaseAtHome } from '../../../sandbox/explorer/changes/restored-database.ts';
import { TerminalUser } from '../../../sandbox/world/terminal.ts';
import { buildShape } from '../stories/shape.ts';
import { type Story, tellStory } from '../stories/story.ts';

const REASON = 'the standby does not copy the database shop-restored';
const SMALL_LOSS =
  /.*(no data los|loses nothing|nothing (is|was) lost|no write was lost|without loss|failback: nothing|(loss|lost):\W* (none|at most|probably)|at most [^.]* of writes).*/i;

const checkReadiness = ({ world, app }: Story) => world.lambda.invoke(app.config.standby, 'muster-readiness', {});

const listPromises = (...views: string[]) =>
  views.flatMap((view) => view.split('\n')).filter((line) => SMALL_LOSS.test(line));

async function useAtHome(story: Story, cluster: string): Promise<void> {
  nameDatabaseAtHome(story.app, cluster);
  await checkReadiness(story);
}

test.each(['healthy', 'lost'])('no view promises a small loss if a %s home uses a restored database', async (home) => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await useAtHome(story, 'shop-restored');
    if (home === 'lost') {
      await story.begin('home-lost');
      await story.wait(2);
      await checkReadiness(story);
    }

    await story.look('status');
    const status = await story.look('status shop');
    expect(status).toMatch(/NOT ready/i);
    const views = [
      status,
      await story.look('status shop details'),
      await story.look('plan shop'),
      await story.ask('promote shop'),
    ];
    await story.people.attend('approve', 20);
    views.push(await story.look('report shop'));

    for (const view of views) expect(view).toContain(REASON);
    expect(listPromises(...views, story.readSlack(), ...story.pages)).toEqual([]);
    expect(story.listOperations().at(-1)?.ended).toMatchObject({ outcome: 'succeeded', report: { rpo_s: null } });
    expect(story.readSlack()).toMatch(/keep the database shop-restored in us-east-2/i);
  });
  expect(broken).toEqual([]);
});

test.each(['healthy', 'lost'])('a restore that is found after the plan needs a new approval: %s', async (home) => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    expect(await story.look('promote shop')).toMatch(SMALL_LOSS);
    await useAtHome(story, 'shop-restored');
    await story.submit();
    if (home === 'lost') await story.begin('home-lost');
    await story.people.attend('approve', 20);

    const { ended, rounds = [] } = story.listOperations().at(-1) ?? {};
    expect(rounds.at(-1)?.facts.expectedLoss_s).toEqual({ known: false, why: REASON });
    expect(listPromises(story.readSlack(Date.parse(rounds.at(-1)?.askedAt ?? '') + 2000))).toEqual([]);
    expect(ended).toMatchObject({ outcome: 'succeeded', report: { rpo_s: null } });
  });
  expect(broken).toEqual([]);
});

test.each([false, true])('a failback’s loss is unknown until home is repaired: %s', async (isRepaired) => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await useAtHome(story, 'shop-restored');
    await story.run('promote shop');
    const dialog = await story.look('failback shop');
    expect(dialog).toContain('shop-restored, which lacks the standby’s writes');
    if (isRepaired) await useAtHome(story, 'shop-a');
    await story.submit();
    await story.people.attend('approve', 60);

    expect(story.listOperations().at(-1)?.ended?.report?.rpo_s).toBe(isRepaired ? 0 : null);
    if (!isRepaired) expect(listPromises(dialog, await story.look('report shop'), story.readSlack())).toEqual([]);
  });
  expect(broken).toEqual([]);
});

test('the list and the terminal state no figure for the loss', async () => {
  const config = structuredClone(buildShape(['aurora-cluster', 'ecs', 'record'], ['aurora', 'ecs', 'record']));
  const principal = 'arn:aws:iam::111122223333:user/ana';
  Object.assign(config.people['ana'] ?? {}, { aws: [principal] });

  const broken = await tellStory(config, async (story) => {
    await useAtHome(story, 'shop-restored');
    const terminal = new TerminalUser(story.world, principal);
    const { applications } = JSON.parse((await terminal.type('status', { json: true })).out);
    expect(applications).toMatchObject([{ promote: { loss_s: null, lossWhy: REASON } }, { promote: { loss_s: 0 } }]);

    for (const line of ['status shop', 'plan shop']) {
      const { out } = await terminal.type(line);
      expect(out).toContain('shop-restored');
      expect(listPromises(out)).toEqual([]);
    }
  });
  expect(broken).toEqual([]);
});

test('a drill fails its check of the database', async () => {
  const broken = await tellStory(buildShape(['aurora-cluster', 'ecs', 'record']), async (story) => {
    await useAtHome(story, 'shop-restored');
    const drill = await story.run('drill shop');
    expect(JSON.stringify(drill?.steps.get('check-database'))).toContain(REASON);
    expect(listPromises(story.readSlack())).toEqual([]);
  });
  expect(broken).toEqual([]);
});

test('a group shows the unknown loss as its worst, and a live drill is refused', async () => {
  const broken = await tellStory(
    buildShape(['aurora-cluster', 'ecs', 'record'], ['aurora', 'ecs', 'record']),
    async (story) => {
      await useAtHome(story, 'shop-a');
      expect(await story.look('status shop')).toMatch(SMALL_LOSS);

      await useAtHome(story, 'shop-restored');
      expect(await story.look('drill shop live')).toContain(REASON);
      await expect(story.submit()).rejects.toThrow('nothing to submit');
      const dialog = await story.look('promote all');
      expect(dialog).toMatch(/shop.*data loss not measured/);
      expect(dialog.split('\n').filter((line) => SMALL_LOSS.test(line) && !line.includes('blog'))).toEqual([]);
    },
  );
  expect(broken).toEqual([]);
});

test.each([
  { cluster: 'shop-restored', isLeftOut: false, moves: false },
  { cluster: 'shop-restored', isLeftOut: true, moves: true },
  { cluster: 'shop-a', isLeftOut: false, moves: true },
])(
  'an armed application on $cluster, with the check left out: $isLeftOut, moves: $moves',
  async ({ cluster, isLeftOut, moves }) => {
    const config = structuredClone(buildShape(['aurora-cluster', 'ecs', 'stop', 'armed']));
    if (isLeftOut)
      Object.assign(config.applications['shop'] ?? {}, {
        readiness: { leaveOut: [{ check: 'home-database', why: 'a clone' }] },
      });

    const broken = await tellStory(config, async (story) => {
      await useAtHome(story, cluster);
      await story.begin('home-lost');
      const lost_ms = story.now_ms();
      await checkReadiness(story);
      await story.wait(7);

      expect(story.listOperations()).toHaveLength(moves ? 1 : 0);
      expect(/armed\.maxLoss_s.*readiness\.leaveOut/.test(story.readSlack(lost_ms))).toBe(!moves);
    });
    expect(broken).toEqual([]);
  },
);
