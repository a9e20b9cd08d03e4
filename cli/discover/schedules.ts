import { GetScheduleCommand, paginateListSchedules, SchedulerClient } from '@aws-sdk/client-scheduler';
import { parseRoleName } from '../../core/aws/role-name.ts';
import { createCliClientConfig } from '../aws-account.ts';
import { type AccountReader, readAllPages } from './account/reader.ts';
import type { RegionInventory, Schedule } from './inventory.ts';
import { findCounterpart } from './names.ts';

/** Returns a region's schedules in all groups, without roles. `addPairedScheduleRoles` reads the roles that are needed. */
export async function readSchedules(scheduler: SchedulerClient): Promise<readonly Schedule[]> {
  const summaries = await readAllPages(paginateListSchedules({ client: scheduler }, {}), (page) => page.Schedules);
  return summaries.map((summary) => ({
    name: summary.Name ?? '',
    group: summary.GroupName ?? 'default',
    isEnabled: summary.State !== 'DISABLED',
    roleName: undefined,
  }));
}

interface SchedulePair {
  readonly home: Schedule;
  readonly standby: Schedule;
}

/** Pairs the schedules that are enabled in home and disabled in the standby. Only such a pair counts as a worker. */
function pairSchedules(home: RegionInventory, standby: RegionInventory): readonly SchedulePair[] {
  const disabled = standby.schedules.items.filter((item) => !item.isEnabled);
  return home.schedules.items
    .filter((item) => item.isEnabled)
    .flatMap((item) => {
      const counterpart = findCounterpart(item, disabled, getQualifiedScheduleName, [home.region, standby.region]);
      return counterpart === undefined ? [] : [{ home: item, standby: counterpart }];
    });
}

export const getQualifiedScheduleName = ({ group, name }: Schedule): string => `${group}/${name}`;

export async function addPairedScheduleRoles(
  home: RegionInventory,
  standby: RegionInventory,
  reader: AccountReader,
): Promise<readonly [RegionInventory, RegionInventory]> {
  const pairs = pairSchedules(home, standby);
  return Promise.all([
    addScheduleRoles(
      home,
      pairs.map((pair) => pair.home),
      reader,
    ),
    addScheduleRoles(
      standby,
      pairs.map((pair) => pair.standby),
      reader,
    ),
  ]);
}

async function addScheduleRoles(
  inventory: RegionInventory,
  schedulesToRead: readonly Schedule[],
  reader: AccountReader,
): Promise<RegionInventory> {
  const scheduler = new SchedulerClient(createCliClientConfig(inventory.region));
  const schedules = await Promise.all(
    inventory.schedules.items.map(async (item) => {
      if (!schedulesToRead.includes(item)) return item;
      const { items } = await reader.list(inventory.region, 'scheduler:GetSchedule', async () => {
        const command = new GetScheduleCommand({ Name: item.name, GroupName: item.group });
        return [{ roleName: parseRoleName((await scheduler.send(command)).Target?.RoleArn) }];
      });
      return { ...item, roleName: items[0]?.roleName };
    }),
  );
  return { ...inventory, schedules: { ...inventory.schedules, items: schedules } };
}
