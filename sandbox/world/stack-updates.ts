import type { Config } from '../../core/base/config/schema.ts';
import { getDeployedFunctionName, NAME_PREFIX } from '../../core/base/names.ts';
import type { Clock } from '../../simulator/clock.ts';
import type { Lambda } from '../../simulator/lambda/functions.ts';
import type { Host } from '../../simulator/network/hosts.ts';
import type { WireRequest } from '../../simulator/wire.ts';
import type { Artifacts, Deployment } from './deployment.ts';

/** The outcome of `cdk deploy Muster`. `why` is the reason that CloudFormation shows. */
type Deployed = { readonly ok: true } | { readonly ok: false; readonly why: string };

export interface StackUpdates extends Host {
  readonly host: string;
  /** Deploys the scenario's `redeploys` configuration. `override` is the value of `-c deployDuringOperation`. */
  deploy(override?: string): Promise<Deployed>;
  /** The outcomes of all deployments so far. */
  readonly deployed: readonly Deployed[];
  /** When each deployment that passed its check replaced the functions. */
  readonly replacedAt_ms: readonly number[];
  /** Returns the configuration that the functions run with now. */
  getDeployedConfig(): Config;
}

interface StackUpdateLinks {
  readonly clock: Clock;
  readonly lambda: Lambda;
  readonly artifacts: Artifacts;
  readonly config: Config;
  readonly deployment: Deployment;
  readonly accountId: string;
}

const GUARD = 'deploy-guard';
/** Until CloudFormation has updated a function, and until it hears of it. */
const UPDATE_MS = 8_000;
/** `ServiceTimeout` of infra/constructs/deploy-check.ts. */
const PATIENCE_MS = 120_000;

/**
 * Simulates stack updates in CloudFormation's order: update the deploy guard's function, create the new check that
 * calls it, update everything else, and delete the old check. If the guard refuses, its function is rolled back and
 * nothing else changes. An update deletes no function and no state machine.
 */
export function createStackUpdates(links: () => StackUpdateLinks, region: string): StackUpdates {
  const host = `cloudformation-custom-resource-response-${region.replaceAll('-', '')}.s3.${region}.amazonaws.com`;
  const waiting = new Map<string, (answer: Answer) => void>();
  const deployed: Deployed[] = [];
  const replacedAt_ms: number[] = [];
  const asks = createAsking(links, region, host, waiting);
  const update = async (override: string | undefined): Promise<Deployed> => {
    const { clock, artifacts, config, deployment } = links();
    const { next } = artifacts;
    if (next === undefined) throw new Error('this scenario deploys nothing: give it redeploys');
    const check = `DeployCheck${deployed.length + 1}`;
    deployment.define(next.config, next.artifacts, (name) => name === GUARD);
    await clock.sleep(UPDATE_MS);
    const answer = await asks('Create', check, override);
    if (answer.Status !== 'SUCCESS') {
      await asks('Delete', check);
      deployment.define(config, artifacts, (name) => name === GUARD);
      return { ok: false, why: answer.Reason ?? '' };
    }
    await clock.sleep(UPDATE_MS);
    deployment.define(next.config, next.artifacts, (name) => name !== GUARD);
    deployment.defineMachines(next.config, next.artifacts);
    replacedAt_ms.push(clock.now_ms());
    await asks('Delete', 'DeployCheck0');
    return { ok: true };
  };
  return {
    host,
    region,
    deployed,
    replacedAt_ms,
    getDeployedConfig: () => {
      const { artifacts, config } = links();
      return replacedAt_ms.length === 0 ? config : (artifacts.next?.config ?? config);
    },
    deploy: async (override) => {
      const outcome = await update(override);
      deployed.push(outcome);
      return outcome;
    },
    respond: (request) => take(request, waiting),
  };
}

interface Answer {
  readonly Status: 'SUCCESS' | 'FAILED';
  readonly Reason?: string;
  readonly RequestId: string;
}

/** The presigned address takes a PUT with no content type, and nothing else. */
function take({ method, headers, body }: WireRequest, waiting: ReadonlyMap<string, (answer: Answer) => void>) {
  const empty = new Uint8Array();
  if (method !== 'PUT' || (headers['content-type'] ?? '') !== '') return { status: 403, headers: {}, body: empty };
  const answer = JSON.parse(new TextDecoder().decode(body)) as Answer;
  waiting.get(answer.RequestId)?.(answer);
  return { status: 200, headers: {}, body: empty };
}

/** One event of a custom resource, and what is answered to it. */
function createAsking(
  links: () => StackUpdateLinks,
  region: string,
  host: string,
  waiting: Map<string, (answer: Answer) => void>,
) {
  let requests = 0;
  return async (RequestType: 'Create' | 'Delete', check: string, override?: string): Promise<Answer> => {
    const { clock, lambda, accountId } = links();
    requests += 1;
    const RequestId = `request-${requests}`;
    const guard = getDeployedFunctionName(GUARD);
    const ServiceToken = `arn:aws:lambda:${region}:${accountId}:function:${guard}`;
    const answered = new Promise<Answer>((resolve) => {
      waiting.set(RequestId, resolve);
      clock.after(PATIENCE_MS, () => resolve({ Status: 'FAILED', Reason: 'the check did not answer', RequestId }));
    });
    lambda.invokeAsync(region, guard, {
      RequestType,
      ServiceToken,
      ResponseURL: `https://${host}/${RequestId}?signed=yes`,
      StackId: `arn:aws:cloudformation:${region}:${accountId}:stack/${NAME_PREFIX}/1`,
      RequestId,
      LogicalResourceId: check,
      ...(RequestType === 'Delete' ? { PhysicalResourceId: check } : {}),
      ResourceType: 'Custom::MusterDeployCheck',
      ResourceProperties: {
        ServiceToken,
        ...(override === undefined ? {} : { DeployDuringOperation: override }),
      },
    });
    return answered.finally(() => waiting.delete(RequestId));
  };
}
