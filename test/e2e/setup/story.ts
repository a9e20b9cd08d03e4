import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Front } from '../aws/front.ts';
import { promoteByForce, waitForOrder } from '../moves.ts';
import { listAliases } from '../parts/route53.ts';
import { CHANNEL_NAME, NAMES_BY_USER } from '../parts/slack.ts';
import { BOT_TOKEN, SIGNING_SECRET } from '../parts/slack-user.ts';
import { readStatus } from '../people.ts';
import { HOME, RESOLVER, SHOP_NAME, STANDBY } from '../shop.ts';
import { narrate } from '../support.ts';
import type { World } from '../world.ts';
import { checkDebugFile } from './debug-file.ts';
import { createRepository, editConfig, editShop, runCommand } from './team.ts';
import { checkLedgerIntact, exportLedger, measureStack, sitOutOutage } from './trial.ts';

interface Deployment {
  readonly stack: string;
  /** How often the deploy check answered CloudFormation during it. A refusal fails the deployment. */
  readonly checks: number;
}

const BOOTSTRAP: Deployment = { stack: 'CDKToolkit', checks: 0 };
const CHECKED_MUSTER: Deployment = { stack: 'muster', checks: 1 };

/** Follows the README and docs/start/try.md from a trial to `mode: move`. Then home is lost, and two people promote. */
export async function setUpAndPromote(world: World): Promise<void> {
  const takeDeployments = trackDeployments(world.front);
  await createRepository(world.archive ?? assert.fail('The scenario has no archive.'));
  await draftConfig();
  const bootstrapCommand = await setUp(world);
  assert.deepEqual(takeDeployments(), [BOOTSTRAP, CHECKED_MUSTER, CHECKED_MUSTER]);
  await setUpHome(bootstrapCommand);
  assert.deepEqual(takeDeployments(), [BOOTSTRAP, { stack: 'muster-home', checks: 0 }]);
  assert.match(
    readFileSync('calls.jsonl', 'utf8'),
    /"muster-deploy-guard".*"dynamodb".*ResourceNotFoundException/,
    'The first deploy check should have run before the table existed.',
  );
  const { resourceCount, roleCount } = measureStack();
  assert.ok(resourceCount <= 150 && roleCount <= 30, 'The trial is too large.');

  await sitOutOutage(world);
  await checkDebugFile(['self-test']);
  const trialEvents = await exportLedger();

  await raiseToMove();
  assert.deepEqual(takeDeployments(), [{ stack: 'muster-stop', checks: 0 }, CHECKED_MUSTER]);
  assert.ok(measureStack().roleCount > roleCount, 'The deployment has added no step.');

  await readStatus(world);
  const { confirmations, operation } = await promoteByForce(world, { firstOrder: await waitForOrder(world, HOME) });
  assert.notDeepEqual(confirmations, [], 'The promote has run without a second person.');
  assert.equal(await world.databases.query(STANDBY, 'select pg_is_in_recovery()'), 'f', 'The standby is no writer.');
  await checkLedgerIntact(trialEvents, operation);
  await checkDebugFile(['promote', 'self-test']);
}

/** Returns a function that returns the deployments that have succeeded since its last call. */
function trackDeployments({ calls, deployments }: Front): () => readonly Deployment[] {
  const ended: Deployment[] = [];
  let checks = 0;
  deployments.on('begun', () => {
    checks = 0;
  });
  calls.on('answered', ({ action }) => {
    if (action.startsWith('PUT /answers/')) checks += 1;
  });
  deployments.on('ended', (stack) => {
    ended.push({ stack, checks });
    narrate(`CDK has deployed ${stack}${checks > 0 ? ', after its deploy check' : ''}`);
  });
  return () => ended.splice(0);
}

async function draftConfig(): Promise<void> {
  const approvers = Object.values(NAMES_BY_USER).map((name) => `--approver '${name}'`);
  await runCommand(`muster init --mode observe --home ${HOME} --standby ${STANDBY} ${approvers.join(' ')}`);
  editShop({
    'verify.healthUrl': `https://${SHOP_NAME}/healthz`,
    'verify.writeUrl': `https://${SHOP_NAME}/muster/check-write`,
    // The draft names public resolvers, which this network lacks.
    'verify.resolvers': [RESOLVER],
  });
  checkReport(await runCommand('muster doctor --before-deploy'));
}

