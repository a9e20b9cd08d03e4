import type { Config } from '../../core/base/config/schema.ts';
import type { Scenario } from '../rehearsal/scenario.ts';
import { changeShop } from '../rehearsal/scenarios/aws.ts';
import { isExample, ownScenarios } from '../rehearsal/scenarios/own.ts';
import { listPastOutages } from '../rehearsal/scenarios/partial.ts';
import { PROMOTE_SCENARIOS } from '../rehearsal/scenarios.ts';
import { withReplaceableReplica } from '../world/databases.ts';
import { listLowered } from '../world/modes.ts';

/** The facts that people have at the start of a scenario. No briefing says what to do. */
const BRIEFINGS: Readonly<Record<string, string>> = {
  'home-region-lost':
    'It is three in the morning, and us-east-1 has stopped answering. Users cannot reach the shop. You are on call, and two colleagues can approve.',
  'replication-lag-high':
    'us-east-1 is lost in the middle of a busy hour. The database in us-west-2 was behind when it happened. Find out what a move costs before you agree to it.',
  'tasks-wont-start':
    'us-east-1 is lost, and many companies move to us-west-2 at the same time. AWS may not have room for all of them. Get the shop’s users served again.',
  'only-apis-dead':
    'The AWS APIs of us-east-1 fail, and alarms ring. A colleague wants to move the shop at once. Decide what is best for its users.',
  'failover-hangs':
    'us-east-1 is lost, and it is not a good day for Aurora either. The move begins like every drill. Stay with it until users can order again.',
  planned:
    'All is well. The power supply of us-east-1 is serviced tomorrow, and the shop should be in us-west-2 by then. Move it without losing an order.',
  group:
    'us-east-1 is lost, and with it several applications that depend on each other. They form the group “all”. Get their users served again.',
  'armed-home-lost':
    'us-east-1 is lost while your team sleeps. The shop is armed, so Muster may move it by itself. You are the first to wake up.',
  replica:
    'us-east-1 is lost. This time the shop’s database is an RDS instance with a read replica in us-west-2. Find out what a move means for the failback.',
  'partial-outage':
    'More than half of the shop’s requests fail in us-east-1, and its database is well. Some users can still order. Decide what is best for all of them.',
  'own-steps':
    'us-east-1 is lost. Your team has added steps of its own to the move, and one of them needs a person. Stay with it until users can order again.',
};

/** A replica's failback leaves no standby. With `replaceStandby`, Muster offers a button that rebuilds it. */
function withWayOn(scenario: Scenario): Scenario {
  const { name, config: change } = scenario;
  if (name !== 'replica' || change === undefined) return scenario;
  return { ...scenario, config: (example) => changeShop(change(example), withReplaceableReplica) };
}

/**
 * Returns the scenarios that the browser UI offers: the example's scenarios that have a briefing, or those generated
 * for a team's own configuration. The past outages of AWS follow.
 */
export function offeredScenarios(config: Config): readonly Scenario[] {
  const [application = '', app] = Object.entries(config.applications)[0] ?? [];
  const scenarios =
    isExample(config) && !listLowered(config).includes('shop')
      ? Object.keys(BRIEFINGS)
          .flatMap((name) => PROMOTE_SCENARIOS.find((one) => one.name === name) ?? [])
          .map(withWayOn)
      : ownScenarios(config, application);
  return [...scenarios, ...(app === undefined ? [] : listPastOutages(application, app))];
}

export const briefingOf = ({ name, says, people }: Scenario): string =>
  (PROMOTE_SCENARIOS.some((one) => one.people === people) ? BRIEFINGS[name] : undefined) ?? `${says}.`;
