import { isDeepStrictEqual } from 'node:util';
import type { Rule } from '@aws-sdk/client-elastic-load-balancing-v2';
import { FENCE_MARKER } from '../../../core/aws/described-rules.ts';
import type { ApplicationConfig } from '../../../core/base/config/schema.ts';
import { hasTrafficDriver, requireZone } from '../../../core/base/config/traffic-zone.ts';
import type { Side } from '../../../core/base/side.ts';
import { listServicesOfKind } from '../../../core/compute/rules.ts';
import { recordsOf } from '../../rehearsal/led.ts';
import { listSwitchLines } from '../../rehearsal/switches.ts';
import { getComputeKind } from '../../world/kinds/compute.ts';
import { getNormalCapacity } from '../../world/seed-services.ts';
import { setSwitchesHome } from '../../world/switches-by-hand.ts';
import { readTrafficLeadsTo } from '../../world/traffic-switches.ts';
import { type Ability, MINUTE_MS, type Stage, type Trouble } from '../stage.ts';
import { readDesiredCount } from '../truth/truth.ts';
import { routeHome } from './changes-by-hand.ts';

/** Something that Muster changes, and that a tool such as Terraform, external-dns or Argo CD believes to own. */
interface Owned {
  readonly name: string;
  /** What Muster cannot do against a tool that keeps setting it back. */
  readonly hinders: Ability;
  fits(app: ApplicationConfig): boolean;
  hasDrifted(stage: Stage): boolean;
  setBack(stage: Stage): Promise<unknown>;
}

const RECORDS: Owned = {
  name: 'the records',
  hinders: 'routing',
  fits: ({ traffic }) => traffic.strategy === 'record',
  hasDrifted: (stage) => !isDeepStrictEqual(recordsOf(stage.world, stage.app, stage.now_ms()), stage.firstRecords),
  setBack: routeHome,
};

const TRAFFIC_SWITCH: Owned = {
  name: 'the traffic switch',
  hinders: 'routing',
  fits: ({ traffic }) => hasTrafficDriver(traffic),
  hasDrifted: ({ world, app: { config, services } }) =>
    readTrafficLeadsTo(config, services, world.switchStandIns)?.join() !== config.home,
  setBack: routeHome,
};

const SWITCHES: Owned = {
  name: 'the switches',
  hinders: 'routing',
  fits: ({ switches = [] }) => switches.length > 0,
  hasDrifted: ({ world, app }) => listSwitchLines(world, app).some(({ leadsTo }) => leadsTo.join() !== app.config.home),
  setBack: (stage) => setSwitchesHome(stage.world, stage.app, stage.callByHand.bind(stage)),
};

const ownCounts = (side: Side): Owned => ({
  name: `the ${side} counts`,
  hinders: 'capacity',
  fits: ({ services }) => services.length > 0,
  hasDrifted: ({ world, app }) =>
    world.environment.regionServes(app.config[side]) &&
    app.config.services.some(
      (one) => readDesiredCount(world, app, one, side) !== getNormalCapacity(app.config, one, side).desired,
    ),
  setBack: async (stage) => {
    const { app } = stage;
    for (const one of app.config.services) {
      const { desired } = getNormalCapacity(app.config, one, side);
      await getComputeKind(one).setCountByHand(app, one, side, desired, stage.callByHand.bind(stage));
    }
  },
});

/** A tool that finds no drift, or whose call fails, has changed nothing and so excuses nothing. */
async function setBack(stage: Stage, parts: readonly Owned[]): Promise<void> {
  for (const part of parts.filter((one) => one.fits(stage.app.config) && one.hasDrifted(stage))) {
    await part.setBack(stage).then(
      () => stage.note(`another tool sets ${part.name} back`, 'tool'),
      (error: Error) => stage.note(`another tool cannot set ${part.name} back: ${error.message}`),
    );
  }
}

const SYNC_EVERY_MS = 45_000;

/** Returns two troubles: the tool acts once, like an apply, or again and again, like a controller. */
function defineTool(name: string, parts: readonly Owned[]): Record<string, Trouble> {
  const fits = (app: ApplicationConfig): boolean => parts.some((part) => part.fits(app));
  return {
    [`tool:${name}-set-back`]: { fits, begin: (stage) => setBack(stage, parts) },
    [`tool:${name}-held-back`]: {
      fits,
      hinders: parts.map(({ hinders }) => hinders),
      begin: (stage) => repeatSync(stage, SYNC_EVERY_MS, () => setBack(stage, parts)),
    },
  };
}

