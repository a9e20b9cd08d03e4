import { writeFileSync } from 'node:fs';
import { OPERATION_KINDS, type OperationKind } from '../core/base/kinds.ts';
import { OPERATION_DEFINITIONS } from '../core/operations/registry.ts';
import { resolvePackagePath } from '../infra/package-path.ts';
import { compileStateMachine } from '../statemachines/compile.ts';

/** The text of `statemachines/<kind>.asl.json`: the same source gives the same bytes. */
export function compileMachine(kind: OperationKind): string {
  return `${JSON.stringify(compileStateMachine(OPERATION_DEFINITIONS[kind]), null, 2)}\n`;
}

export function machineFile(kind: OperationKind): string {
  return resolvePackagePath(`statemachines/${kind}.asl.json`);
}

if (import.meta.main) {
  for (const kind of OPERATION_KINDS) {
    writeFileSync(machineFile(kind), compileMachine(kind));
    console.log(`statemachines/${kind}.asl.json`);
  }
}
