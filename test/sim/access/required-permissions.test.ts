import { test } from 'vitest';
import { expectCallsAllowed } from '../../infra/denied-calls.ts';
import { UNPLAYED_SCENARIOS } from '../../infra/judged-scenarios.ts';
import { recordedNeeds } from '../../infra/recorded-calls.ts';

test.each(UNPLAYED_SCENARIOS)('the deployed policies allow every call in the scenario $name', async (scenario) =>
  expectCallsAllowed(await recordedNeeds(scenario)),
);
