import { expect, onTestFinished, test } from 'vitest';
import { openSetupWorld } from '../setup-world.ts';

const RULES = 'permissionsBoundary: corp-boundary\n  rolePath: /apps/\n  entrance: api-gateway';
const MADE_UP = 'PlaceholderPlaceholder012345678901234567';

test('with `entrance: api-gateway`, setup puts the API’s URL in the Slack manifest, and ends with the next stage', async () => {
  const team = await openSetupWorld((text) =>
    text
      .replace('protected: true', `${RULES}\n  protected: true`)
      .replaceAll('us-east-2', 'us-east-1')
      .replace(', zoneId: Z3AADJGX6KTTL2', ''),
  );
  onTestFinished(() => team.close());
  team.stack.isThere = false;
  await Promise.all([team.store('signing', MADE_UP), team.store('botToken', MADE_UP)]);
  await team.write(team.example.replace('A0MUSTER1', 'A0PLACEHOLDER'));
  const { signingSecret, botToken } = team.world.slack.workspace.spec;
  const env = { SLACK_SIGNING_SECRET: signingSecret, SLACK_BOT_TOKEN: botToken };
  const { status, said } = await team.setup(['--yes'], { env });
  expect({ status, said }).toMatchObject({ status: 0, said: expect.stringContaining('The self-test passed') });
  const link = new URL(/https:\/\/api\.slack\.com\/apps\?new_app=1\S+/.exec(said)?.[0] ?? '');
  const { settings } = JSON.parse(link.searchParams.get('manifest_json') ?? '');
  expect(settings.interactivity.request_url).toBe('https://slack000.execute-api.us-west-2.amazonaws.com/');
  expect(said).not.toContain('would change');
  expect(said).toMatch(
    /The self-test passed.*strategy stop: run npx --no-install muster setup --mode move blog\n\nCommit \S+muster\.yaml/s,
  );
}, 300_000);
