interface Finding {
  readonly id: string;
  readonly what: string;
}

/** The ids of lambdas/checks/cached-reader.ts: `silent rds@us-east-1`, `denied kms:ListGrants@us-west-2`. */
const parseId = ({ id }: Finding) => /^(?<why>silent|denied) (?<subject>[\w:-]+)@(?<region>[\w-]+)$/.exec(id)?.groups;

/** Returns the text of a finding. All silent services of a region get the same, and so does a right that several regions lack. */
export function formatCommonCause(finding: Finding, all: readonly Finding[]): string {
  const { why, subject, region } = parseId(finding) ?? {};
  const list = (part: string, samePart: string, value: string | undefined): readonly unknown[] =>
    [
      ...new Set(
        all.map(parseId).flatMap((id) => (id && id['why'] === why && id[samePart] === value ? [id[part]] : [])),
      ),
    ].toSorted();
  if (why === 'denied') return `no permission for ${subject} in ${list('region', 'subject', subject).join(' and ')}`;
  const services = list('subject', 'region', region);
  return services.length > 1 ? `${region} does not answer (${services.join(', ')})` : finding.what;
}
