import type { Config } from '../base/config/schema.ts';
import { isAtCloudflare } from '../base/config/traffic-zone.ts';
import { OPERATION_KINDS, type OperationKind, SELF_TEST } from '../base/kinds.ts';
import type { OperationDefinition } from './definition.ts';
import { CLOUDFLARE_FUNCTIONS, type FunctionSpec, MAIN_FUNCTIONS } from './functions.ts';
import { listSteps, OPERATION_DEFINITIONS } from './registry.ts';
import { shortSelfTestOperation } from './self-test.ts';

/**
 * What the main stack contains. Only `deployment.observeOnly` shrinks it, and the modes never do: `mode: observe` is
 * also the off switch after an incident, and must not delete that incident's logs.
 */

type Settings = Pick<Config['deployment'], 'observeOnly'> | undefined;

const SHORT_SELF_TEST = 'self-test-short';

/** The name of a file in statemachines/. */
export type DefinitionName = OperationKind | typeof SHORT_SELF_TEST;

export const DEFINITION_NAMES: readonly DefinitionName[] = [...OPERATION_KINDS, SHORT_SELF_TEST];

export const getDefinition = (name: DefinitionName): OperationDefinition =>
  name === SHORT_SELF_TEST ? shortSelfTestOperation : OPERATION_DEFINITIONS[name];

/** The state machines of `deployment.observeOnly`. */
const OBSERVE_ONLY_DEFINITIONS: Readonly<Partial<Record<OperationKind, DefinitionName>>> = {
  [SELF_TEST]: SHORT_SELF_TEST,
};

export const getDefinitionName = (settings: Settings, kind: OperationKind): DefinitionName =>
  (settings?.observeOnly && OBSERVE_ONLY_DEFINITIONS[kind]) || kind;

/** Returns the kinds whose state machines the main stack has. */
export const listStackKinds = (settings: Settings): readonly OperationKind[] =>
  OPERATION_KINDS.filter((kind) => !settings?.observeOnly || kind in OBSERVE_ONLY_DEFINITIONS);

/** Returns those of `MAIN_FUNCTIONS` that the main stack has. It has a step only if a state machine runs it. */
export function listStackFunctions(settings: Settings): readonly FunctionSpec[] {
  const stepNames = listStackKinds(settings).flatMap((kind) => listSteps(kind).map(({ id }) => `step-${id}`));
  return MAIN_FUNCTIONS.filter(({ name, bundle }) => bundle !== 'step' || stepNames.includes(name));
}

/** Returns the drivers that the main stack has for these applications. */
export const listStackDrivers = ({ applications }: Pick<Config, 'applications'>): readonly FunctionSpec[] =>
  Object.values(applications).some(({ traffic }) => isAtCloudflare(traffic)) ? CLOUDFLARE_FUNCTIONS : [];