/** Returns what ends the loop. */
function repeatSync(stage: Stage, every_ms: number, sync: () => Promise<unknown>): () => void {
  let isOver = false;
  const repeat = (): void => {
    if (isOver) return;
    sync().catch((error: Error) => stage.note(`another tool cannot sync: ${error.message}`));
    stage.world.clock.after(every_ms, repeat);
  };
  repeat();
  return () => {
    isOver = true;
  };
}

/** Returns a tool whose manifests have the normal counts of one cluster. Kubernetes knows it as `manager`. */
const defineGitOps = (manager: string, side: Side, every_ms: number): Trouble => ({
  fits: ({ services }) => services.length > 0 && services.every(({ kind }) => kind === 'eks'),
  hinders: ['capacity'],
  begin: (stage) => {
    const { config, services } = stage.app;
    for (const service of listServicesOfKind(config, 'eks')) {
      const workload = services.eks.findDeployment(config[side], service[side]);
      if (workload !== undefined) workload.manager = manager;
    }
    return repeatSync(stage, every_ms, () => setBack(stage, [ownCounts(side)]));
  },
});

/** It runs in home's cluster, and is lost with it. */
const EXTERNAL_DNS: Trouble = {
  fits: RECORDS.fits,
  hinders: ['routing'],
  begin: (stage) => {
    const { config } = stage.app;
    const { hostedZoneId, record } = requireZone(config.traffic);
    const ResourceRecordSet = {
      Name: `owner-a.${record.replace('*', 'any')}`,
      Type: 'TXT',
      TTL: 300,
      ResourceRecords: [{ Value: '"heritage=external-dns,external-dns/owner=home"' }],
    };
    return repeatSync(stage, MINUTE_MS, async () => {
      if (!stage.serves(config.home)) return;
      await stage.callByHand(
        'us-east-1',
        stage.world.accounts.ofZone(config).route53.service,
        'ChangeResourceRecordSets',
        {
          HostedZoneId: hostedZoneId,
          ChangeBatch: { Changes: [{ Action: 'UPSERT', ResourceRecordSet }] },
        },
      );
      await setBack(stage, [RECORDS]);
    });
  },
};

/** It tags home's load balancer, and deletes the rules that no Ingress has. */
const LOAD_BALANCER_CONTROLLER: Trouble = {
  fits: ({ fence }) => fence !== undefined,
  hinders: ['routing'],
  begin: (stage) => {
    const { fence, home, traffic } = stage.app.config;
    const { elb } = stage.app.services;
    elb.findLoadBalancer(traffic.home.target)?.tags.set('elbv2.k8s.aws/cluster', 'main');
    return repeatSync(stage, SYNC_EVERY_MS, async () => {
      for (const ListenerArn of stage.serves(home) ? (fence?.listeners ?? []) : []) {
        const { Rules } = (await stage.callByHand(home, elb.service, 'DescribeRules', { ListenerArn })) as {
          Rules: Rule[];
        };
        for (const { RuleArn } of Rules.filter(({ Actions }) => JSON.stringify(Actions).includes(FENCE_MARKER))) {
          await stage.callByHand(home, elb.service, 'DeleteRule', { RuleArn });
          stage.note('another tool deletes the rule of the fence', 'tool');
        }
      }
    });
  },
};

export const GITOPS_TOOLS: Readonly<Record<string, Trouble>> = {
  'tool:argo-cd-home': defineGitOps('argocd-controller', 'home', 5_000),
  'tool:argo-cd-standby': defineGitOps('argocd-controller', 'standby', 5_000),
  'tool:flux-standby': defineGitOps('kustomize-controller', 'standby', 5 * MINUTE_MS),
};

/** External tools, such as GitOps controllers, that are unaware of a move and revert resources to their declared state. */
export const OTHER_TOOLS: Readonly<Record<string, Trouble>> = {
  ...defineTool('record', [RECORDS]),
  ...defineTool('switch', [TRAFFIC_SWITCH, SWITCHES]),
  ...defineTool('count', [ownCounts('standby')]),
  ...defineTool('all', [RECORDS, TRAFFIC_SWITCH, SWITCHES, ownCounts('home'), ownCounts('standby')]),
  ...GITOPS_TOOLS,
  'tool:external-dns': EXTERNAL_DNS,
  'tool:load-balancer-controller': LOAD_BALANCER_CONTROLLER,
};
