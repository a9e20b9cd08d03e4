import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import type { Placement } from '../../core/plan/placement.ts';
import type { Environment } from '../base/environment.ts';
import type { Ledger } from './ledger.ts';

/** What each entry point in `functions` makes once, and passes to the modules that it connects. */
export interface Dependencies {
  readonly config: Config;
  readonly environment: Environment;
  readonly ledger: Ledger;
  /** Left out, AWS is asked and time passes. */
  readonly observer?: Observer;
}

export interface Observer {
  observePlacement(app: ApplicationConfig): Promise<Placement>;
  getNow_ms(): number;
  sleep(delay_ms: number): Promise<void>;
}
