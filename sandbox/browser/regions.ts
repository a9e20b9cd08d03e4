import { SIDES } from '../../core/base/side.ts';
import { formatCountNouns } from '../../core/compute/kinds.ts';
import { capitalize } from '../../core/wording/text.ts';
import { applicationState } from '../ports/state.ts';
import type { RunningApplication } from '../world/applications.ts';
import type { World } from '../world/world.ts';
import { type Html, html } from './html.ts';
import { type Sample, USERS } from './users.ts';

/** Both regions of an application, side by side. */
export function regionsHtml(world: World, running: RunningApplication, last: Sample | undefined): Html {
  const { config: app } = running;
  const state = applicationState(world, running);
  return html`${SIDES.map((side) => {
    const region = app[side];
    const isLost = !world.environment.regionServes(region);
    const isImpaired = !isLost && running.application.faultShare(region) > 0;
    const tasks = Object.entries(state.running).map(([service, count]) => `${service} ${count[side]}`);
    // The newest sample may be a second older than the loss.
    const served = isLost ? 0 : (last?.servedIn[region] ?? 0);
    return html`<section class="region${isLost && ' lost'}${isImpaired && ' impaired'}" aria-label="${region}">
      <h2>${region} <small>${side}</small></h2>
      <p class="state">${isLost ? 'Does not answer' : isImpaired ? 'Requests fail' : 'Answers'}</p>
      <dl>
        <dt>Database</dt><dd>${database(running, region, state.writer)}</dd>
        ${tasks.length > 0 && html`<dt>${capitalize(formatCountNouns(app))}</dt><dd>${isLost ? 'out of reach' : `${tasks.join(', ')} running`}</dd>`}
        <dt>Users</dt><dd>${formatUsers(last?.sent[region] ?? 0, served)}</dd>
      </dl>
      <button type="button" data-break="${region}" data-of="${running.name}" data-on="${isLost ? 'no' : 'yes'}">${isLost ? 'Restore' : 'Lose'} <span>${region}</span></button>
    </section>`;
  })}`;
}

/** DNS sends users to a region whether it serves them or not. */
function formatUsers(sent: number, served: number): Html {
  if (sent === 0) return html`none`;
  if (served === sent) return html`<b>${served} of ${USERS} served</b>`;
  return html`<b class="error">${served === 0 ? 'none' : served} served</b>, ${sent} sent here`;
}

function database({ config: app, services: { rds } }: RunningApplication, region: string, writer: string | null): Html {
  const { database: db } = app;
  if (db.kind === 'none') return html`none`;
  const cluster = region === app.home ? db.home : db.standby;
  if (writer === region) return html`<b class="writer">writer</b>`;
  if (!rds.knows(region, cluster)) return html`deleted`;
  const status = rds.statusOf(region, cluster);
  if (status === 'deleting' || status === 'creating') return html`${status} ...`;
  // Two that take writes at once: what one of them takes is lost.
  if (rds.acceptsWrites(region, cluster)) return html`<b class="error">takes writes too</b>`;
  const lag_ms = rds.lagOf_ms(region, cluster);
  if (lag_ms === undefined) return html`replica, receives nothing`;
  return html`replica, ${lag_ms < 1_000 ? 'under 1' : Math.round(lag_ms / 1_000)} s behind`;
}
