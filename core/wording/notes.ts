import { formatCount } from '../base/units.ts';
import type { Note } from '../events/notes.ts';
import { formatSeparation } from './partners.ts';
import { formatUnknownKind } from './unknown-kind.ts';

/** Returns a note in plain words, for the thread, the message above it and the report. */
export function formatNote(note: Note): string {
  switch (note.kind) {
    case 'not-approved':
      return 'refused: the ledger does not show the quorum for this plan';
    case 'approval-unproven':
      return note.says;
    case 'approvals-not-verified':
      return 'KMS does not verify the approvals yet; until it does, nothing is called that cannot be undone';
    case 'call-held':
      if (note.awaits === 'database') return `Muster waits before it tries again, because ${note.says}`;
      return note.awaits === 'home'
        ? `Muster has stopped trying for now, because ${note.says}. Within 4 minutes it tries again, or asks you`
        : `Muster has stopped trying, because ${note.says}. Decline the open request to get a new plan`;
    case 'call-released':
      return 'The reason to stop has passed, so Muster tries again. The main message shows if it stops once more';
    case 'approval-lapsed':
      return `${note.says}, so Muster does not call again. It asks people unless its last try shows an effect`;
    case 'move-refused':
      return note.minutes === undefined
        ? `AWS still refuses the ${note.method} (${note.says})`
        : `AWS refuses the ${note.method} (${note.says}): Muster tries again for ${formatCount(note.minutes, 'minute')}`;
    case 'failover-waits-for-switchover':
      return 'AWS takes no failover while its switchover is under way: Muster tries again until it has ended or been given up';
    case 'abort-pending':
      return 'Muster has stopped calling. The abort takes effect unless the last try has begun the move';
    case 'abort-overtaken':
      return 'the abort came too late: RDS has begun the move, so Muster finishes it';
    case 'call-given-up':
      return 'RDS shows no move, so Muster has given up the call. In rare cases, AWS still carries out a call that failed';
    case 'failover-accepted-late':
      return 'AWS took the failover after all: the standby need not be detached unless that hangs';
    case 'failover-observed':
      return 'AWS shows a failover in place of the switchover: writes that were not replicated may be lost';
    case 'switchover-seen':
      return 'RDS is still at its switchover';
    case 'switchover-unobserved':
    case 'new-answer':
    case 'both-regions-write':
      return note.words;
    case 'fence-refused':
      return `AWS refused to stop a part of the ${note.isInTarget ? 'new' : 'old'} region: ${note.says}`;
    case 'gate-closed':
      return `Muster blocks the move. ${note.says}`;
    case 'gate-opened':
      return 'Muster no longer blocks the move';
    case 'pause-ended':
      return `${note.says ?? 'Muster tries again by itself'}, so the question is closed`;
    case 'switch-seen':
      return `the switch ${note.name} ${note.isSet ? 'points' : 'no longer points'} to the new region`;
    case 'target-released':
      return note.unstopped.length === 0
        ? 'the switches have settled, so services that start now reach only the new database'
        : `Muster could not stop ${note.unstopped.join(', ')} in the new region. Old processes may write to the old database: restart them`;
    case 'cache-busy':
      return `${note.globalDatastore} cannot be changed now`;
    case 'deletion-waits':
      return 'AWS refuses the next part until the one before is over';
    case 'recreation-waits':
      return 'AWS is still busy with the part before';
    case 'snapshot-requested':
      return 'the snapshot has already been requested';
    case 'record-change-accepted':
      return `Route 53 accepted the change ${note.change}`;
    case 'rotation-set':
      return 'AWS has the change. Muster waits until it reaches all users';
    case 'idle-minimums-set':
      return `the bake is over: ${note.isStandbyOut ? 'the standby has idle.min, and home active.min, because the standby is out' : 'both regions have idle.min'}. Their scaling sets the count`;
    case 'old-database-answers':
      return 'the old database runs again, and Muster cannot stop its clients';
    case 'health-check-pinned':
      return 'the health check is pinned now: users stay in the standby even if the flag’s endpoint is lost';
    case 'drain-restored':
      return `the deregistration delay of ${note.targetGroup.split('/')[1]} is no longer shortened`;
    case 'drain-not-restored':
      return `Muster cannot restore a deregistration delay, so deployments may cut long requests. It keeps trying, or you can run the command below. AWS’s answer: ${note.says}`;
    case 'records-moved':
      return 'the record sets point to the standby now: users stay there even if home recovers';
    case 'entrance-refused':
      return `Route 53 refused to move ${note.entrance}, and the other names go on: ${note.says}`;
    case 'entrance-moved':
      return `the record sets of ${note.entrance} no longer point to home`;
    case 'entrances-checked': {
      const names = [...note.failing, ...note.unconfirmed].join(', ');
      return names === '' ? 'the further entrances have followed' : `Muster still waits for ${names}`;
    }
    case 'in-sync':
      return `in sync since ${note.since}`;
    case 'out-of-sync':
      return `not in sync any more: ${note.says}`;
    case 'writes-stopped':
      return `nothing has run in the old region since ${note.since}`;
    case 'fence-broken':
      return 'services were started again after the fence, so Muster cannot confirm that the replica has every write';
    case 'writes-again':
      return 'something runs in the old region again: Muster stops it';
    case 'checks-pass':
      return `health checks have passed since ${note.since}`;
    case 'check-failed':
      return `a health check failed, and the row of checks begins again: ${note.says}`;
    case 'further-writes':
      return note.failure === null ? 'the test writes pass' : `some test writes get ${note.failure}`;
    case 'main-entrance-checked':
      return note.hasPassed
        ? 'the main entrance passes, so Muster sends fewer requests while it waits'
        : 'the main entrance has failed a check, so Muster repeats all checks';
    case 'experiment-started':
      return `FIS accepted the experiment ${note.experiment}. You can stop it at any time`;
    case 'isolation-failed':
      return `two checks in a row failed, so the experiment must end: ${note.says}`;
    case 'workers-left-behind':
      return 'worker services may still run in the old region. Users move first, and Muster starts them once they have stopped there';
    case 'partner-wait-ended':
      return note.isStarting
        ? 'the applications that share data move now'
        : 'Muster checks again whether the move can begin';
    case 'partner-separated':
      return formatSeparation(note);
    case 'partners-rejoined':
      return 'no application that shares data stays behind any more';
    case 'wave-awaited':
      return 'the preparation is over, and Muster waits for the rest of the wave';
    case 'wave-wait-ended':
      return 'Muster no longer waits for the rest of the wave';
    case 'partner-awaited':
    case 'set-back':
      return note.says;
    case 'stall-paged':
      return 'Muster paged the approvers';
    case 'capacity-set':
      return `the approved capacity of ${note.service} is set, and does not run yet`;
    case 'capacity-reached':
      return `${note.service} has its capacity now: ${note.running} running`;
    case 'scaling-bounds-set':
      return 'the scaling bounds of every service are set now';
    case 'scaling-bounds-answered':
      return note.says === undefined
        ? `AWS took the scaling bounds of ${note.service}`
        : `AWS did not take the scaling bounds of ${note.service} (${note.says})`;
    case 'scaling-bounds-refused':
      return `AWS refuses the scaling bounds of ${note.service} (${note.says}). Muster tries again every minute`;
    case 'old-worker-disabled':
      return `the worker ${note.worker} is disabled in the old region now`;
    case 'workers-started':
      return 'the remaining workers are switched on in the new region now';
    case 'some-workers-started':
      return `switched on in the new region now: ${[...note.workers, ...note.services].join(', ')}`;
    case 'minimum-released':
      return 'Auto scaling may scale in again';
    case 'instance-serves':
      return `the instance ${note.instance} is available`;
    case 'instance-requested':
      return `Muster adds the instance ${note.instance} (${note.class}) as a reader. Users notice nothing`;
    case 'instance-refused':
      return `AWS refuses the instance ${note.instance} (${note.says}). The small writer serves users. Muster tries again every minute, for a day`;
    case 'instance-lost':
      return `the instance ${note.instance} is ${note.status}. The small writer serves users: add a larger instance yourself`;
    case 'instance-ready':
      return note.commands.length === 0
        ? `the instance ${note.instance} is the writer`
        : `the larger instance ${note.instance} is available. Make it the writer when it suits you. That usually interrupts writes for less than a minute`;
    case 'listener-restored':
      return 'home serves all users, so Muster closed the standby’s listener again';
    case 'jobs':
    case 'functions-read':
    case 'users-returned':
    case 'removed-services':
    case 'provisioned-removed':
    case 'proxy-waits':
    case 'rule-off':
    case 'late-loss':
      return note.words;
    case 'capacity-kept':
      return 'capacity stays as it is: the standby may be serving already';
    case 'prewarm-kept':
      return `the standby stays pre-warmed until ${note.until}, in case promote is requested again`;
    default:
      return formatUnknownKind(note);
  }
}
