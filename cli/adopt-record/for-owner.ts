import type { Terminal } from '../../client/terminal.ts';
import type { RecordSet } from '../../core/aws/record-sets.ts';
import { parseRoleAccount } from '../../core/base/config/zone-roles.ts';
import { shellQuote } from '../../core/base/shell.ts';
import { diffRecordSets, type RecordChange } from '../../core/traffic/stop/pair.ts';

export const formatChangeCommand = (hostedZoneId: string, Changes: readonly RecordChange[]): string =>
  `  aws route53 change-resource-record-sets --hosted-zone-id ${hostedZoneId} --change-batch ${shellQuote(JSON.stringify({ Changes }))}`;

interface Handover {
  readonly hostedZoneId: string;
  readonly zoneRole: string;
  /** Undefined if the caller could not read the zone. */
  readonly oldSets: readonly RecordSet[] | undefined;
  readonly pairSets: readonly RecordSet[];
}

/** Prints the commands with which the owner of another account's zone creates the failover pair. */
export function printForOwner(terminal: Terminal, { hostedZoneId, zoneRole, oldSets, pairSets }: Handover): void {
  terminal.print(
    [
      `Muster changes no record in account ${parseRoleAccount(zoneRole)}. Ask the zone's owner to run this while home serves users:`,
      formatChangeCommand(hostedZoneId, diffRecordSets(oldSets ?? [], pairSets)),
      oldSets === undefined
        ? 'The owner must first add a DELETE of each live record of these names to the start of that batch. A separate deletion cuts users off.'
        : `This undoes it:\n${formatChangeCommand(hostedZoneId, diffRecordSets(pairSets, oldSets))}`,
      'If Terraform or CloudFormation manages the old record, it must forget that record without deleting it.',
      'Then run `npx --no-install muster doctor`.',
    ].join('\n'),
  );
}
