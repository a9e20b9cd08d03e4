import fc from 'fast-check';
import { stringify } from 'yaml';
import type { ApplicationConfig } from '../../core/base/config/schema.ts';
import type { Mode } from '../../core/base/mode.ts';
import { ZONE_ROLE } from '../../sandbox/world/zone-role.ts';
import { type Surroundings, validApplication } from './valid-application.ts';

const OWN = '111122223333';
const ELSEWHERE = '444455556666';
const REGIONS = ['us-east-1', 'us-east-2', 'us-west-2', 'eu-west-1', 'eu-central-1', 'ap-southeast-2'];

const PERSON = (id: string) => ({ name: id, slack: [`U0${id.toUpperCase()}`], approver: true });
const MORE_PEOPLE = {
  /** A pipeline, which has no account in Slack. */
  ci: { name: 'CI', aws: [`arn:aws:iam::${OWN}:user/ci`], approver: true },
  /** Two accounts, one vote. */
  ana: { name: 'Ana', slack: ['U0ANA', 'U0ANA2'], aws: [`arn:aws:iam::${OWN}:user/ana`], approver: true },
  guest: { name: 'Guest', slack: ['U0GUEST'] },
};

/** People, and how many of them must approve. */
const deciders = fc
  .record({
    approvers: fc.integer({ min: 1, max: 4 }),
    more: fc.subarray(Object.entries(MORE_PEOPLE)),
    rule: fc.record(
      {
        people: fc.integer({ min: 1, max: 3 }),
        requesterCounts: fc.boolean(),
        expires_minutes: fc.integer({ min: 1, max: 120 }),
        valid_minutes: fc.integer({ min: 5, max: 240 }),
        page_minutes: fc.constantFrom([], [1], [2, 4, 120]),
      },
      { requiredKeys: ['people'] },
    ),
    deletion: fc.constantFrom({ people: 1, requesterCounts: true }, { people: 1, expires_minutes: 60 }),
  })
  .map(({ approvers, more, rule, deletion }) => ({
    people: {
      ...Object.fromEntries(['eva', 'max', 'kim', 'lea'].slice(0, approvers).map((id) => [id, PERSON(id)])),
      ...Object.fromEntries(more),
    },
    approvals: {
      promote: { ...rule, people: Math.min(rule.people, approvers) },
      delete: deletion,
    },
  }));

const surroundings = fc
  .tuple(
    fc.constantFrom(...REGIONS),
    fc.uniqueArray(fc.constantFrom('till', 'blog', 'desk', 'wiki'), { minLength: 1, maxLength: 4 }),
    fc.boolean(),
  )
  .chain(([standby, names, isShared]) =>
    fc.tuple(
      ...names.map((name) =>
        fc
          .record({ home: fc.constantFrom(...REGIONS.filter((one) => one !== standby)), isElsewhere: fc.boolean() })
          .map((drawn): Surroundings => {
            const accountId = drawn.isElsewhere ? ELSEWHERE : OWN;
            return { name, standby, accountId, sharesBalancer: isShared && !drawn.isElsewhere, ...drawn };
          }),
      ),
    ),
  );

/** Everything beside people and applications. */
const rest = (standby: string) =>
  fc.record(
    {
      deployment: fc.constantFrom(
        { protected: true, permissionsBoundary: 'corp/boundary', rolePath: '/apps/dr/', entrance: 'api-gateway' },
        { webhooks: true, warmReceiver: true },
        { tags: { team: 'a' }, resourcePrefix: 'shop' },
        { reserveConcurrency: false, maxMemory_mb: 512 },
      ),
      breakGlass: fc.constant({ rolesWithNamedSessions: ['OnCall'] }),
      paging: fc.constant({ topicArn: `arn:aws:sns:${standby}:${OWN}:pages` }),
      drills: fc.constantFrom({ every_days: 0 }, { rota: ['eva'], timeZone: 'Europe/Lisbon' }),
    },
    { requiredKeys: [] },
  );
const slack = fc
  .record(
    {
      approverGroup: fc.constant('S0ONCALL'),
      onCallGroup: fc.constantFrom('S0ONCALL', 'S0PAGED'),
      selfTestChannel: fc.constant('C0SELFTEST'),
    },
    { requiredKeys: [] },
  )
  .map((more) => ({ team_id: 'T0TEAM', app_id: 'A0APP', channel: 'C0OPS', ...more }));

