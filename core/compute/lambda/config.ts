import type { ApplicationConfig, KeyProblem } from '../../base/config/schema.ts';
import { findNearestWord } from '../../base/nearest.ts';
import { SIDES } from '../../base/side.ts';
import type { ServiceOfKind } from '../rules.ts';

type LambdaTarget = ServiceOfKind<'lambda'>['home'];

/** Returns the reserved concurrency that a function has while it runs, or undefined if it has none. */
export const findReservation = ({ reserved = {} }: LambdaTarget, name: string): number | undefined =>
  Object.hasOwn(reserved, name) ? reserved[name] : undefined;

/** Takes a function's ARN, with or without an alias, or its name. */
export const getFunctionName = (arn: string): string => arn.split(':')[6] ?? arn;

function checkReservations({ functions, reserved = {} }: LambdaTarget): KeyProblem[] {
  return Object.entries(reserved)
    .filter(([name]) => !functions.includes(name))
    .map(([name, value]) => {
      const intended = findNearestWord(name, functions);
      const fix =
        intended === undefined ? 'write a name that is in `functions`, or remove it' : `did you mean '${intended}'?`;
      return { path: ['reserved', name], value, fix };
    });
}

/** Rejects a reservation that belongs to no listed function. The function that was meant would lose its own in a move. */
export const checkLambdaServices = ({ services }: ApplicationConfig): KeyProblem[] =>
  services.flatMap((service, index) =>
    SIDES.flatMap((side) =>
      (service.kind === 'lambda' ? checkReservations(service[side]) : []).map((problem) => ({
        ...problem,
        path: ['services', index, side, ...problem.path],
      })),
    ),
  );