/** Returns the command that bootstraps home, which `--yes` has only printed. */
async function setUp({ slack }: World): Promise<string> {
  const secrets = { SLACK_SIGNING_SECRET: SIGNING_SECRET, SLACK_BOT_TOKEN: BOT_TOKEN };
  const output = await runCommand(`muster setup --yes --channel ${CHANNEL_NAME}`, secrets);
  checkReport(output);
  assert.match(output, /The stack will have \d+ functions, 1 state machine/, 'setup has not stated the size.');
  assert.match(output, /do: .*muster adopt-record shop/, 'The report does not advise the strategy stop.');
  assert.match(output, /minutes for the readiness checks\.\n+(?!\n|Warning)/, 'The readiness checks have not run.');
  slack.requestUrl = parseRequestUrl(output);
  assert.match(output, /Home-\S+ is not deployed, because \S+ has no CDK bootstrap/, 'setup has not warned of home.');
  return (
    new RegExp(`cdk bootstrap \\S+/${HOME}`).exec(output)?.[0] ?? assert.fail('setup has printed no bootstrap of home.')
  );
}

async function setUpHome(bootstrapCommand: string): Promise<void> {
  await runCommand(bootstrapCommand);
  checkReport(await runCommand('muster setup --yes'));
  // A further run must find nothing to deploy.
  assert.doesNotMatch(await runCommand('muster setup --yes'), /Only the stack Home-/);
}

/** Returns the request URL of the Slack app that the printed link creates. */
function parseRequestUrl(output: string): string {
  const manifest = /manifest_json=(\S+)/.exec(output)?.[1] ?? assert.fail('setup has printed no link to Slack.');
  type Manifest = { settings: { interactivity: { request_url: string } } };
  return (JSON.parse(decodeURIComponent(manifest)) as Manifest).settings.interactivity.request_url;
}

/** Changes the drafted `record` to `stop` as docs/start/traffic.md says, because no record can change while us-east-1 is lost. */
async function raiseToMove(): Promise<void> {
  editShop({
    mode: 'move',
    'traffic.strategy': 'stop',
    'traffic.flag': { bucket: 'muster-flag-outside', key: 'shop/standby-is-active' },
    'traffic.healthCheckId': 'pending',
    'traffic.recordsInStack': false,
  });
  await assert.rejects(runCommand('cdk deploy Muster --require-approval never'), /observeOnly.*remove this key/);
  editConfig((config) => config.deleteIn(['deployment', 'observeOnly']));

  const outputs = await runCommand('cdk deploy Stop --require-approval never');
  const id = /HealthCheckOf\w+ = (\S+)/.exec(outputs)?.[1] ?? assert.fail('Stop has no output for its health check.');
  editShop({ 'traffic.healthCheckId': id });
  await runCommand('cdk deploy Muster --require-approval never');
  await runCommand('muster adopt-record shop --yes');
  assert.deepEqual((await listAliases()).map(({ Failover }) => Failover).sort(), ['PRIMARY', 'SECONDARY']);

  const report = await runCommand('muster doctor --verbose');
  checkReport(report);
  assert.match(report, /✓ the ledger's policy refuses events from other roles/, 'doctor has not accepted the policy.');
}

/** Throws unless the report says READY. `setup` ends with status 0 whatever its report says. */
function checkReport(output: string): void {
  const objections = output.match(/^ {2}[✗?] .*/gm) ?? [];
  assert.ok(objections.length === 0, `The report objects:\n${objections.join('\n')}`);
  const counts = /^(\d+ ✓.*)\nREADY\b/m.exec(output)?.[1];
  assert.ok(counts !== undefined, `The report does not say READY:\n${output.slice(-1500)}`);
  narrate(`The report says READY: ${counts}`);
}
