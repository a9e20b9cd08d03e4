import type { ApplicationConfig } from '../../base/config/schema.ts';
import type { VerdictPart } from '../../events/verdict.ts';

export const ACCEPTED_TEXT = 'accepted in muster.yaml';

/** The entries of `readiness.leaveOut` without which "ready" means much less. */
const describeRisks = (home: string) => ({
  'needs-home': `whether users can move while ${home} is lost`,
  'standby-seen': 'whether the standby serves',
  'last-drill': 'the result of the last drill',
  'test-write': 'whether users can write',
  paging: 'whether anyone is paged',
});

export const isRiskAccepted = (app: ApplicationConfig, risk: keyof ReturnType<typeof describeRisks>): boolean =>
  app.readiness?.leaveOut.some(({ check }) => check === risk) === true;

/** Returns each accepted risk with the team's reason. Even short views show them. */
export function listAcceptedRisks({ home, readiness }: ApplicationConfig): readonly VerdictPart[] {
  const risks: Readonly<Record<string, string>> = describeRisks(home);
  return (readiness?.leaveOut ?? []).flatMap(({ check, why }) =>
    check in risks ? { notChecked: `${risks[check]} (${ACCEPTED_TEXT}: ${why})` } : [],
  );
}
