import { expect, test } from 'vitest';
import { doesOnlyApplicationFail, findMaintenanceAdvice } from '../../../../core/plan/placement/rollback-advice.ts';

test.each(['healthy', 'impaired', 'lost'] as const)(
  'maintenance is named while the health endpoint is %s',
  (verdict) => {
    const parts = [
      { part: 'frontDoor', verdict },
      { part: 'database', verdict: 'healthy', maintenance: 'upgrading' },
    ] as const;

    expect(findMaintenanceAdvice(parts)).toContain('`upgrading`');
    expect(doesOnlyApplicationFail(parts)).toBe(false);
    expect(findMaintenanceAdvice([...parts, { part: 'controlPlane', verdict: 'lost' }])).toBeUndefined();
  },
);
