import { loadConfigOrExample } from '../../cli/artifacts.ts';
import type { Scenario } from '../../sandbox/rehearsal/scenario.ts';
import { listIsolationScenarios } from '../../sandbox/rehearsal/scenarios/isolation.ts';
import { DRILL_SCENARIOS, FAILBACK_SCENARIOS, PROMOTE_SCENARIOS } from '../../sandbox/rehearsal/scenarios.ts';
import { getShopScenario } from '../sim/both-regions.ts';
import { BLOG_DRILL_SCENARIO } from './blog-drill-scenario.ts';
import { DATABASE_SCENARIOS } from './database-scenarios.ts';
import {
  READINESS_AFTER_ROTATION_SCENARIO,
  READINESS_OF_CONTROLS_SCENARIO,
  READINESS_OF_HOSTS_SCENARIOS,
  READINESS_SCENARIO,
} from './readiness-scenario.ts';
import { PIN_REMINDER_SCENARIO, REMINDERS_SCENARIO } from './reminders-scenario.ts';
import { SELF_TEST_SCENARIO } from './self-test-scenario.ts';
import { READINESS_OF_SWITCHES_SCENARIOS } from './switch-readiness-scenarios.ts';

const example = await loadConfigOrExample();
const LISTED = [...PROMOTE_SCENARIOS, ...FAILBACK_SCENARIOS, ...DRILL_SCENARIOS];

/** Their tests play them with another seed, or with changes. */
const VARIED = [
  'home-wakes-up-later',
  'execution-dies',
  'standby-targets-unhealthy',
  'only-apis-silent',
  'partial-outage',
  'control-planes-down',
  'locked-by-people',
  'expired',
  'forged-vote',
  'one-approver-only',
  'requester-approves-self',
  'two-accounts-one-person',
];

/** The scenarios that no test gives to `playListedScenario` of test/sim/runs.ts, which would judge their calls. */
export const UNPLAYED_SCENARIOS: readonly Scenario[] = [
  ...LISTED.filter(({ name }) => VARIED.includes(name)),
  BLOG_DRILL_SCENARIO,
  ...DATABASE_SCENARIOS,
  READINESS_SCENARIO,
  READINESS_OF_CONTROLS_SCENARIO,
  READINESS_AFTER_ROTATION_SCENARIO,
  ...READINESS_OF_HOSTS_SCENARIOS,
  ...READINESS_OF_SWITCHES_SCENARIOS,
  REMINDERS_SCENARIO,
  PIN_REMINDER_SCENARIO,
  ...listIsolationScenarios('shop').filter(({ name }) => name === 'isolated-needs-home'),
  getShopScenario(example, 'standby-recovers'),
  getShopScenario(example, 'both-way-back'),
  SELF_TEST_SCENARIO,
];

/** The scenarios whose calls show which permissions Muster needs. */
export const JUDGED_SCENARIOS: readonly Scenario[] = [...new Set([...LISTED, ...UNPLAYED_SCENARIOS])];