/** Arms an application whose own health check moves its users. */
function armedIfPossible(app: unknown): object {
  const { traffic, watch } = app as { traffic: object; watch?: boolean };
  return 'homeCheckId' in traffic && watch !== false ? { armed: { veto_s: 120, maxLoss_s: 600 } } : {};
}

/** Gives the zone to another account, unless the stack Stop has its records. No other application may share it. */
function inForeignZoneIfPossible(app: unknown): object {
  const { traffic, drill } = app as { traffic: { strategy: string; recordsInStack?: boolean }; drill?: object };
  if (traffic.strategy !== 'record' && traffic.recordsInStack !== false) return {};
  return { traffic: { ...traffic, zoneRole: ZONE_ROLE }, ...(drill && { drill: { ...drill, record: undefined } }) };
}

function withoutFirstApprover({
  people,
  approvals,
}: {
  people: object;
  approvals: { promote: { people: number } };
}): object {
  const approvers = Object.keys(people).filter((id) => ['max', 'kim', 'lea', 'ana'].includes(id));
  return approvers.length > approvals.promote.people ? { approvers } : {};
}

/** An armed application keeps the mode `move`. */
function withholdRights(app: object, { mode, mayDelete }: Rights): object {
  const { armed, database, traffic } = app as ApplicationConfig;
  const hasKey = mayDelete !== undefined && database.kind !== 'none';
  return {
    ...app,
    ...(hasKey && { database: { ...database, mayDelete, ...(!mayDelete && { replaceStandby: undefined }) } }),
    ...(mode !== undefined &&
      !armed && { mode, traffic: traffic.strategy === 'stop' ? { recordsInStack: true, ...traffic } : traffic }),
  };
}

/** Makes a trial of a file whose applications all have `mode: observe`, unless it is protected. */
function withObserveOnlyIfPossible(file: { deployment?: object; applications: Record<string, Rights> }): object {
  const { deployment = {}, applications } = file;
  const isTrial = !('protected' in deployment) && Object.values(applications).every(({ mode }) => mode === 'observe');
  return isTrial ? { ...file, deployment: { ...deployment, observeOnly: true } } : file;
}

interface Rights {
  readonly mode?: Mode;
  readonly mayDelete?: boolean;
}

const rights: fc.Arbitrary<Rights> = fc.record(
  { mode: fc.constantFrom('move', 'observe', 'drill'), mayDelete: fc.constantFrom(true, true, false) },
  { requiredKeys: [] },
);

/** The text of a valid `muster.yaml`, with one to four applications. */
export const validFile: fc.Arbitrary<string> = surroundings.chain((all) => {
  const applications = fc.tuple(...all.map((one) => validApplication(one)));
  const [{ standby } = { standby: '' }] = all;
  const parts = fc.tuple(deciders, slack, rest(standby), applications, fc.tuple(...all.map(() => rights)));
  return parts.map(([people, inSlack, more, drawn, given]) => {
    const named = all.map(({ name, isElsewhere }, index) => [
      name,
      withholdRights(
        {
          ...drawn[index],
          ...(isElsewhere || all.length === 1 ? inForeignZoneIfPossible(drawn[index]) : {}),
          ...(index === 0 && 'paging' in more ? armedIfPossible(drawn[index]) : {}),
          // The last of several applications does without the first approver, if enough remain.
          ...(index > 0 && index === all.length - 1 ? withoutFirstApprover(people) : {}),
          ...(isElsewhere ? { account: { id: ELSEWHERE, externalId: 'muster' } } : {}),
        },
        given[index] ?? {},
      ),
    ]);
    const [first, ...later] = all.map(({ name }) => name);
    const groups = later.length < 2 ? {} : { groups: { all: [[first, ...later]] } };
    const file = { version: 1, account: OWN, slack: inSlack, ...people, ...more, ...groups };
    return stringify(withObserveOnlyIfPossible({ ...file, applications: Object.fromEntries(named) }), {
      aliasDuplicateObjects: false,
    });
  });
});
