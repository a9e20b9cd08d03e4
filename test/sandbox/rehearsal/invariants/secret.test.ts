import { expect, test } from 'vitest';
import { withSecretHeaders } from '../../../../sandbox/explorer/settings/closed-settings.ts';
import { PASSWORD_VARIABLE, USER_DATA } from '../../../../sandbox/world/password.ts';
import { STANDBY } from '../../world/bare-world.ts';
import { planOf, Stage } from './stage.ts';

function post({ world: { config, slack } }: Stage, text: string): void {
  const { messages, spec } = slack.workspace;
  messages.post({
    channel: config.slack.channel,
    user: spec.botUserId,
    fromApp: true,
    by: 'muster-notify',
    text,
    blocks: [],
  });
}

const OUTPUTS: Readonly<Record<string, (stage: Stage, text: string) => unknown>> = {
  'a message': post,
  'the ledger': (stage, record) => {
    const plan = planOf('failover');
    stage.drafted({ ...plan, traffic: { ...plan.traffic, record } });
  },
  's3:PutObject': (stage, text) =>
    stage.call('muster-report', STANDBY, 's3', 'PutObject', {
      ...stage.flag(),
      Key: 'report',
      Body: Buffer.from(text),
    }),
  'the log of muster-watch': (stage, message) => {
    const { logs } = stage.world.lambda;
    Object.assign(logs, { [logs.length]: { functionName: 'muster-watch', message } });
    post(stage, 'All is well');
  },
};

test.each(Object.entries(OUTPUTS))(
  'leaking a secret header’s name or value into %s is a violation',
  async (place, write) => {
    const listLeaks = async (text: string): Promise<readonly string[]> => {
      const stage = new Stage({}, [], withSecretHeaders);
      await write(stage, text);
      return stage.violations().filter((violation) => violation.includes(`secret-stays-secret: ${place}`));
    };
    expect(await listLeaks('got simulated-secret')).toHaveLength(1);
    expect(await listLeaks('X-Simulated-Pass')).toHaveLength(1);
    expect(await listLeaks('shop/muster-headers')).toEqual([]);
  },
);

test.each(Object.entries(OUTPUTS))('leaking a workload’s password into %s is a violation', async (place, write) => {
  const listLeaks = async (text: string): Promise<readonly string[]> => {
    const stage = new Stage();
    await write(stage, text);
    return stage.violations().filter((violation) => violation.includes(`secret-stays-secret: ${place}`));
  };
  expect(await listLeaks(`got ${PASSWORD_VARIABLE.value}`)).toHaveLength(1);
  expect(await listLeaks(USER_DATA)).toHaveLength(1);
  expect(await listLeaks(PASSWORD_VARIABLE.name)).toEqual([]);
});
