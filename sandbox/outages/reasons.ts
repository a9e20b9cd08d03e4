import { servesBoth } from '../../core/base/config/serves.ts';
import { formatDuration } from '../../core/base/units.ts';
import { getLargestLoss_s } from '../../core/data/stores.ts';
import { isApprovedByMuster } from '../../core/operation/armed.ts';
import type { Operation } from '../../core/operation/operation.ts';
import { getTrafficKind, needsRoute53 } from '../world/kinds/traffic.ts';
import { isTouched, OUTAGE_MINUTES, type PastOutage } from '../world/past-outages.ts';
import { frontOf } from '../world/seed-balancers.ts';
import type { Circumstances, Outcome } from './play.ts';

type Case = Circumstances & Outcome & { readonly outage: PastOutage };

/** A sentence below a row of the table, and the setting that would change it, if there is one. */
export interface Reason {
  readonly why: string;
  readonly setting?: string | undefined;
}

const endSentence = (text: string): string => text.replace(/\s+/g, ' ').replace(/\.? ?$/, '.');

/** Returns what the figures of a row do not say. */
export function listReasons(played: Case): readonly Reason[] {
  if (!isTouched(played.outage, played.app))
    return [{ why: 'This outage does not touch the application: muster.yaml names no server and no database.' }];
  if (played.hits === 'standby') return explainHitStandby(played);
  const { move } = played;
  return [
    ...(move === undefined
      ? [explainStay(played)]
      : [...explainCost(played), ...explainLoss(move), ...explainRoute53Doubt(played)]),
    ...explainEarlyUsers(played),
  ];
}

/** Explains why a Muster that works says nothing about a failing standby, if muster.yaml is the cause. */
function explainSilence({ app, told_s }: Case): readonly Reason[] {
  if (told_s !== null || !app.watch) return [];
  if (frontOf(app, 'standby')?.idle.desired === 0)
    return [
      { why: 'The standby runs nothing that Muster could check.', setting: '"idle.desired: 1" lets Muster check it.' },
    ];
  if (app.listener !== undefined && app.drill?.host === undefined)
    return [{ why: 'The maintenance page hides the failures.', setting: '"drill.host" lets Muster check behind it.' }];
  return app.verify.needsWriter
    ? [{ why: 'Muster cannot check a standby whose health endpoint needs the writer.' }]
    : [];
}

function explainHitStandby(played: Case): readonly Reason[] {
  const { app, application, failed_min } = played;
  const { parts } = played.outage;
  const hasNoFunctions = parts.includes('functions');
  const isMusterDown = hasNoFunctions || parts.includes('dynamodb-name');
  const muster = isMusterDown
    ? [{ why: `Muster’s own ${hasNoFunctions ? 'functions fail' : 'ledger fails'}, so it can move nothing.` }]
    : explainSilence(played);
  if (!servesBoth(app))
    return [
      ...(failed_min === 0 ? [{ why: 'Users are not touched, but they have no working standby.' }] : []),
      ...muster,
    ];
  const canTakeOut = !isMusterDown && !(parts.includes('route-53') && getTrafficKind(app.traffic).needsRoute53);
  return [
    { why: 'Some users fail whenever the standby still passes its health check.' },
    ...(canTakeOut ? [{ why: `"take-out ${application} ${app.standby}" would send them home.` }] : muster),
  ];
}

function explainStay(played: Case): Reason {
  const { app, attempt, isAsleep, pause, refusal } = played;
  if (isAsleep && attempt === undefined)
    return {
      why: `No one requests a move. ${app.armed ? 'armed is blocked' : 'armed would not help'}, because a part of home still answers.`,
    };
  const setting = findRoute53Setting(played);
  if (attempt?.request.requestedAt !== undefined) {
    const why = pause?.why ?? attempt.ended?.why ?? 'it is still open';
    return { why: endSentence(`The requested move does not happen: ${why}`), setting };
  }
  const objections = attempt?.facts.assessment?.objections ?? [];
  if (objections.length === 0) return { why: endSentence(`People cannot request a move: ${refusal}`) };
  return { why: endSentence(`Muster objects: ${objections.map(({ says }) => says).join('. ')}`), setting };
}

const explainRoute53Doubt = ({ app, outage }: Case): readonly Reason[] =>
  outage.isRoute53InDoubt && needsRoute53(app)
    ? [
        {
          why: 'This assumes that Route 53 accepts changes. Some press reports say that it did not.',
          setting: adviseOnRoute53(app),
        },
      ]
    : [];

const findRoute53Setting = ({ app, outage }: Case): string | undefined =>
  outage.parts.includes('route-53') ? adviseOnRoute53(app) : undefined;

function adviseOnRoute53(app: Case['app']): string | undefined {
  const strategy = servesBoth(app) ? 'accelerator' : 'stop';
  const settings = [
    ...(getTrafficKind(app.traffic).needsRoute53
      ? [`"traffic.strategy: ${strategy}" moves users without Route 53’s API.`]
      : []),
    ...(app.switches ?? [])
      .filter(({ kind }) => kind === 'route53-name')
      .map(({ name }) => `The switch ${name} needs Route 53’s API with any strategy.`),
  ];
  return settings.join(' ') || undefined;
}

function explainCost(played: Case): readonly Reason[] {
  const { down_min, failed_min, isServedInOutage, move, pause, waiting_min } = played;
  const verdict = failed_min > waiting_min ? 'The move costs more than waiting' : 'The move saves nothing';
  if (move?.ended?.outcome !== 'succeeded')
    return [{ why: endSentence(`The move does not succeed: ${pause?.why ?? move?.ended?.why ?? 'it is still open'}`) }];
  if (!isServedInOutage) {
    const late = `${failed_min < waiting_min ? '' : `${verdict}. `}The outage ends before the move serves all users`;
    return [
      {
        why: endSentence(pause ? `${late}. It pauses: ${pause.why}` : late),
        setting: findRoute53Setting(played),
      },
    ];
  }
  if (failed_min < waiting_min) return [];
  const stop = `${verdict}: it stops all writes for ${down_min.toFixed(1)} minutes.`;
  // Once a health check has moved the users, a longer outage adds little to the cost of waiting.
  if (waiting_min === 0 || played.isServedByStandby) return [{ why: stop }];
  const even_min = Math.ceil((OUTAGE_MINUTES * failed_min) / waiting_min);
  return [{ why: `${stop} It pays off if writes go on failing like this for over ${even_min} minutes.` }];
}

/** A row shows the true loss. People decide without knowing it, by an upper bound. */
function explainLoss(move: Operation): readonly Reason[] {
  const { plan, facts } = move;
  const loss_s = getLargestLoss_s(facts.expectedLoss_s, facts.data);
  if (!plan.forced || (loss_s.known && loss_s.value === 0)) return [];
  const amount = loss_s.known ? `up to ${formatDuration(Math.ceil(loss_s.value))}` : 'unknown size';
  return [{ why: `${isApprovedByMuster(move) ? 'Muster' : 'The approvers'} accepted a loss of ${amount}.` }];
}

function explainEarlyUsers({ isServedByStandby, isStandbyReadOnly }: Case): readonly Reason[] {
  if (isServedByStandby)
    return [{ why: 'Without a move, a health check already sends users to the standby, where they can write.' }];
  return isStandbyReadOnly ? [{ why: 'A health check sends users to the standby while it cannot write.' }] : [];
}
