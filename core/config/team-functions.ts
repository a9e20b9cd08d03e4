import type { DriverFunctions } from '../base/config/driver-functions.ts';
import { OWN_STEP_POINTS } from '../base/config/own-steps.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { getMode, type Mode } from '../base/mode.ts';
import { SIDES, type Side } from '../base/side.ts';

type Path = readonly PropertyKey[];

interface TeamFunction {
  readonly name: string;
  readonly region: string;
  /** The path of the key that names the function, relative to the application. */
  readonly path: Path;
  /** Whether the application's mode forbids this use of the function. */
  readonly isWithheld: boolean;
}

const RANK_BY_MODE: Readonly<Record<Mode, number>> = { observe: 0, drill: 1, move: 2 };

/** Returns each use of a team's Lambda function: as a driver, a custom step or a smoke test. */
export function listTeamFunctions(app: ApplicationConfig): readonly TeamFunction[] {
  const describe = (name: string, side: Side, path: Path, neededMode: Mode): TeamFunction => ({
    name,
    region: app[side],
    path,
    isWithheld: RANK_BY_MODE[getMode(app)] < RANK_BY_MODE[neededMode],
  });
  const describeDriver = (
    { observe, set }: DriverFunctions,
    side: Side,
    path: Path,
    modeToSet: Mode,
  ): TeamFunction[] => [
    describe(observe, side, [...path, 'function', 'observe'], 'observe'),
    describe(set, side, [...path, 'function', 'set'], modeToSet),
  ];

  const { services, switches = [], traffic, steps, drill } = app;
  return [
    ...services.flatMap((service, index) =>
      'function' in service
        ? SIDES.flatMap((side) =>
            describeDriver(service.function, side, ['services', index], side === 'home' ? 'move' : 'drill'),
          )
        : [],
    ),
    ...switches.flatMap((one, index) =>
      'function' in one ? describeDriver(one.function, 'standby', ['switches', index], 'move') : [],
    ),
    ...('function' in traffic ? describeDriver(traffic.function, 'standby', ['traffic'], 'move') : []),
    ...OWN_STEP_POINTS.flatMap((point) => {
      const name = steps?.[point]?.function;
      return name === undefined ? [] : SIDES.map((side) => describe(name, side, ['steps', point, 'function'], 'move'));
    }),
    ...(drill?.smokeTests ?? []).flatMap((test, index) =>
      'function' in test ? describe(test.function, 'standby', ['drill', 'smokeTests', index, 'function'], 'drill') : [],
    ),
  ];
}
