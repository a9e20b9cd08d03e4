import { expect, test } from 'vitest';
import { operationView } from '../../../sandbox/ports/state.ts';
import { playListedScenario } from '../../sim/runs.ts';

/** The fields of `state` in GET /operations at commit 130dee12, by the path to their object. */
const RELEASED = {
  '': `id application plan planHash facts rounds steps notes database noReturn closedBy abort undone inFlight size ended
    terms tool readiness choices replaced requester requesterSlack channel draftedAt requestedAt reason notCounted override
    lockedSince fence fenceActed fenceLifted home homeStates homeAnsweredAt homeOpenedAt homeRestored scaledIn rescue`,
  'rounds.0': 'round planHash askedAt askedBy deadline why isRenewal plan facts nonce paged votes decision',
  'rounds.0.decision': 'what by at',
  'rounds.0.votes.0': 'identity slackUser choice at reason step pausedAt',
  'steps.0': 'step status region startedAt endedAt outcome detail data acted cancelled pause looked resumedAt retries',
  database: 'step writer movement says at before',
  noReturn: 'act at how',
  'homeStates.0': 'at is',
  ended: 'outcome why at report',
};

test('GET /operations keeps the released names of the fields, and shows no task token', async () => {
  const { world, result } = await playListedScenario('home-region-lost');
  const { state } = operationView(world, result.operation ?? '') as { state: object };
  for (const [path, fields] of Object.entries(RELEASED))
    for (const field of fields.split(/\s+/)) expect(state).toHaveProperty(path === '' ? field : `${path}.${field}`);
  expect(JSON.stringify(state)).not.toMatch(/"(token|taskToken)"/);
});
