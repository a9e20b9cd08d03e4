import * as v from 'valibot';
import { STEP_RULES } from '../../base/step-rules.ts';
import { describeDatabaseTask, STEP_DEFAULTS, type StepDefinition } from '../../runner/step-definition.ts';

export interface RescueData {
  /** The id of Muster's manual copy of the rescue snapshot. Null if there is none. */
  readonly copy: string | null;
}

export const rescueSnapshot: StepDefinition<'rescue-snapshot', RescueData> = {
  ...STEP_DEFAULTS,
  ...STEP_RULES['rescue-snapshot'],
  id: 'rescue-snapshot',
  comment: 'Copies the snapshot that Aurora took of what the old writer had, before it expires.',
  side: 'to',
  permissions: ['keep-snapshots:to', 'read-lock'],
  dataSchema: v.object({ copy: v.nullable(v.string()) }),
  describe: (plan, app) => describeDatabaseTask('rescue', plan, app),
};
