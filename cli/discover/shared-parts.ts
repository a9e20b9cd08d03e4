/** The services and databases that several applications still share after the merge. */

import type { ApplicationDraft } from './application-draft.ts';
import { indexBy } from './lookup.ts';
import { getServiceKey } from './services.ts';
import { formatNameList } from './write/yaml.ts';

/** Leaves a service behind several applications' load balancers to the first of them, because only one may scale it. */
export function assignSharedServices(drafts: readonly ApplicationDraft[]): readonly ApplicationDraft[] {
  const findUsers = indexBy(drafts, ({ services }) => services.items.map(getServiceKey));
  return drafts.map((draft) => {
    const notes = [...draft.notes];
    const items = draft.services.items.filter((service) => {
      const [owner = draft] = findUsers(getServiceKey(service));
      if (owner !== draft) notes.push(`its service ${service.name} also serves ${owner.name}, and moves with that`);
      return owner === draft;
    });
    return { ...draft, services: { ...draft.services, items }, notes };
  });
}

/** Returns the ids of the databases that a draft's variables name, or of the one that was guessed. */
const listDatabaseIds = ({ databaseChoice: { by, candidates } }: ApplicationDraft): readonly string[] =>
  by === 'variable' || (by === 'name' && candidates.length === 1) ? candidates.map(({ id }) => id) : [];

/** Adds a note to each draft that shares a database, or may share one, and was not merged. */
export function noteSharedDatabases(drafts: readonly ApplicationDraft[]): readonly ApplicationDraft[] {
  const findUsers = indexBy(drafts, listDatabaseIds);
  const listNotes = (draft: ApplicationDraft): readonly string[] => {
    const { namedDatabase, databaseOwner, sharedCluster } = draft;
    const sharedPart = namedDatabase ? `database ${namedDatabase.id}` : `ECS cluster ${sharedCluster}`;
    if (databaseOwner !== undefined)
      return [
        `it shares the ${sharedPart} with ${databaseOwner.name}, so both must move together. They are not one application, because ${databaseOwner.reason}`,
      ];
    if (namedDatabase !== undefined) return [];
    return listDatabaseIds(draft).flatMap((id) => {
      const names = findUsers(id).flatMap((other) => (other === draft ? [] : other.name));
      return names.length === 0
        ? []
        : `it may share the database ${id} with ${formatNameList(names)}. If so, they must move together (docs/guides/several-databases.md)`;
    });
  };
  return drafts.map((draft) => ({ ...draft, notes: [...draft.notes, ...listNotes(draft)] }));
}

/** Returns what to write as `database` of a draft whose database another application moves. Otherwise undefined. */
export function findSharedDatabaseHint({ name, database, databaseOwner }: ApplicationDraft): string | undefined {
  if (databaseOwner === undefined || database.kind !== 'known') return undefined;
  const owner = databaseOwner.name;
  const action = database.value.isReplica
    ? `Serve ${name} through an entrance of ${owner}, add its services to ${owner}, and remove ${name}`
    : `Write none here, and move both as a group: groups: { all: [[${owner}, ${name}]] }`;
  const switchAction =
    databaseOwner.sharesSwitch && !database.value.isReplica
      ? `. Also give ${name} health checks of its own, with their flag or routing controls, in Route 53 and in its traffic: two applications cannot share them`
      : '';
  return `${owner} moves ${database.value.globalCluster}. ${action}${switchAction} (docs/guides/several-databases.md)`;
}
