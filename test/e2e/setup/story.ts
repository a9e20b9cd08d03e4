import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { SNS } from '@aws-sdk/client-sns';
import { findSetupStep, README_COMMANDS } from '../../cli/readme.ts';
import { getDirectOptions } from '../aws/moto.ts';
import { passDrill } from '../drill.ts';
import { promoteByForce, waitForOrder } from '../moves.ts';
import { listAliases } from '../parts/route53.ts';
import { getHandle, NAMES_BY_USER } from '../parts/slack.ts';
import { BOT_TOKEN, SIGNING_SECRET } from '../parts/slack-user.ts';
import { readStatus } from '../people.ts';
import { HOME, REGIONS, RESOLVER, SHOP_NAME, STANDBY } from '../shop.ts';
import type { World } from '../world.ts';
import { checkDebugFile } from './debug-file.ts';
import { BOOTSTRAP, HOME_ALARM, MUSTER, STOP, trackDeployments } from './deployments.ts';
import { Person, unwrap } from './person.ts';
import { checkReadinessHasRun, checkReport } from './report.ts';
import { checkTeamFilesKept, createRepository, editShop, runCommand } from './team.ts';
import { checkLedgerIntact, exportLedger, measureStack, sitOutOutage } from './trial.ts';

const PAGER = 'pager@example.com';

/** Follows the manual from an account without Muster to a trial, a drill and `move`. Then home is lost, and two people promote. */
export async function setUpAndPromote(world: World): Promise<void> {
  const takeDeployments = trackDeployments(world.front);
  await createRepository(world.archive ?? assert.fail('The scenario has no archive.'));
  await draftConfig();
  assert.deepEqual(takeDeployments(), [], 'setup has deployed without a yes.');
  const bootstrapCommand = await setUp(world);
  assert.deepEqual(takeDeployments(), [BOOTSTRAP, MUSTER, MUSTER]);
  await setUpHome(bootstrapCommand);
  assert.deepEqual(takeDeployments(), [BOOTSTRAP, HOME_ALARM]);
  assert.match(
    readFileSync('calls.jsonl', 'utf8'),
    /"muster-deploy-guard".*"dynamodb".*ResourceNotFoundException/,
    'The first deploy check should have run before the table existed.',
  );
  const { resourceCount, roleCount } = measureStack();
  assert.ok(resourceCount <= 150 && roleCount <= 30, 'The trial is too large.');

  // The debug file waits for home's answers about as long as the watch does.
  await sitOutOutage(world, () => checkDebugFile(['self-test']));
  const trialEvents = await exportLedger();

  await raiseToDrill();
  assert.deepEqual(takeDeployments(), [MUSTER]);
  assert.ok(measureStack().roleCount > roleCount, 'The deployment has added no step.');
  await passDrill(world);

  await subscribePager();
  await raiseToMove();
  assert.deepEqual(takeDeployments(), [STOP, MUSTER]);
  await checkByHand();
  assert.deepEqual(takeDeployments(), [], 'CDK has found a difference that setup had left.');

  await planPullRequest();
  assert.deepEqual(takeDeployments(), [], 'setup --plan has deployed.');
  await deployFromPipeline();
  assert.deepEqual(takeDeployments(), [MUSTER]);
  checkTeamFilesKept();

  assert.doesNotMatch(await readStatus(world), /not (known to be )?ready/i);
  const { confirmations, operation } = await promoteByForce(world, { firstOrder: await waitForOrder(world, HOME) });
  assert.notDeepEqual(confirmations, [], 'The promote has run without a second person.');
  assert.equal(await world.databases.query(STANDBY, 'select pg_is_in_recovery()'), 'f', 'The standby is no writer.');
  await checkLedgerIntact(trialEvents, operation);
  world.faults.lost = undefined;
  await checkDebugFile(['promote', 'drill', 'self-test']);
}

/** `setup` drafts the file, and the team says no to its plan, because the draft does not suit this network. */
async function draftConfig(): Promise<void> {
  const person = new Person(['email', PAGER], ['endpoint', 'cluster'], ['deploy', 'n']);
  await runCommand('muster setup --mode observe', { person, status: 3 });

  editShop({
    'verify.healthUrl': `https://${SHOP_NAME}/healthz`,
    // The draft names public resolvers, which this network lacks.
    'verify.resolvers': [RESOLVER],
  });
  checkReport(await runCommand('muster doctor --before-deploy'));
}

