import { expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../../infra/deployment-target.ts';
import { ARN_STAND_INS } from '../../../infra/grants/muster-resources.ts';
import { getFunctionGrants } from '../../../infra/grants.ts';
import { listPromoteRights } from '../../../infra/promote-rights.ts';
import { withZoneRole, ZONE_ROLE } from '../../../sandbox/world/zone-role.ts';
import { buildShape } from '../../sim/stories/shape.ts';

const FILE = buildShape(['aurora', 'ecs', 'stop']);

const listAssumers = (config: Config): readonly string[] =>
  MAIN_FUNCTIONS.flatMap((spec) =>
    getFunctionGrants(spec, createDeploymentTarget(config), ARN_STAND_INS)
      .filter(({ actions }) => actions.includes('sts:AssumeRole'))
      .map(({ resources }) => `${spec.name} ${resources.join()}`),
  );

test('only the functions that read a zone may assume its role', () => {
  expect(listAssumers(FILE)).toEqual([]);
  expect(listAssumers(withZoneRole(FILE))).toEqual(
    ['command', 'readiness', 'step-read-approval', 'step-preflight', 'step-promote-database', 'step-stop-writes'].map(
      (name) => `${name} ${ZONE_ROLE}`,
    ),
  );
});

test('the role is not among the rights that a promote needs', () => {
  expect(JSON.stringify(listPromoteRights(withZoneRole(FILE)))).not.toContain(ZONE_ROLE);
});
