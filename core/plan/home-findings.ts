import { formatRecordTarget } from '../aws/record-sets.ts';
import { getMainEntrance } from '../base/config/entrances.ts';
import type { ApplicationConfig } from '../base/config/schema.ts';
import { hasZone } from '../base/config/traffic-zone.ts';
import { lacksZoneRole } from '../base/config/zone-roles.ts';
import { type Refusal, refuse } from '../base/refusals.ts';
import { listServicesOfKind } from '../compute/rules.ts';
import type { FailbackDecision } from '../data/database-plan.ts';
import { findDeadAddress } from '../traffic/dead-address.ts';
import { getTrafficRules } from '../traffic/kinds.ts';
import { findMissingRecordProblem } from '../traffic/record-set-problems.ts';
import { chooseRefusal } from './assessment/obstacles.ts';
import { toPlacement } from './placement/to-placement.ts';
import type { HomeFinding, Topology } from './placement/topology.ts';
import { isOutage, summarizeUsers } from './placement/users.ts';

/** Refuses a failback to a dead address, if the records were read. While users are down, the plan only warns. */
export function checkAddressOfHome(
  application: string,
  app: ApplicationConfig,
  topology: Topology,
): Refusal | undefined {
  const dead = topology.recordSets?.known ? findDeadAddress(app.traffic, topology.recordSets.value) : undefined;
  const refusal = dead && refuse('no-record-to-home', { application, why: dead.what, fix: dead.fix });
  return chooseRefusal('failback', { 'dead-address': refusal }, isOutage(summarizeUsers(toPlacement(topology, app))));
}

function listRecordFindings({ traffic }: ApplicationConfig, { recordSets }: Topology): readonly HomeFinding[] {
  const check = 'record-sets';
  if (!hasZone(traffic) || recordSets === undefined)
    return [{ check, state: 'out-of-reach', what: 'the address that users get' }];
  if (!recordSets.known) {
    const what = lacksZoneRole(recordSets) ? `DNS, because ${recordSets.why}` : 'that the DNS records point to home';
    return [{ check, state: 'unanswered', what }];
  }
  const dead = findDeadAddress(traffic, recordSets.value);
  const foreignSets = getTrafficRules(traffic).listForeignSets(recordSets.value);
  const targets = [...new Set(foreignSets.map(formatRecordTarget))].join('; ');
  const others = [
    findMissingRecordProblem(getMainEntrance(traffic), recordSets.value) ?? [],
    targets === '' ? [] : `a record set points to neither region’s address: ${targets}`,
  ]
    .flat()
    .map((what) => ({ what, fix: 'compare the records with traffic in muster.yaml' }));
  return [...(dead ? [dead] : []), ...others].map((problem) => ({ check, state: 'found', ...problem }));
}

/** Formats a problem and its fix as a warning. A trailing command is marked as code, which messages never shorten. */
function formatProblem({ check, what, fix }: HomeFinding & { readonly state: 'found' }): string {
  const sentence = what.replace(/^(?=(?:a|the|there|home’s) )./, (letter) => letter.toUpperCase());
  const [, advice, command] = /^(.*?: |)((?:aws|\(export) [^`]*)$/.exec(fix) ?? [];
  // A request shows only the first sentence, and must not invite a full deployment to a fenced home.
  return `${sentence}${check === 'images' ? ', so' : '. Fix:'} ${command === undefined ? `${fix}.` : `${advice}\`${command}\``}`;
}

/** Returns what a failback's plan says of home's checks: its warnings, and the notice of what was not checked. Pure. */
export function describeHomeFindings(
  app: ApplicationConfig,
  topology: Topology,
  { isWriterHome, plan }: FailbackDecision,
): { readonly warnings: readonly string[]; readonly notice: string } {
  // A writer at home needs no comparison with the standby, and a rebuilt cluster gets the writer's version.
  const isRelevant = ({ check }: HomeFinding): boolean =>
    check === 'images' ||
    check === 'standby-write' ||
    check === 'database-proxies' ||
    !(isWriterHome || (check === 'engine-versions' && plan.rebuild !== undefined));
  const findings = [...listRecordFindings(app, topology), ...(topology.homeFindings ?? []).filter(isRelevant)];
  const warnings = findings.flatMap((finding) => {
    if (finding.state === 'found') return formatProblem(finding);
    return finding.state === 'unanswered' ? `Muster could not check ${finding.what}.` : [];
  });
  const notChecked = new Set([
    ...(topology.homeFindings === undefined ? ['images'] : []),
    ...findings.filter(({ state }) => state === 'out-of-reach').map(({ what }) => what),
    // Only ECS shows the digest that it would start.
    ...(app.services.length > listServicesOfKind(app, 'ecs').length + listServicesOfKind(app, 'lambda').length
      ? ['whether a reused tag such as latest starts an older image']
      : []),
    'variables, secrets, keys, certificates, firewalls, quotas and all other settings',
  ]);
  return { warnings: [...new Set(warnings)], notice: `Not checked in ${app.home}: ${[...notChecked].join('; ')}.` };
}
