import { vi } from 'vitest';
import { buildTestConfig } from '../../core/fixture.ts';

/** What every handler reads when it is loaded: `muster.yaml` in its bundle, and its environment variables. */
Object.assign(globalThis, { MUSTER_CONFIG: buildTestConfig() });
const NAMES = ['TABLE', 'MAC_KEY_ID', 'SIGNING_SECRET_ID', 'BOT_TOKEN_ID', 'SELF_TEST_KEY_ID', 'MACHINES'];
for (const name of NAMES) vi.stubEnv(`MUSTER_${name}`, name);
vi.stubEnv('AWS_REGION', 'us-west-2');
