import { isInQuietHours, isWeekend, toLocalTime } from '../../core/base/calendar.ts';
import type { Config } from '../../core/base/config/schema.ts';
import { getDeployedFunctionName } from '../../core/base/names.ts';
import { isExample } from '../rehearsal/scenarios/own.ts';
import { skipTime } from '../world/schedules.ts';
import type { World } from '../world/world.ts';

const HOUR_MS = 3_600_000;

/**
 * Gives the example's blog a warm standby and no drills. The page shows only shop, so neither a visitor's first status
 * nor the reminder should ask for a drill of blog.
 */
export function withQuietBlog(config: Config): Config {
  const { blog } = config.applications;
  if (blog === undefined || !isExample(config)) return config;

  const services = blog.services.map((service) =>
    service.kind === 'ecs' && service.idle.desired === 0
      ? { ...service, idle: { min: 1, desired: 1, max: Math.max(1, service.idle.max) } }
      : service,
  );
  return { ...config, applications: { ...config.applications, blog: { ...blog, services, rehearseEvery_days: 0 } } };
}

/** Returns a time in the last hour before `limit_ms` in which Muster may send reminders. */
export function findLastReminderTime_ms({ drills }: Config, limit_ms: number): number {
  for (let at_ms = limit_ms - HOUR_MS; ; at_ms -= HOUR_MS) {
    const { day, time } = toLocalTime(at_ms, drills.timeZone);
    if (!isWeekend(day) && !isInQuietHours(drills.quietHours, time)) return at_ms;
  }
}

/** Lets Muster post its reminders, and skips the quiet hours until `end_ms`, which would take minutes to play. */
export async function remindAndSkipTo(world: World, end_ms: number): Promise<void> {
  const { lambda, deployment, clock } = world;
  await lambda.invoke(deployment.region, getDeployedFunctionName('reminders'), {});
  await skipTime(world, end_ms - clock.now_ms());
}

/** Gives the example's shop targets that a live drill can prove. The file has none, because teams copy it. */
export function withShopTargets(config: Config): Config {
  const { shop } = config.applications;
  if (shop === undefined || shop.targets !== undefined || !isExample(config)) return config;
  return {
    ...config,
    applications: { ...config.applications, shop: { ...shop, targets: { rto_minutes: 15, rpo_s: 60 } } },
  };
}
