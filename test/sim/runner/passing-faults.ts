import type { Config } from '../../../core/base/config/schema.ts';
import { STEP_RULES, type StepId } from '../../../core/base/step-rules.ts';
import { flattenSteps } from '../../../core/flows/flow.ts';
import { promoteOperation } from '../../../core/flows/promote.ts';
import { loadConfigFile } from '../../../infra/config-file.ts';
import { failApplication } from '../../../sandbox/explorer/faults/faults.ts';
import { Team } from '../../../sandbox/explorer/people/team.ts';
import { buildConfig, type Setup } from '../../../sandbox/explorer/settings/settings.ts';
import { failCalls } from '../../../sandbox/world/api-faults.ts';
import { type Story, tellStory } from '../stories/story.ts';

/** A rescue with nearly every step. */
const SETUP: Setup = {
  database: 'cluster',
  traffic: 'arc',
  listener: 'page',
  workers: 'schedule',
  restartTasks: true,
  ownSteps: 'functions',
};

export const DATABASES = {
  Aurora: SETUP,
  'a read replica': { ...SETUP, replica: 'postgres' },
  'no database': { ...SETUP, database: 'none' },
} satisfies Record<string, Setup>;

export const OUTAGES = {
  lost: async (story) => story.setHomeServes(false),
  failing: async (story) => {
    await story.begin('home-fails', failApplication('home', { status: 503, share: 1 }));
    await story.wait(2);
  },
} satisfies Record<string, (story: Story) => Promise<void>>;

/** The table's rows. The flow's other steps never pause, because Muster calls them until they run. */
export const STEPS: readonly StepId[] = flattenSteps(promoteOperation.flow)
  .map(({ id }) => id)
  .filter((step) => STEP_RULES[step].afterCrash === 'ask-people');

/** One move meets the faults of all its steps, so its approval must last longer than usual. */
function buildPatientConfig(setup: Setup): Config {
  const file = buildConfig(loadConfigFile('muster.yaml'), setup);
  return { ...file, approvals: { ...file.approvals, promote: { ...file.approvals.promote, valid_minutes: 240 } } };
}

/** After a fault, a pause must end within the first bound, and the move within the second. */
const RESUME_MS = 5 * 60_000;
const END_MS = 20 * 60_000;

type Fault = (story: Story, functionName: string) => () => void;

const failServices =
  (isHit: (service: string) => boolean): Fault =>
  ({ world }, name) =>
    failCalls(world, { how: '500', isHit: ({ caller, service }) => caller.name === name && isHit(service) });

export const FAULTS = {
  throttling: ({ world, app }, name) => {
    world.lambda.refuse(app.config.standby, name, 'throttled');
    return () => world.lambda.refuse(app.config.standby, name, undefined);
  },
  ledger: failServices((service) => service === 'dynamodb'),
  kms: failServices((service) => service === 'kms'),
  api: failServices((service) => !['dynamodb', 'kms', 'sns'].includes(service)),
} satisfies Record<string, Fault>;

/**
 * Plays a rescue in which a fault hits every step, until that step has asked people or ended. People only approve. If a
 * pause outlasts all faults, its cell is wrong, and they press Retry so that the later steps get their turn.
 */
export async function playColumn(fault: keyof typeof FAULTS, outage: keyof typeof OUTAGES, setup: Setup) {
  const cells = new Map<StepId, 'never asks' | 'goes on' | 'WRONG'>();
  let result = '';
  let roundCount = 0;
  const tell = async (story: Story): Promise<void> => {
    const faultEnds = new Map(STEPS.map((step) => [step, FAULTS[fault](story, `muster-step-${step}`)]));
    await OUTAGES[outage](story);
    await story.ask('promote shop');
    await story.attendUntil(({ rounds }) => rounds[0]?.decision !== undefined);
    let healed_ms = story.now_ms();
    for (
      let move = story.findOpenOperation();
      move && story.now_ms() < healed_ms + END_MS;
      move = story.findOpenOperation()
    ) {
      for (const { step, status } of move.steps.values()) {
        if (status === 'running' || cells.has(step) || !faultEnds.has(step)) continue;
        faultEnds.get(step)?.();
        healed_ms = story.now_ms();
        cells.set(step, status === 'done' ? 'never asks' : 'goes on');
      }
      const paused = [...move.steps.values()].filter(({ status }) => status === 'paused');
      if (paused.length > 0 && story.now_ms() > healed_ms + RESUME_MS) {
        for (const { step } of paused) cells.set(step, 'WRONG');
        await new Team(story, {}).decide(move, 'retry');
        await story.wait(0.5);
      }
      await (move.rounds.at(-1)?.decision ? story.wait(0.1) : story.people.attend('approve', 0.1));
      roundCount = move.rounds.length;
    }
    result = `${story.listOperations().at(-1)?.ended?.outcome ?? 'open'}: ${story.readUsers().join()}`;
  };
  const broken = await tellStory(buildPatientConfig(setup), tell, { setup });
  return { cells, result, roundCount, broken };
}
