import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { KIND_TRAITS, OPERATION_KINDS, type OperationKind } from '../../../core/base/kinds.ts';
import type { Side } from '../../../core/base/side.ts';
import type { StepId } from '../../../core/base/step-rules.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { watchFor } from '../../../sandbox/rehearsal/actions.ts';
import type { RehearsedKind } from '../../../sandbox/rehearsal/scenario.ts';
import { lastOf } from '../../../sandbox/rehearsal/scenarios/failback.ts';
import { rolesOf, teamOf } from '../../../sandbox/rehearsal/scenarios/own-team.ts';
import { stopExecution } from '../../../sandbox/rehearsal/scenarios/reconciler.ts';
import { offers } from '../../../sandbox/rehearsal/seen.ts';
import type { RunningApplication } from '../../../sandbox/world/applications.ts';
import { sampleLoad } from '../../../sandbox/world/capacity.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { type Stage, setStage } from '../world.ts';
import { type Chapter, expectTranscript, recordChapter } from './transcript.ts';

type Outcome = 'declined' | 'expired' | 'aborted' | 'failed' | 'succeeded';
type Scene = Stage & { readonly app: RunningApplication };

interface Story {
  readonly example: string;
  readonly situation: string;
  readonly prepare?: (scene: Scene) => unknown;
  /** The region that people type into the dialog. */
  readonly typedSide: Side;
  /** The failure comes when this step has begun, in a world of its own. Left out for an operation of seconds, which is stopped or aborted before its approval. */
  readonly failsIn?: StepId;
}

async function promoteAndWakeHome(scene: Scene): Promise<void> {
  scene.world.lose(scene.app.config.home);
  await scene.pass(90);
  await playTo(scene, 'promote', 'succeeded');
  scene.world.wake(scene.app.config.home);
  await scene.pass(900);
}

const STORIES: Readonly<Record<OperationKind, Story>> = {
  promote: {
    example: 'replica',
    situation: 'Both regions are healthy.',
    typedSide: 'standby',
    failsIn: 'promote-database',
  },
  failback: {
    example: 'replica',
    situation: 'Home was lost, and is back after a promote.',
    prepare: promoteAndWakeHome,
    typedSide: 'home',
    failsIn: 'recreate-home',
  },
  'self-test': { example: 'aurora', situation: 'People cannot vote on a self-test.', typedSide: 'standby' },
  unfence: {
    example: 'replica',
    situation: 'Home was lost, and is back after a promote.',
    prepare: promoteAndWakeHome,
    typedSide: 'home',
  },
  drill: {
    example: 'aurora',
    situation: 'Both regions are healthy. A drill needs no approval.',
    prepare: ({ play, world }) => play(() => sampleLoad(world)),
    typedSide: 'standby',
    failsIn: 'scale-test',
  },
  'take-out': {
    example: 'both',
    situation: 'Both regions serve users.',
    typedSide: 'home',
    failsIn: 'set-rotation',
  },
  'put-back': {
    example: 'both',
    situation: 'The standby is out, and healthy. Home answers 503.',
    prepare: async (scene) => {
      await playTo(scene, 'take-out', 'succeeded');
      scene.app.fail(scene.app.config.home, { status: 503 });
    },
    typedSide: 'standby',
  },
  reprotect: {
    example: 'replica',
    situation: 'A planned promote has left the database at home stale.',
    prepare: (scene) => playTo(scene, 'promote', 'succeeded'),
    typedSide: 'home',
    failsIn: 'recreate-home',
  },
};

async function setScene(kind: OperationKind): Promise<Scene> {
  const { example, prepare } = STORIES[kind];
  const stage = await setStage(kind, () =>
    parseConfigOrThrow(readFileSync(`examples/configs/${example}.yaml`, 'utf8')),
  );
  const [app] = stage.world.applications;
  if (app === undefined) throw new Error(`${example}.yaml has no application`);
  await prepare?.({ ...stage, app });
  await stage.pass(15);
  return { ...stage, app };
}

async function playTo(
  { world, config, script, app, play, until }: Scene,
  kind: OperationKind,
  outcome: Outcome,
): Promise<Operation | undefined> {
  const { typedSide, failsIn } = STORIES[kind];
  const { isInternal, needsApproval } = KIND_TRAITS[kind];
  const previousId = lastOf(world, kind)?.id;
  const find = (): Operation | undefined => [lastOf(world, kind)].find((one) => one?.id !== previousId);
  const asked = {
    command: kind as RehearsedKind,
    application: app.name,
    region: app.config[typedSide],
    reason: 'a test',
    ...(kind === 'take-out' && { typed: `take-out ${app.name} ${app.config.standby}` }),
  };
  const { requester, others } = rolesOf(config, app.name);
  const isApproved =
    needsApproval && (outcome === 'succeeded' || (['failed', 'aborted'].includes(outcome) && failsIn !== undefined));

  const request = (): Promise<unknown> => {
    if (isInternal) return world.lambda.invoke(app.config.standby, 'muster-self-test', {});
    return isApproved ? teamOf(config).move(world, script, asked) : requester.request(world, script, asked);
  };
  const interrupt = async (): Promise<void> => {
    await watchFor(world, `the ${kind}`, () => (find()?.steps.size ?? 0) + (find()?.rounds.length ?? 0) > 0, 300);
    if (outcome === 'declined') await others[0]?.decide(world, asked, 'decline');
    if (outcome === 'aborted' && failsIn === undefined) await world.person(requester.id).type(`/dr abort ${app.name}`);
    else if (outcome === 'aborted') {
      await world.person(requester.id).waitForMessage(offers('modal:abort'));
      await requester.decide(world, asked, 'abort');
    }
    if (outcome !== 'failed') return;
    if (failsIn !== undefined)
      await watchFor(world, failsIn, () => (find()?.steps.get(failsIn)?.acts.length ?? 0) > 0, 7_200);
    await stopExecution(world);
  };
  await play(() => Promise.all([request(), interrupt()]));
  await until(() => find()?.ended !== undefined, 3_600);
  expect(find()?.ended).toMatchObject({ outcome });
  return find();
}

test.each(OPERATION_KINDS)('the wording of %s matches the committed text for every outcome', async (kind) => {
  const { example, situation, failsIn } = STORIES[kind];
  const { isInternal, needsApproval } = KIND_TRAITS[kind];
  const byPeople: readonly Outcome[] = needsApproval ? ['declined', 'expired', 'aborted'] : ['aborted'];
  const mainScene = await setScene(kind);
  const chapters: Chapter[] = [];
  for (const outcome of [...(isInternal ? [] : byPeople), 'failed', 'succeeded'] as const) {
    const scene = outcome === 'failed' && failsIn !== undefined ? await setScene(kind) : mainScene;
    const title =
      outcome === 'failed' ? `failed: its execution is stopped ${failsIn ? `in ${failsIn}` : 'at once'}` : outcome;
    chapters.push(await recordChapter(scene, title, () => playTo(scene, kind, outcome)));
    // What the aborted operation has stopped starts again.
    if (outcome === 'aborted') await scene.pass(180);
  }
  await expectTranscript(
    `operations/${kind}`,
    `${kind}, with examples/configs/${example}.yaml. ${situation}`,
    chapters.toReversed(),
  );
});
