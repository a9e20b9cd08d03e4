import type { SwitchFunctions } from '../../core/base/config/switches.ts';
import type { SwitchObserved } from '../../core/drivers/switch-state.ts';
import type { ClientOptions } from '../base/clients.ts';
import { observeSwitchDriver, setDriver } from './invoke.ts';

/** Says to which region something leads, and changes that. Both may be repeated, and throw like an SDK client. */
export interface SwitchDriver {
  observe(clientOptions: ClientOptions): Promise<SwitchObserved>;
  /** Resolves as soon as the change is accepted. */
  set(move: { readonly from: string; readonly to: string }, clientOptions: ClientOptions): Promise<void>;
}

/** The functions run in Muster's own region, in either direction. */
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
