import type { ApplicationConfig, KeyProblem } from '../base/config/schema.ts';
import { READINESS_CHECK_IDS } from '../base/readiness-ids.ts';

/** Rejects a name in `readiness.accept` that is there twice, or that names a check. Only readiness knows the findings. */
export function checkAcceptedNames({ readiness }: ApplicationConfig): KeyProblem[] {
  const names = (readiness?.accept ?? []).map(({ name }) => name);
  return names.flatMap((name, index) => {
    const place = { path: ['readiness', 'accept', index, 'name'], value: name };
    if (names.indexOf(name) < index) return { ...place, fix: 'remove it: it is there twice' };
    if (!READINESS_CHECK_IDS.some((id) => id === name)) return [];
    return { ...place, fix: 'that is a check: write the name from the finding’s fix, or use readiness.leaveOut' };
  });
}
