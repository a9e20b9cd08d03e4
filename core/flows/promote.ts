import { close } from '../steps/close/definition.ts';
import { earlyTraffic } from '../steps/early-traffic/definition.ts';
import { fence } from '../steps/fence/definition.ts';
import { isolate } from '../steps/isolate/definition.ts';
import { ownCapacity, ownReady, ownServed } from '../steps/own/definition.ts';
import { preflight } from '../steps/preflight/definition.ts';
import { prewarm } from '../steps/prewarm/definition.ts';
import { promoteCaches } from '../steps/promote-caches/definition.ts';
import { promoteDatabase } from '../steps/promote-database/definition.ts';
import { readApproval } from '../steps/read-approval/definition.ts';
import { report } from '../steps/report/definition.ts';
import { requestApproval } from '../steps/request-approval/definition.ts';
import { restartTasks } from '../steps/restart-tasks/definition.ts';
import { scaleOut } from '../steps/scale-out/definition.ts';
import { setSwitches } from '../steps/set-switches/definition.ts';
import { stopWrites } from '../steps/stop-writes/definition.ts';
import { switchListener } from '../steps/switch-listener/definition.ts';
import { switchTraffic } from '../steps/switch-traffic/definition.ts';
import { switchWorkers } from '../steps/switch-workers/definition.ts';
import { verify } from '../steps/verify/definition.ts';
import { defineOperation } from './definition.ts';
import { approval, parallel, step, warmUpLambdas } from './flow.ts';
import { MOVE_WORDING } from './wording.ts';

/** The steps that run while users are down. They are warmed up, because each cold start would lengthen the outage. */
const STEPS_AFTER_WRITER_MOVE = [
  setSwitches,
  switchWorkers,
  restartTasks,
  ownReady,
  switchListener,
  promoteCaches,
  switchTraffic,
  verify,
];

/** Moves an application from its home region to its standby region. */
export const promoteOperation = defineOperation({
  kind: 'promote',
  comment: 'Moves an application out of its home region. Compiled from core/flows/promote.ts.',
  timeout_s: 24 * 60 * 60,
  flow: [
    parallel(
      'ask',
      'People are asked; the standby and the functions of the coming steps start while they read.',
      [step(prewarm)],
      [approval(requestApproval, readApproval)],
      [
        warmUpLambdas(
          readApproval,
          preflight,
          fence,
          promoteDatabase,
          scaleOut,
          ownCapacity,
          earlyTraffic,
          ...STEPS_AFTER_WRITER_MOVE,
          ownServed,
          isolate,
        ),
      ],
    ),
    step(preflight),
    parallel(
      'promote-and-scale',
      'The database and the capacity do not need each other; a home that is lost is not waited for, and users may travel meanwhile.',
      [step(fence)],
      [step(promoteDatabase)],
      [step(setSwitches)],
      [step(ownCapacity)],
      [step(scaleOut), step(stopWrites)],
      [step(earlyTraffic)],
    ),
    parallel(
      'make-ready',
      'None of these needs the others; users come only after all of them.',
      [step(switchWorkers)],
      [step(restartTasks)],
      [step(ownReady), step(switchListener)],
      [step(promoteCaches)],
    ),
    step(switchTraffic),
    step(verify),
    parallel('served', 'Users are served, and wait for neither of these.', [step(ownServed)], [step(isolate)]),
    step(report),
  ],
  close,
  wording: {
    ...MOVE_WORDING,
    afterSuccess: ({ application, from }) => `When ${from} is healthy, run \`/dr failback ${application}\`.`,
  },
});
