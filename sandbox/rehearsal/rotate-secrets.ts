import { getSecretName } from '../../core/base/secrets.ts';
import type { World } from '../world/world.ts';
import { byHand } from './actions.ts';

/** An administrator replaces the signing secret and the bot token in Slack, and stores both at once. */
export async function rotateSlackSecrets(world: World): Promise<void> {
  const { workspace } = world.slack;
  const { region } = world.deployment;
  const signing = Math.round(world.clock.now_ms()).toString(16).padStart(32, 'a');
  const values = { signing, botToken: `xoxb-${signing}` };
  workspace.spec = { ...workspace.spec, signingSecret: signing, botToken: values.botToken };
  for (const kind of ['signing', 'botToken'] as const) {
    const input = { SecretId: getSecretName(kind), SecretString: values[kind], ClientRequestToken: signing };
    await byHand(world, 'ana', region, world.services.secrets.service, 'PutSecretValue', input);
  }
}
