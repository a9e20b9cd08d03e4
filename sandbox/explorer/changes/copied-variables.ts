import type { DescribeTaskDefinitionResponse } from '@aws-sdk/client-ecs';
import { SIDES, type Side } from '../../../core/base/side.ts';
import { listServicesOfKind } from '../../../core/compute/rules.ts';
import { getDatabaseRules, hasDatabase } from '../../../core/data/kinds.ts';
import type { RunningApplication } from '../../world/applications.ts';
import { sampleLoad } from '../../world/capacity.ts';
import type { Trouble } from '../stage.ts';

type Variables = Readonly<Record<string, string>>;

export function getEndpoint({ config, services }: RunningApplication, side: Side): string {
  const name = getDatabaseRules(config).parts.find((part) => part.side === side)?.name ?? '';
  return services.rds.endpointOf(config[side], name) ?? '';
}

/** Gives the application's tasks these variables in place of those that name a database. The simulated writes ignore them. */
export function setDatabaseVariables({ config, services }: RunningApplication, home: Variables, standby = home): void {
  const families = listServicesOfKind(config, 'ecs').flatMap((one) =>
    SIDES.map((side) => `${one[side].cluster}-${one[side].service}`),
  );
  const { operations } = services.ecs.service;
  const describe = operations['DescribeTaskDefinition'] as (input: never, call: unknown) => unknown;
  Object.assign(operations, {
    DescribeTaskDefinition: (input: never, call: { region: string }) => {
      const answer = structuredClone(describe(input, call)) as DescribeTaskDefinitionResponse;
      // All applications of an account share one ECS.
      if (!families.includes(answer.taskDefinition?.family ?? '')) return answer;

      const added = Object.entries(call.region === config.home ? home : standby);
      for (const container of answer.taskDefinition?.containerDefinitions ?? [])
        container.environment = [
          ...(container.environment ?? []).filter(({ value = '' }) => !/\.(rds|docdb)\./.test(value)),
          ...added.map(([name, value]) => ({ name, value })),
        ];
      return answer;
    },
  });
}

const namesDatabase: Trouble['fits'] = (config, isOwn) =>
  !isOwn && hasDatabase(config) && config.services.length > 0 && config.services.every(({ kind }) => kind === 'ecs');

/** People copy home's task definition to the standby, and readiness runs unless an operation postpones it. */
export const COPIED_VARIABLES: Readonly<Record<string, Trouble>> = {
  'address-copied': {
    fits: (config, isOwn) => !config.armed && namesDatabase(config, isOwn),
    begin: ({ app, world }) => {
      setDatabaseVariables(app, { DB_HOST: getEndpoint(app, 'home') });
      return sampleLoad(world);
    },
  },
  // They correct the address that the tasks use. An automatic failover must still happen.
  'address-left-over': {
    fits: namesDatabase,
    begin: ({ app, world }) => {
      const home = { DB_HOST: getEndpoint(app, 'home'), MIGRATIONS_DB_HOST: getEndpoint(app, 'home') };
      setDatabaseVariables(app, home, { ...home, DB_HOST: getEndpoint(app, 'standby') });
      return sampleLoad(world);
    },
  },
};
