import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { SELF_TEST_USER } from '../../../../core/operation/self-test.ts';
import {
  CANNOT_VERIFY_TEXT,
  formatForwardFailure,
  formatSubmitFailure,
  NOT_LISTED_TEXT,
} from '../../../../lambdas/slack/receiver/texts.ts';
import {
  button,
  command,
  interaction,
  never,
  type Play,
  refusedConnection,
  SELF_TEST_KEY,
  SlackWorld,
  signedEvent,
  submission,
  TEAM,
} from './slack-world.ts';

let world: SlackWorld;
beforeEach(() => {
  world = new SlackWorld();
  world.connect();
  vi.spyOn(console, 'error').mockImplementation(() => undefined);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const invoked = () => world.to('lambda.')[0];
const invokedPaths = () => world.to('lambda.').map((sent) => sent.path);
const slackPaths = () => world.sent.filter((sent) => sent.host === 'slack.com').map((sent) => sent.path);

/** The answer, and how long Slack waited for it. */
async function timed(body: string) {
  vi.useFakeTimers({ now: world.now_ms });
  world.now_ms = Date.now();
  const start_ms = Date.now();
  const running = world.answer(signedEvent(body)).then((answer) => ({ answer, took_ms: Date.now() - start_ms }));
  const tick = setInterval(() => {
    world.now_ms = Date.now();
  }, 1);
  await vi.advanceTimersByTimeAsync(5_000);
  clearInterval(tick);
  return await running;
}

const failing =
  (error: string): Play =>
  () =>
    new Response(JSON.stringify({ errorMessage: 'boom' }), { headers: { 'x-amz-function-error': error } });

describe('a command', () => {
  test('a slash command is forwarded asynchronously with its Slack signature', async () => {
    const event = signedEvent(command('status shop'));
    await world.answer(event);
    expect(invoked()?.host).toBe('lambda.eu-west-1.amazonaws.com');
    expect(invoked()?.path).toBe('/2015-03-31/functions/muster-command/invocations');
    expect(invoked()?.headers.get('x-amz-invocation-type')).toBe('Event');
    expect(invoked()?.headers.get('authorization')).toContain('/eu-west-1/lambda/aws4_request');
    expect(invoked()?.headers.get('x-amz-security-token')).toBe('session');
    expect(invoked()?.body).toEqual({
      kind: 'command',
      signed: {
        body: event.body,
        timestamp: event.headers?.['x-slack-request-timestamp'],
        signature: event.headers?.['x-slack-signature'],
      },
    });
    expect(slackPaths()).toEqual([]);
  });

  test.each(['promote', 'promote shop', '  PROMOTE  ', 'promote shop now', 'failback shop'])(
    'the command %j opens a dialog and forwards its view id',
    async (text) => {
      expect(await world.answer(signedEvent(command(text)))).toMatchObject({ statusCode: 200, body: '' });
      expect(slackPaths()).toEqual(['/api/views.open']);
      expect(world.to('slack.com')[0]?.headers.get('authorization')).toBe('Bearer xoxb-1');
      expect(world.to('slack.com')[0]?.body).toMatchObject({ trigger_id: '1.2.3' });
      expect(invoked()?.body).toMatchObject({ kind: 'command', viewId: 'V1' });
    },
  );

  test.each(['', 'help', 'promoted', 'fallback'])('the command %j opens no dialog', async (text) => {
    await world.answer(signedEvent(command(text)));
    expect(slackPaths()).toEqual([]);
    expect(world.to('lambda.')).toHaveLength(1);
  });

  test('a command is still forwarded when Slack refuses to open its dialog', async () => {
    world.slack = () => new Response(JSON.stringify({ ok: false, error: 'expired_trigger_id' }));
    expect(await world.answer(signedEvent(command('promote')))).toMatchObject({ statusCode: 200, body: '' });
    expect(invoked()?.body).not.toHaveProperty('viewId');
  });

  test('a command is still forwarded in time when opening its dialog times out', async () => {
    world.slack = never;
    const { answer, took_ms } = await timed(command('promote'));
    expect(answer).toMatchObject({ statusCode: 200, body: '' });
    expect(invoked()?.body).not.toHaveProperty('viewId');
    expect(took_ms).toBeGreaterThanOrEqual(1_200);
    expect(took_ms).toBeLessThan(1_300);
  });

  test('the user is told that nothing started after forwarding a command fails twice', async () => {
    world.lambda = refusedConnection;
    const answer = await world.answer(signedEvent(command('status')));
    expect(world.to('lambda.')).toHaveLength(2);
    expect(JSON.parse(answer.body)).toMatchObject({ response_type: 'ephemeral' });
    expect(JSON.parse(answer.body).text).toBe(formatForwardFailure('none'));
  });

  test('forwarding a command is retried after Lambda throttles it', async () => {
    let calls = 0;
    world.lambda = () => new Response('', { status: calls++ === 0 ? 429 : 202 });
    expect(await world.answer(signedEvent(command('status')))).toMatchObject({ statusCode: 200, body: '' });
    expect(calls).toBe(2);
  });

  test('a command is not retried when Lambda may already have received it', async () => {
    world.lambda = () => new Response('', { status: 500 });
    const answer = await world.answer(signedEvent(command('status')));
    expect(world.to('lambda.')).toHaveLength(1);
    expect(JSON.parse(answer.body).text).toBe(formatForwardFailure('unknown'));
  });

  test('a command is answered within three seconds when both Slack and Lambda hang', async () => {
    world.slack = never;
    world.lambda = never;
    const { answer, took_ms } = await timed(command('promote'));
    expect(JSON.parse(answer.body).text).toBe(formatForwardFailure('unknown'));
    expect(took_ms).toBeLessThan(2_500);
  });

  test('the loading dialog shows an error when its command cannot be forwarded', async () => {
    world.lambda = refusedConnection;
    await world.answer(signedEvent(command('promote')));
    expect(slackPaths()).toEqual(['/api/views.open', '/api/views.update']);
    const shown = JSON.stringify(world.to('slack.com')[1]?.body);
    expect(shown).toContain(JSON.stringify(formatForwardFailure('none')).slice(1, -1));
  });

  test('a command is answered within three seconds when Secrets Manager hangs', async () => {
    world.secretsManager = never;
    const { answer, took_ms } = await timed(command('promote'));
    expect(JSON.parse(answer.body).text).toBe(CANNOT_VERIFY_TEXT);
    expect(took_ms).toBeLessThan(2_500);
  });
});

describe('a button', () => {
  test.each(['extend', 'launch'])(
    'the %s button is forwarded asynchronously to the `approve` function',
    async (actionId) => {
      const event = signedEvent(button(actionId));
      expect(await world.answer(event)).toMatchObject({ statusCode: 200, body: '' });
      expect(invokedPaths()).toEqual(['/2015-03-31/functions/muster-approve/invocations']);
      expect(invoked()?.headers.get('x-amz-invocation-type')).toBe('Event');
      expect(invoked()?.body).toEqual({
        kind: 'action',
        signed: {
          body: event.body,
          timestamp: event.headers?.['x-slack-request-timestamp'],
          signature: event.headers?.['x-slack-signature'],
        },
      });
      expect(slackPaths()).toEqual([]);
    },
  );

  test('the Decline button opens a dialog and is forwarded to the `command` function', async () => {
    await world.answer(signedEvent(button('modal:decline')));
    expect(slackPaths()).toEqual(['/api/views.open']);
    expect(invokedPaths()).toEqual(['/2015-03-31/functions/muster-command/invocations']);
    expect(invoked()?.body).toMatchObject({ kind: 'action', viewId: 'V1' });
  });

  test.each(['approve', 'retry', 'skip'])(
    'the %s button opens a confirmation dialog and is forwarded to the `approve` function',
    async (actionId) => {
      await world.answer(signedEvent(button(actionId)));
      expect(slackPaths()).toEqual(['/api/views.open']);
      expect(invokedPaths()).toEqual(['/2015-03-31/functions/muster-approve/invocations']);
      expect(invoked()?.body).toMatchObject({ kind: 'action', viewId: 'V1' });
    },
  );

  test.each(['modal:decline', 'approve', 'retry'])(
    'the %s button suggests the CLI when Slack cannot open its dialog',
    async (actionId) => {
      world.slack = ({ host }) =>
        new Response(host === 'hooks.slack.com' ? 'ok' : JSON.stringify({ ok: false, error: 'expired_trigger_id' }));
      expect((await world.answer(signedEvent(button(actionId)))).statusCode).toBe(200);
      expect(invokedPaths()).toEqual([]);
      expect(world.to('hooks.slack.com')[0]?.body).toMatchObject({
        response_type: 'ephemeral',
        text: expect.stringContaining('npx --no-install muster approve'),
      });
    },
  );

  test('a button press returns an HTTP error when Slack’s API is unreachable', async () => {
    world.slack = refusedConnection;
    expect((await world.answer(signedEvent(button('approve')))).statusCode).not.toBe(200);
    expect(invokedPaths()).toEqual([]);
  });

  test.each(['approve', 'modal:abort', 'retry'])(
    'an unlisted user’s %s press is refused without calling Lambda or Slack’s Web API',
    async (actionId) => {
      world.variables['MUSTER_SLACK_LISTED'] = 'U0ANA U0BO';
      world.slack = () => new Response('ok');
      expect((await world.answer(signedEvent(button(actionId)))).statusCode).toBe(200);
      expect(invokedPaths()).toEqual([]);
      expect(world.sent.filter(({ host }) => host === 'slack.com')).toEqual([]);
      expect(world.to('hooks.slack.com')[0]?.body).toMatchObject({
        text: NOT_LISTED_TEXT,
      });
    },
  );

  test('a listed user’s button press is forwarded', async () => {
    world.variables['MUSTER_SLACK_LISTED'] = 'U0ANA U1';
    await world.answer(signedEvent(button('retry')));
    expect(invokedPaths()).toEqual(['/2015-03-31/functions/muster-approve/invocations']);
  });

  test('the secret path of a `response_url` is not logged on failure', async () => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    world.lambda = refusedConnection;
    world.slack = refusedConnection;
    await world.answer(signedEvent(button('extend')));
    const said = JSON.stringify(logged.mock.calls);
    logged.mockRestore();
    expect(said).toContain('hooks.slack.com');
    expect(said).not.toContain('/actions/1');
  });

  test('a button press that cannot be forwarded gets an ephemeral error message', async () => {
    world.lambda = refusedConnection;
    world.slack = () => new Response('ok');
    expect((await world.answer(signedEvent(button('extend')))).statusCode).toBe(200);
    expect(world.to('hooks.slack.com')[0]?.body).toMatchObject({
      response_type: 'ephemeral',
      replace_original: false,
      text: formatForwardFailure('none'),
    });
  });

  test('a button press returns an HTTP error when it can be neither forwarded nor answered', async () => {
    world.lambda = refusedConnection;
    world.slack = refusedConnection;
    expect((await world.answer(signedEvent(button('extend')))).statusCode).not.toBe(200);
  });
});

describe("a dialog's submission", () => {
  test('a submission is forwarded synchronously and closes the dialog', async () => {
    expect(await world.answer(signedEvent(submission()))).toMatchObject({ statusCode: 200, body: '' });
    expect(invoked()?.headers.get('x-amz-invocation-type')).toBe('RequestResponse');
    expect(invoked()?.body).toMatchObject({ kind: 'submission' });
  });

  test('a dialog shows the validation errors from the `command` function', async () => {
    const errors = { response_action: 'errors', errors: { region: 'Type eu-central-1.' } };
    world.lambda = () => new Response(JSON.stringify(errors));
    expect(JSON.parse((await world.answer(signedEvent(submission()))).body)).toEqual(errors);
  });

  const failures: [string, Play, string][] = [
    ['that cannot be passed on', refusedConnection, formatSubmitFailure('none')],
    ['whose function fails', failing('Unhandled'), formatSubmitFailure('unknown')],
    [
      'that is answered with nonsense',
      () => new Response('{"response_action":"push"}'),
      formatSubmitFailure('unknown'),
    ],
    [
      'that is answered with no errors at all',
      () => new Response('{"response_action":"errors","errors":{}}'),
      formatSubmitFailure('unknown'),
    ],
    ['that is answered with what is not JSON', () => new Response('<html>'), formatSubmitFailure('unknown')],
  ];
  test.each(failures)('a submission %s shows an error at the dialog’s first input', async (_, play, words) => {
    world.lambda = play;
    const blocks = [
      { type: 'section', block_id: 's' },
      { type: 'input', block_id: 'region' },
    ];
    const body = JSON.parse((await world.answer(signedEvent(submission(blocks)))).body);
    expect(body.response_action).toBe('errors');
    expect(body.errors.region).toContain(words);
  });

  test('a submission times out after two seconds when Lambda hangs', async () => {
    world.lambda = never;
    const { answer, took_ms } = await timed(submission());
    expect(JSON.parse(answer.body).errors.region).toBe(formatSubmitFailure('unknown'));
    expect(took_ms).toBeGreaterThanOrEqual(2_000);
    expect(took_ms).toBeLessThan(2_100);
  });

  const vote = (callback_id: string, user = 'U1') =>
    interaction({
      type: 'view_submission',
      user: { id: user, team_id: TEAM },
      view: { id: 'V1', type: 'modal', callback_id, blocks: [] },
    });
  test.each(['confirm', 'reason'])(
    'a submission of the `%s` dialog is forwarded to the `approve` function',
    async (dialog) => {
      expect(await world.answer(signedEvent(vote(dialog)))).toMatchObject({ statusCode: 200, body: '' });
      expect(invokedPaths()).toEqual(['/2015-03-31/functions/muster-approve/invocations']);
      expect(invoked()?.headers.get('x-amz-invocation-type')).toBe('RequestResponse');
    },
  );

  test('a refused vote replaces the dialog with the view that Lambda returns', async () => {
    const update = { response_action: 'update', view: { type: 'modal', blocks: [] } };
    world.lambda = () => new Response(JSON.stringify(update));
    expect(JSON.parse((await world.answer(signedEvent(vote('confirm')))).body)).toEqual(update);
  });

  test('the self-test’s confirmation is forwarded to the `approve` function', async () => {
    const event = signedEvent(vote('confirm', SELF_TEST_USER), { secret: SELF_TEST_KEY, isSelfTest: true });
    expect(await world.answer(event)).toMatchObject({ statusCode: 200, body: '' });
    expect(invokedPaths()).toEqual(['/2015-03-31/functions/muster-approve/invocations']);
  });

  test('a failed submission returns an HTTP error when the dialog has no input field', async () => {
    world.lambda = refusedConnection;
    expect((await world.answer(signedEvent(submission([])))).statusCode).not.toBe(200);
  });
});

test('an unknown request is not passed on', async () => {
  const body = new URLSearchParams({
    payload: JSON.stringify({
      type: 'shortcut',
      callback_id: 'x',
      api_app_id: 'A0MUSTER',
      team: { id: 'T0TEAM' },
      user: { id: 'U1' },
    }),
  });
  expect((await world.answer(signedEvent(body.toString()))).statusCode).toBe(404);
  expect(world.to('lambda.')).toEqual([]);
});
