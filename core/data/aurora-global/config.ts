import type { DatabaseConfig } from '../../base/config/schema.ts';
import type { AppRegions } from '../database-rules.ts';

export type AuroraConfig = Extract<DatabaseConfig, { kind: 'aurora-global' }>;
export type AuroraApp = AppRegions & { readonly database: AuroraConfig };
