import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { getMode } from '../../../core/base/mode.ts';
import { listOwnStacks } from '../../../core/deploy-check/own-stacks.ts';
import { MAIN_FUNCTIONS } from '../../../core/flows/functions.ts';
import { createDeploymentTarget } from '../../../infra/deployment-target.ts';
import { listChangingActions } from '../../../infra/grants/grant.ts';
import { getApplicationGrants } from '../../../infra/grants.ts';
import { openAccount, parse, type Run } from './account.ts';

const MODES = ['observe', 'drill', 'move'];
const [STOP, MUSTER, EKS_HOME, EKS_STANDBY, HOME] = [
  'Stop',
  'Muster',
  'Eks-us-east-1',
  'Eks-eu-central-1',
  'Home-us-east-1',
] as const;

/** An application on EKS whose home is us-east-1, so that it has a stack of each kind in the mode `move`. */
const MOVE = readFileSync('examples/configs/eks.yaml', 'utf8').replaceAll('eu-west-1', 'us-east-1');
const DRILL = MOVE.replace('    home: us-east-1', '    mode: drill\n    home: us-east-1');
const withStop = (id: string, interval_s = 10): string =>
  MOVE.replace(
    'strategy: record',
    `strategy: stop
      recordsInStack: false
      flag: { bucket: flags, key: pay }
      healthCheckId: ${id}
      interval_s: ${interval_s}`,
  );
const CHECK_ID = '5d1f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f';
const READY = withStop(CHECK_ID);

interface Change {
  readonly name: string;
  readonly file: string;
  readonly deployed?: string;
  readonly mode?: Run['mode'];
  readonly order: readonly string[];
}

const CHANGES: readonly Change[] = [
  { name: 'a first deployment', file: withStop('pending-pay'), order: [STOP, MUSTER, EKS_HOME, EKS_STANDBY, HOME] },
  { name: '--mode move', file: DRILL, deployed: DRILL, mode: ['move'], order: [STOP, EKS_HOME, EKS_STANDBY, MUSTER] },
  { name: '--mode drill', file: READY, deployed: READY, mode: ['drill'], order: [MUSTER, EKS_HOME, EKS_STANDBY] },
  {
    name: 'an edit that every stack has',
    file: `${READY}deployment: { tags: { team: pay } }\n`,
    deployed: READY,
    order: [EKS_HOME, EKS_STANDBY, MUSTER, STOP, HOME],
  },
  { name: 'a new health check', file: withStop(CHECK_ID, 30), deployed: READY, order: [MUSTER, STOP, MUSTER] },
];

const listRights = (config: Config | undefined): readonly string[] =>
  config === undefined
    ? []
    : MAIN_FUNCTIONS.flatMap(({ name }) => getApplicationGrants(name, createDeploymentTarget(config))).flatMap(
        listChangingActions,
      );

const getRank = (config: Config | undefined): number =>
  config === undefined ? -1 : MODES.indexOf(getMode(config.applications['pay']));

describe.each(CHANGES)('$name', ({ file, deployed, mode, order }) => {
  const toRuns = (ids: readonly string[]): string[] => ids.map((id) => `deploy ${id}`);
  const agree = { answer: 'y', ...(mode && { mode }) };

  /** Ends a run early, checks what it has left, and expects a plain `setup` to deploy the rest. */
  async function play(run: Run, status: number | undefined, doneCount: number): Promise<void> {
    const account = openAccount(file, deployed);
    const before = deployed === undefined ? undefined : parse(deployed);
    const first = await account.setUp({ ...agree, ...run });
    expect(first.status, first.said).toBe(status);
    expect(first.runs).toEqual(toRuns(order.slice(0, doneCount + (run.refused ? 1 : 0))));

    // Muster has a right only if it had it before, or the plan has named it.
    const lists = first.said.matchAll(/^ {2}\+ (.*?) on /gm);
    const shown = [...lists].flatMap(([, added = '']) => added.split(', '));
    const allowed = new Set([...listRights(before), ...shown]);
    const muster = account.findDeployed(MUSTER);
    expect(listRights(muster).filter((action) => !allowed.has(action))).toEqual([]);
    const shownMode = /pay(?:: mode|\.mode: \w+ →) (\w+)/.exec(first.said)?.[1];
    const shownRank = shownMode === undefined ? getRank(before) : MODES.indexOf(shownMode);
    for (const id of [EKS_HOME, EKS_STANDBY]) {
      const rank = getRank(account.findDeployed(id));
      expect(rank).toBeLessThanOrEqual(Math.max(getRank(before), shownRank));
      // No driver has less than Muster may ask of it.
      if (before !== undefined) expect(rank).toBeGreaterThanOrEqual(getRank(muster));
    }
    expect(JSON.stringify(muster ?? {})).not.toContain('pending-');

    const next = await account.setUp({ answer: 'y' });
    expect(next, next.said).toMatchObject({ status: 0, runs: toRuns(order.slice(doneCount)) });
    const config = parse(account.readFile());
    expect(listOwnStacks(config).filter(({ id }) => !account.isCurrent(id))).toEqual([]);
    expect(getRank(config)).toBe(shownRank);
  }

  test('one yes deploys each stack that differs, in the safe order', async () => {
    const account = openAccount(file, deployed);
    const { status, runs, said } = await account.setUp(agree);
    expect({ status, runs }, said).toEqual({ status: 0, runs: toRuns(order) });
    expect(said.match(/\[y\/N\]/g)).toHaveLength(1);
    expect(await account.setUp()).toMatchObject({ status: 0, runs: [] });
  });

  const stacks = [...new Set(order)];
  test.each(stacks)('after Ctrl-C behind %s, the next run finishes', async (id) => {
    await play({ endsAfter: id }, undefined, order.indexOf(id) + 1);
  });

  test.each(stacks)('after a failure of %s, the next run finishes', async (id) => {
    await play({ refused: `deploy ${id}` }, id === HOME ? 3 : 1, order.indexOf(id));
  });
});

test('with --yes, CDK does not ask when Muster learns the id of a new health check', async () => {
  const { calls } = await openAccount(withStop(CHECK_ID, 30), READY).setUp({ flags: { yes: true } });
  expect(calls.at(-1)).toBe('deploy Muster --require-approval never');
  expect(calls).toHaveLength(3);
});
