import { beforeAll, expect, test } from 'vitest';
import { loadConfigOrExample } from '../../cli/artifacts.ts';
import { SUCCESSOR_TAG } from '../../core/data/newest-data.ts';
import { MAIN_FUNCTIONS } from '../../core/flows/functions.ts';
import { changeShop } from '../../sandbox/rehearsal/scenarios/aws.ts';
import { listScenariosByKind } from '../../sandbox/rehearsal/scenarios/by-kind.ts';
import { withReplica } from '../../sandbox/world/databases.ts';
import { type Asked, evaluate } from '../../simulator/aws/policy-evaluator.ts';
import { filledIn } from './call-rights.ts';
import { type Recording, recordedNeeds } from './recorded-calls.ts';
import { knownOf, synthesize, type Template } from './template.ts';

const STANDBY_ARN = 'arn:aws:rds:us-west-2:111122223333:db:shop-usw2';
const TAGGED = { [`aws:ResourceTag/${SUCCESSOR_TAG}`]: 'arn:aws:rds:us-east-1:111122223333:db:shop-use1' };

let recording: Recording;
let withKey: Template;
let withoutKey: Template;

beforeAll(async () => {
  const example = await loadConfigOrExample();
  const scenario = listScenariosByKind(example, ['shop']).find(({ name }) => name === 'after-failback');
  recording = await recordedNeeds(scenario ?? expect.unreachable());
  withKey = (await synthesize(recording.config)).muster;
  withoutKey = (await synthesize(changeShop(example, withReplica))).muster;
}, 600_000);

const listAllowed = (template: Template, action: string, context: Asked['context'] = {}): readonly string[] =>
  MAIN_FUNCTIONS.map(({ name }) => name).filter(
    (name) => evaluate(template.grantsOf(`muster-${name}`), { action, resource: STANDBY_ARN, context }).allowed,
  );

test('the roles allow every call that `reprotect` makes to rebuild the standby', () => {
  const known = knownOf(withKey);
  const needed = recording.needed.map((asked) => ({ ...asked, resource: filledIn(asked.resource, known) }));
  expect(needed).toContainEqual(expect.objectContaining({ action: 'rds:DeleteDBInstance', resource: STANDBY_ARN }));
  const denied = needed.filter((asked) => {
    const context = { ...asked.context, ...(asked.by === 'step-delete-stale' && TAGGED) };
    return !evaluate(withKey.grantsOf(`muster-${asked.by}`), { ...asked, context }).allowed;
  });
  expect(denied).toEqual([]);
});

test.each(['rds:DeleteDBInstance', 'rds:ModifyDBInstance'])(
  '%s on the standby requires both the muster.yaml opt-in and the resource tag',
  (action) => {
    expect(listAllowed(withKey, action, TAGGED)).toEqual(['step-delete-stale']);
    expect(listAllowed(withKey, action)).toEqual([]);
    expect(listAllowed(withoutKey, action, TAGGED)).toEqual([]);
  },
);

test('only the `promote-database` step may tag the standby as stale', () => {
  const listTaggers = (key: string) => listAllowed(withKey, 'rds:AddTagsToResource', { 'aws:TagKeys': [key] });
  expect(listTaggers(SUCCESSOR_TAG)).toEqual(['step-promote-database']);
  expect(listTaggers(SUCCESSOR_TAG.toUpperCase())).toEqual([]);
  expect(listTaggers('team')).toEqual(['step-recreate-home']);
});
