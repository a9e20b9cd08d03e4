import * as v from 'valibot';
import { checkEach, fail, PASS, type ReadinessCheck, unlessAbsent, warn } from '../../../checks/check.ts';
import { listEcsServices } from './services.ts';
import { readTaskDefinition } from './tasks.ts';

const RoleResponse = v.object({ Role: v.object({ RoleName: v.string() }) });

export const roles: ReadinessCheck = {
  id: 'roles',
  title: 'Roles of the standby’s tasks',
  why: 'No task starts without its roles. One that is made for home goes with home’s stack, and often may use only what is there.',
  run: ({ app, read }) =>
    checkEach(listEcsServices(app, ['standby']), async (regional) => {
      const task = await readTaskDefinition(read, regional);
      const arns = [task?.executionRoleArn, task?.taskRoleArn].flatMap((arn) => arn ?? []);
      return checkEach([...new Set(arns)], async (arn) => {
        const RoleName = arn.split('/').at(-1) ?? arn;
        // IAM is one for all regions, and answers in us-east-1.
        const role = await unlessAbsent(
          read({ action: 'iam:GetRole', region: 'us-east-1', input: { RoleName }, answer: RoleResponse }),
        );
        const createCommand = `aws iam create-role --role-name ${RoleName} --assume-role-policy-document file://..., with its policies`;
        if (role === undefined)
          return fail(
            `absent ${RoleName} ${regional.id}`,
            `the role ${RoleName} of ${regional.label} does not exist`,
            createCommand,
          );
        const fix = `register a task definition with a role of its own for the ${regional.label}`;
        return RoleName.includes(app.home)
          ? warn(
              `of-home ${RoleName} ${regional.id}`,
              `the role ${RoleName} of ${regional.label} is named after ${app.home}`,
              fix,
            )
          : PASS;
      });
    }),
};
