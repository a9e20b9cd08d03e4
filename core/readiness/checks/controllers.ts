import * as v from 'valibot';
import type { ApplicationConfig } from '../../base/config/schema.ts';
import { CONTROLLERS_GUIDE } from '../../base/controllers.ts';
import {
  addPlace,
  type CheckOutcome,
  checkEach,
  ignoreAbsent,
  markNotChecked,
  pass,
  type ReadAws,
  type ReadinessCheck,
  warnOfController,
} from '../../checks/check.ts';
import { firstItemSchema } from '../../checks/response-schemas.ts';
import { type ChangedRecord, listChangedRecords } from '../changed-records.ts';
import { findOwnershipMark } from '../external-dns.ts';
import { readZoneSets } from '../hosted-zones.ts';

async function checkRecord(read: ReadAws, { part, name, record, hostedZoneId }: ChangedRecord): Promise<CheckOutcome> {
  const sets = await readZoneSets(read, hostedZoneId);
  if (sets === undefined)
    return markNotChecked(`whether external-dns manages ${record}, because its zone is too large`);
  const mark = findOwnershipMark(sets, record);
  if (mark === undefined) return pass(`${record} has no mark of external-dns`);
  return warnOfController(
    { tool: 'external-dns', part, name },
    `external-dns ${hostedZoneId} ${record}`,
    `external-dns ${mark.isEncrypted ? 'probably ' : ''}manages ${record} (TXT record ${mark.name}), and will set it back after Muster changes it`,
    `take the name from external-dns as ${CONTROLLERS_GUIDE}#external-dns says. In another order, it may delete the record`,
  );
}

/**
 * Kubernetes controllers, identified by the tags on the load balancers that they create. A TargetGroupBinding leaves no
 * tag.
 */
const BALANCER_CONTROLLERS = [
  [/^elbv2\.k8s\.aws\/cluster$|^(ingress|service)\.k8s\.aws\/stack$/, 'the AWS Load Balancer Controller'],
  [/^(ingress|service)\.eks\.amazonaws\.com\/stack$/, 'EKS Auto Mode'],
] as const;

const ListenerResponse = firstItemSchema('Listeners', v.object({ LoadBalancerArn: v.string() }));
const TagsResponse = firstItemSchema(
  'TagDescriptions',
  v.object({ Tags: v.optional(v.array(v.object({ Key: v.string() })), []) }),
);

interface ChangedListener {
  readonly arn: string;
  readonly region: string;
  readonly key: string;
  readonly harm: string;
}

const listChangedListeners = ({ fence, listener, home, standby }: ApplicationConfig): readonly ChangedListener[] => [
  ...(fence?.listeners ?? []).map((arn) => ({
    arn,
    region: home,
    key: 'fence.listeners',
    harm: 'takes priority 1 and deletes the rule of a fence',
  })),
  ...(listener === undefined
    ? []
    : [{ arn: listener.arn, region: standby, key: 'listener', harm: 'sets the default action back after a promote' }]),
];

/** Returns the Kubernetes controller that has created a load balancer, or undefined. */
export async function findBalancerController(read: ReadAws, region: string, arn: string): Promise<string | undefined> {
  const { Tags } = await read({
    action: 'elasticloadbalancing:DescribeTags',
    region,
    input: { ResourceArns: [arn] },
    schema: TagsResponse,
  });
  return BALANCER_CONTROLLERS.find(([pattern]) => Tags.some(({ Key }) => pattern.test(Key)))?.[1];
}

async function checkListener(read: ReadAws, { arn, region, key, harm }: ChangedListener): Promise<CheckOutcome> {
  const { LoadBalancerArn } = await read({
    action: 'elasticloadbalancing:DescribeListeners',
    region,
    input: { ListenerArns: [arn] },
    schema: ListenerResponse,
  });
  const subject = `the listener of ${arn.split('/')[2]} in ${region}`;
  const tool = await findBalancerController(read, region, LoadBalancerArn);
  if (tool === undefined) return pass(`no controller has tagged ${subject}`);
  return addPlace(
    { region },
    warnOfController(
      { tool, part: 'listener', name: arn },
      `controller ${arn}`,
      `${tool} manages ${subject}: it ${harm}`,
      `remove ${key} from muster.yaml, or use a load balancer of your own: ${CONTROLLERS_GUIDE}#aws-load-balancer-controller`,
    ),
  );
}

export const controllersCheck: ReadinessCheck = {
  id: 'controllers',
  title: 'Other tools that manage a record or a listener',
  why: 'Such a tool undoes a move, at the latest when its cluster recovers. Users may then write to the old database.',
  run: ({ app, read }) =>
    checkEach(
      [
        ...listChangedRecords(app).map((record) => () => checkRecord(read, record)),
        ...listChangedListeners(app).map((listener) => () => checkListener(read, listener)),
      ],
      // Other checks report a missing zone or listener.
      async (check) => (await ignoreAbsent(check())) ?? [],
    ),
};
