import type { SwitchFunctions } from '../../core/base/config/switches.ts';
import type { SwitchObserved } from '../../core/drivers/switch-state.ts';
import type { ClientOptions } from '../base/clients.ts';
import { observeSwitchDriver, setDriver } from './invoke.ts';

/**
 * Reads and sets a switch: a setting, such as a DNS name, that points to one region. Both methods are idempotent, and
 * throw SDK-style errors.
 */
export interface SwitchDriver {
  observe(clientOptions: ClientOptions): Promise<SwitchObserved>;
  /** Like `observe`, but also tries the right to set the switch. */
  check?(clientOptions: ClientOptions): Promise<SwitchObserved>;
  /** Resolves as soon as the change is accepted. */
  set(move: { readonly from: string; readonly to: string }, clientOptions: ClientOptions): Promise<void>;
}

/** Creates a driver that invokes the team's functions. They run in Muster's region, for a promote and a failback alike. */
export function createFunctionSwitch(functions: SwitchFunctions, name: string): SwitchDriver {
  const { application, regions } = functions;
  const [, region] = regions;
  return {
    observe: (clientOptions) =>
      observeSwitchDriver({ functions, region, clientOptions }, { application, name, regions }),
    set: ({ from, to }, clientOptions) =>
      setDriver({ functions, region, clientOptions }, { application, name, from, to }),
  };
}
