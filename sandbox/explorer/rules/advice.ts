import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { SIDES } from '../../../core/base/side.ts';
import { formatAbortKeepsUsers, formatMayServeAfterAbort } from '../../../core/steps/promote-database/stay-advice.ts';
import { renderMessage, renderView } from '../../../simulator/slack/render.ts';
import { listUserRegions } from '../../rehearsal/user-regions.ts';
import type { World } from '../../world/world.ts';
import { listFailingWriteSpans, ONE_STALE_TASK } from '../faults/failing-writes.ts';
import { MINUTE_MS } from '../stage.ts';
import { hasSkipped, type Rule, requestedAt_ms, type Scene } from './rule.ts';

/** Calls `read` with every message and dialog. `isAnswer`: only the person who asked sees it, and it has no claims. */
export function watchTexts({ slack: { workspace } }: World, read: (text: string, isAnswer: boolean) => void): void {
  workspace.onChange((change) => {
    if (change.kind === 'message') read(renderMessage(change.message), change.message.ephemeralFor !== undefined);
    const view = change.kind === 'view' ? workspace.views.top(change.user) : undefined;
    if (view !== undefined) read(renderView(view), true);
  });
}

/** Returns the regions whose database a command in the text deletes. */
function listDeletedRegions(text: string, app: ApplicationConfig): string[] {
  const { database } = app;
  if (database.kind === 'none') return [];
  const commands = (text.match(/rds delete-db-(instance|cluster) [^&`\n]*/g) ?? []).map((one) => one.split(' '));
  return SIDES.filter((side) =>
    commands.some((words) => words.includes(app[side]) && words.includes(database[side])),
  ).map((side) => app[side]);
}

/** Returns whether the text has the first line of a status whose users are served, with or without a test write. */
const saysServed = (text: string, application: string): boolean =>
  new RegExp(`^\\W*${application} (serves users(\\.| from )|passes its health check(\\.| in ))`, 'm').test(text);

/** The writer that Muster has promoted stays the newest, even if users stray to the old one. Otherwise the last write decides. */
function findNewestRegion({ stage, app, history }: Scene): string | undefined {
  const promoted = stage.findLastMove(app)?.plan.to;
  if (promoted !== undefined && promoted === app.writerRegion()) return promoted;
  return history.findLast(({ isDown }) => !isDown)?.committedIn[0];
}

/** Rules for Muster's advice and status messages, which people act on without verifying them. */
export const ADVICE: Readonly<Record<string, Rule>> = {
  /** No message or dialog has a command that deletes the database with the newest data. */
  'spares-newest-data': (scene) => {
    watchTexts(scene.world, (text) => {
      const region = listDeletedRegions(text, scene.app.config).find((one) => one === findNewestRegion(scene));
      if (region) scene.fail(`a message offers to delete the database in ${region}, which has the newest data`);
    });
    return {};
  },

  /** Muster does not advise staying in a region whose writes have all failed since 2 minutes before the request. */
  'staying-helps': ({ stage, world, app, fail }) => {
    watchTexts(world, (text) => {
      const region = SIDES.map((side) => app.config[side]).find(
        (one) => text.includes(formatAbortKeepsUsers(one)) || text.includes(formatMayServeAfterAbort(one)),
      );
      const move = region && app === stage.app && stage.findOpenOperation(app);
      if (!move) return;

      const haveWritesFailed = listFailingWriteSpans(stage, region).some(
        ({ from_ms, to_ms, what }) =>
          what !== ONE_STALE_TASK && from_ms <= requestedAt_ms(move) - 2 * MINUTE_MS && to_ms > stage.now_ms(),
      );
      if (haveWritesFailed) fail(`a message advises staying in ${region}, where all writes fail`);
    });
    return {};
  },

  /** Status never reports users as served if they have been unable to write for 2 minutes. */
  'status-is-true': ({ stage, world, app, history, fail }) => {
    watchTexts(world, (text, isAnswer) => {
      if (!isAnswer || !saysServed(text, app.name)) return;
      const recent = history.filter(({ at_ms }) => at_ms >= stage.now_ms() - 2 * MINUTE_MS);
      if (recent.every(({ isDown }) => isDown))
        fail(`status says that users are served, and they meet ${recent.at(-1)?.users}`);
    });
    return {};
  },

  /**
   * After DONE, no user is routed to a region that cannot serve. This includes users of resolvers that Muster does not
   * query.
   */
  'done-serves-all': ({ stage, world, app, posts, fail, countMinutes }) => ({
    onSample: ({ at_ms }) => {
      const last = stage.listOperations(app).at(-1);
      const checked_ms = Date.parse((last?.steps.get('verify') ?? last?.steps.get('set-rotation'))?.endedAt ?? '');
      const isJustDone =
        last?.ended?.outcome === 'succeeded' &&
        at_ms - Date.parse(last.ended.at) < 3 * MINUTE_MS &&
        !hasSkipped(last, 'verify', 'set-rotation') &&
        !stage.hasTroubleSince(checked_ms - 30_000) &&
        (last.plan.rotation !== undefined ||
          posts.findLast(({ operation }) => operation === last.id)?.claims.users?.canWrite === 'all');
      const writes = isJustDone ? listUserRegions(world, app).map((region) => app.application.write(region)) : [];
      const refused = writes.find((one) => !one.served);
      if (countMinutes(refused !== undefined) > 2)
        fail(`${last?.id} is done, and some users meet ${refused?.region} ${refused?.reason}`);
    },
  }),
};
