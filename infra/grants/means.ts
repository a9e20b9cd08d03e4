import { listStackKinds } from '../../core/flows/deployed.ts';
import { listForeignEntrances } from '../../core/traffic/record/rules.ts';
import { buildArn, type DeploymentTarget, getFunctionArn, getMachineArn } from '../deployment-target.ts';
import { type Grant, listApplications, scopeToModes } from './grant.ts';
import { allowInvoke } from './muster-resources.ts';
import { allowTrafficAccess } from './traffic-kinds.ts';

const SIMULATE_GRANT: Grant = {
  sid: 'SeeRights',
  actions: ['iam:SimulatePrincipalPolicy'],
  isReadOnly: true,
  resources: [buildArn('iam', '', 'role/*')],
  wildcardReason: 'CloudFormation names the roles of the state machines, and task definitions name the execution roles',
};

/** The rights to simulate roles, and to invoke `switch-traffic` for a test write to the flag bucket or a zone. */
export const allowCheckRights = (deployment: DeploymentTarget, machineKinds: readonly string[]): readonly Grant[] => [
  SIMULATE_GRANT,
  {
    sid: 'SeeMachines',
    actions: ['states:DescribeStateMachine'],
    isReadOnly: true,
    resources: machineKinds.map((kind) => getMachineArn(deployment, kind)),
  },
  ...(allowTrafficAccess(['tryWrite'])(scopeToModes(deployment, 'move')).length > 0 ||
  listApplications(scopeToModes(deployment, 'move')).some(({ traffic }) => listForeignEntrances(traffic).length > 0)
    ? allowInvoke(deployment, 'step-switch-traffic')
    : []),
];

export const allowCheckRightsInOtherAccount = (deployment: DeploymentTarget): readonly Grant[] =>
  listApplications(deployment).some(({ account }) => account !== undefined) ? [SIMULATE_GRANT] : [];

export const allowCheckRightsAndParts = (deployment: DeploymentTarget): readonly Grant[] => [
  ...allowCheckRights(deployment, listStackKinds(deployment.scopedConfig.deployment)),
  {
    sid: 'SeeOwnParts',
    actions: ['lambda:GetFunctionConcurrency'],
    isReadOnly: true,
    resources: [getFunctionArn(deployment, '*')],
    wildcardReason: 'naming each of Muster’s functions would make the template too long',
  },
];
