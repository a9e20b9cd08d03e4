import type { ApplicationConfig, Config } from '../../core/base/config/schema.ts';
import type { Placement } from '../../core/plan/placement/placement.ts';
import type { Environment } from '../base/environment.ts';
import type { Ledger } from './ledger.ts';

/** The dependencies that each entry point in `functions` creates once and passes to its modules. */
export interface Dependencies {
  readonly config: Config;
  readonly environment: Environment;
  readonly ledger: Ledger;
  /** Overrides observation and the clock. The default queries AWS and uses real time. */
  readonly observer?: Observer;
}

export interface Observer {
  observePlacement(app: ApplicationConfig, checkCount?: number): Promise<Placement>;
  getNow_ms(): number;
  sleep(delay_ms: number): Promise<void>;
}
