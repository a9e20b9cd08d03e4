import type { DatabaseConfig } from '../../base/config/schema.ts';
import type { AppRegions } from '../database-rules.ts';

export type Aurora = Extract<DatabaseConfig, { kind: 'aurora-global' }>;
export type AuroraApp = AppRegions & { readonly database: Aurora };
