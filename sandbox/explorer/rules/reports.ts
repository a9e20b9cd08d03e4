import { MUSTER_IDENTITY } from '../../../core/operation/armed.ts';
import type { Operation } from '../../../core/operation/operation.ts';
import { REPORTED_FAULTS } from '../faults/reported-faults.ts';
import { watchTexts } from './advice.ts';
import { plannedAt_ms, type Rule, type Scene } from './rule.ts';

type Report = keyof typeof REPORTED_FAULTS;

const REPORTS: readonly Report[] = ['standby', 'copies'];
const SUBJECTS: Readonly<Record<Report, string>> = { standby: 'a failing standby', copies: 'a lag' };
const WARNINGS: Readonly<Record<Report, RegExp>> = {
  standby: /watch saw the application fail/,
  copies: /watch reports slow or broken replication/,
};

/** Returns whether the watch's last message about the subject reports a fault. */
function isOpen({ world, app }: Scene, report: Report): boolean {
  const records = world.ledger().get(world.streams.watch(`${app.name}/${report}`)) ?? [];
  const { event } = records.findLast((one) => one.event.type === `${report}-told`) ?? {};
  return event !== undefined && 'isOver' in event.data && event.data.isOver === false;
}

const isWarnedOf = ({ facts }: Operation, report: Report): boolean =>
  (facts.warnings ?? []).some((warning) => WARNINGS[report].test(warning)) ||
  (report === 'standby' && (facts.assessment?.objections ?? []).some(({ code }) => code === 'target-fails'));

const callsReady = (text: string, standby: string): boolean =>
  new RegExp(`${standby}\\W+(is )?(ready|no known fault)|no known fault in ${standby}`, 'i').test(text);

/** Rules for what the watch has reported about the standby. */
export const REPORTS_OF_WATCH: Readonly<Record<string, Rule>> = {
  /** While an application is at home and the watch runs, the loss of home ends no report whose fault lasts. */
  'loss-ends-no-report': (scene) => {
    const { stage, world, app, fail } = scene;
    const { home, standby } = app.config;
    if (app !== stage.app) return {};

    // These reports were open before the loss, and their faults have lasted since.
    let lasting: readonly Report[] = [];
    watchTexts(world, (text, isAnswer) => {
      const [report] = lasting;
      // A list may rightly call another application ready.
      const isOwn = world.applications.every((other) => other === app || !text.includes(other.name));
      if (report && !stage.serves(home) && isAnswer && isOwn && callsReady(text, standby))
        fail(`the watch has reported ${SUBJECTS[report]}, and without home the status names no fault in ${standby}`);
    });

    return {
      onSample: (_, operation) => {
        const isAtHome =
          !stage.isMovedAway(app) && !stage.isChangedByHand() && !operation?.steps.has('promote-database');
        // Any other fault may stop the watch, or hide its records from a reader.
        const faults = [...stage.faults.keys()].filter((what) => what !== 'home-lost');
        const isKnown = faults.every((what) => REPORTS.some((report) => REPORTED_FAULTS[report].includes(what)));
        const lasts = (report: Report): boolean =>
          isAtHome && isKnown && faults.some((what) => REPORTED_FAULTS[report].includes(what));
        if (stage.serves(home)) {
          lasting = REPORTS.filter((report) => lasts(report) && isOpen(scene, report));
          return;
        }

        lasting = lasting.filter(lasts);
        const isNewPromote =
          operation?.plan.to === standby && plannedAt_ms(operation) > (stage.lostAt_ms.get(home) ?? 0);
        for (const report of lasting) {
          if (!isOpen(scene, report)) fail(`without home, the watch posts the end of ${SUBJECTS[report]} that lasts`);
          if (!isNewPromote || operation.plan.kind !== 'promote') continue;
          if (report === 'standby' && operation.request.requester === MUSTER_IDENTITY)
            fail(`Muster requests ${operation.id} by itself, although the standby that it has reported still fails`);
          if (!isWarnedOf(operation, report))
            fail(`the watch has reported ${SUBJECTS[report]}, and ${operation.id} does not warn of it`);
        }
      },
    };
  },
};
