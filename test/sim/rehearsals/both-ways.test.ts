import { describe, expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import type { SdkTransport } from '../../../cli/built.ts';
import type { Scenario } from '../../../sandbox/rehearsal/scenario.ts';
import { anotherAccount } from '../../../sandbox/rehearsal/scenarios/accounts.ts';
import { throttled } from '../../../sandbox/rehearsal/scenarios/aws.ts';
import { homeRegionLost } from '../../../sandbox/rehearsal/scenarios/basic.ts';
import { workers } from '../../../sandbox/rehearsal/scenarios/workers.ts';
import type { CallRecord } from '../../../simulator/aws/faults.ts';
import { rehearseOrThrow } from '../rehearsed.ts';

/** What an SDK adds to a request: its own name, and the checksum and length of a body. */
function callOf({ userAgent: _, input, ...call }: CallRecord): object {
  const { ContentLength: _length, ChecksumCRC32: _sum, ChecksumAlgorithm: _algorithm, ...asked } = input;
  return { ...call, input: asked };
}

/** All that a run leaves behind, in the order in which it happened. */
async function play(scenario: Scenario, seed: string, way: SdkTransport) {
  const { config, artifacts } = await loadScenarioDeployment(await loadConfigOrExample(), scenario, way);
  const { result, world } = await rehearseOrThrow({ scenario, seed, config, artifacts });
  return {
    result,
    calls: world.calls.map(callOf),
    ledger: [...world.ledger()],
    messages: world.slack.workspace.messages.in(config.slack.channel),
    // Where code stands in a bundle is told by stack traces only.
    log: world.lambda.logs.map(({ message, ...line }) => ({ ...line, message: message.replace(/"trace":.*/s, '') })),
  };
}

describe('the simulator’s HTTP and in-process transports', () => {
  test.each([
    ['home-region-lost', homeRegionLost, '2'],
    ['another-account', anotherAccount, '1'],
    ['throttled', throttled, '1'],
    ['workers', workers, '1'],
  ] as const)('%s gives the same calls and result over HTTP and in process', async (_, scenario, seed) => {
    const [wire, direct] = [await play(scenario, seed, 'wire'), await play(scenario, seed, 'direct')];
    expect(direct.calls).toEqual(wire.calls);
    expect(direct).toEqual(wire);
  });
});
