import { listFurtherEntrances } from '../../../core/base/config/entrances.ts';
import { normalizeHostName } from '../../../core/base/host-names.ts';
import { listChangedUserSets } from '../../world/kinds/traffic.ts';
import { isMusters, NOTHING, type Rule } from './rule.ts';

export const namesKeepTheirTargets: Rule = {
  name: 'names-keep-their-targets',
  says: 'Muster points no name at the target of another entrance',
  begin:
    ({ world }) =>
    (happened) => {
      if (happened.what !== 'effect' || happened.at.service !== 'route-53' || !isMusters(happened.at)) return NOTHING;
      return world.applications.flatMap(({ config: { traffic } }) =>
        listChangedUserSets(traffic, happened.at).flatMap(({ Name = '', AliasTarget, ResourceRecords }) => {
          const name = normalizeHostName(Name);
          const target = normalizeHostName(AliasTarget?.DNSName ?? ResourceRecords?.[0]?.Value ?? '');
          const owners = [traffic, ...listFurtherEntrances(traffic)].filter(({ home, standby }) =>
            [home.target, standby.target].map(normalizeHostName).includes(target),
          );
          const isOwn = owners.some(({ record, names }) => [record, ...names].map(normalizeHostName).includes(name));
          return owners[0] === undefined || isOwn
            ? []
            : `${name} now leads to ${target}, a target of ${owners[0].record}`;
        }),
      );
    },
};