/** Returns the command that bootstraps home, which `--yes` has only printed. */
async function setUp({ slack }: World): Promise<string> {
  const handles = Object.keys(NAMES_BY_USER).map((id) => `@${getHandle(id)}`);
  const person = new Person(['botToken', BOT_TOKEN], ['approvers', handles.join(' ')]);
  const environment = { SLACK_SIGNING_SECRET: SIGNING_SECRET };
  const output = await runCommand('muster setup --yes', { person, environment, status: 3 });
  checkReport(output);
  checkReadinessHasRun(output);
  slack.requestUrl = parseRequestUrl(output);

  const text = unwrap(output);
  assert.ok(!text.includes(BOT_TOKEN), 'The terminal has shown the token.');
  assert.match(text, /The stack will have \d+ functions, 1 state machine/, 'setup has not stated the size.');
  assert.match(
    text,
    /do: [^✓!]*muster (adopt-record shop|setup --mode move)/,
    'The report does not advise the strategy stop.',
  );
  const homeLeft = new RegExp(`this is left: Home-${HOME}: .*?(cdk bootstrap \\S+/${HOME})`);
  return homeLeft.exec(text)?.[1] ?? assert.fail('setup has printed no bootstrap of home.');
}

async function setUpHome(bootstrapCommand: string): Promise<void> {
  await runCommand(bootstrapCommand);
  checkReport(await runCommand('muster setup --yes'));
  // Without a terminal and --yes, it fails if it finds anything to deploy.
  await runCommand('muster setup');
}

/** Returns the request URL of the Slack app that the printed link creates. */
function parseRequestUrl(output: string): string {
  const manifest = /manifest_json=(\S+)/.exec(output)?.[1] ?? assert.fail('setup has printed no link to Slack.');
  type Manifest = { settings: { interactivity: { request_url: string } } };
  return (JSON.parse(decodeURIComponent(manifest)) as Manifest).settings.interactivity.request_url;
}

/** The file has an edit that `setup` has not made, so CDK asks about the new rights too. */
async function raiseToDrill(): Promise<void> {
  editShop({ mode: 'drill' });
  await assert.rejects(runCommand('cdk deploy Muster --require-approval never'), /observeOnly.*remove this key/);

  const smokeTest = { kind: 'http', name: 'front-page', url: `https://${SHOP_NAME}/`, contains: STANDBY };
  editShop({ mode: 'observe', 'drill.scaleOut_percent': 100, 'drill.smokeTests': [smokeTest] });
  const person = new Person(['deploy', 'y'], ['cdk', 'y']);
  checkReport(await runCommand(README_COMMANDS.drill, { person }));
}

/** Stands for the click in AWS's e-mail. moto leaves out a template's subscriptions. */
async function subscribePager(): Promise<void> {
  for (const region of REGIONS) {
    const sns = new SNS(getDirectOptions(region));
    const { Topics = [] } = await sns.listTopics({});
    for (const { TopicArn } of Topics) await sns.subscribe({ TopicArn, Protocol: 'email', Endpoint: PAGER });
  }
}

/** `setup` changes the drafted `record` to `stop`, because no record can change while us-east-1 is lost. */
async function raiseToMove(): Promise<void> {
  const person = new Person(
    ['writeUrl', `https://${SHOP_NAME}/muster/check-write`],
    ...Object.keys(NAMES_BY_USER).map((id) => ['identity', `arn:aws:iam::123456789012:user/${getHandle(id)}`] as const),
    ['deploy', 'y'],
    ['record', 'yes'],
  );
  const output = await runCommand(README_COMMANDS.move, { person });
  checkReport(output);
  assert.doesNotMatch(output, /^READY, EXCEPT.*/m, 'shop is not known to be ready.');
  checkReadinessHasRun(output);
  assert.deepEqual((await listAliases()).map(({ Failover }) => Failover).sort(), ['PRIMARY', 'SECONDARY']);
}

/** The plan reads the deployed configuration from the ZIP file that CDK has uploaded. */
async function planPullRequest(): Promise<void> {
  editShop({ bake_minutes: 45 });
  const plan = unwrap(await runCommand(findSetupStep('pull-request.yaml')));
  assert.match(plan, /It adds or changes: ~ applications\.shop\.bake_minutes: 30 → 45 To deploy/);
  assert.doesNotMatch(plan, /REMOVES|Signature|Another version/);
}

async function deployFromPipeline(): Promise<void> {
  const output = await runCommand(findSetupStep('deploy-muster.yaml'));
  assert.match(output, /bake_minutes: 30 → 45/);
  checkReport(output);
  assert.match(await runCommand('muster setup --plan'), /No difference/);
}

/** The commands that `setup` runs for the team agree that nothing is left. */
async function checkByHand(): Promise<void> {
  await runCommand('cdk deploy --all --require-approval never');
  assert.match(await runCommand('muster adopt-record shop --yes'), /is there already/);

  const report = await runCommand('muster doctor --verbose');
  checkReport(report);
  assert.match(report, /✓ the ledger's policy refuses events from other roles/, 'doctor has not accepted the policy.');
}
