import type { Rule } from '@aws-sdk/client-wafv2';
import { changeStandbyWebAcl, PROTECTION_GAPS } from '../../../sandbox/rehearsal/scenarios/protection.ts';
import { admitRange, seedFlowLog, setIngress } from '../../../sandbox/world/seed-protection.ts';
import { HOME, STANDBY } from '../../sandbox/world/bare-world.ts';
import {
  type Account,
  type Break,
  behindApiGateway,
  EC2,
  REPLICA,
  toCnames,
  withNames,
  withShopChange,
} from './account.ts';

export const HOME_DATABASE = `shop-use1.cluster-c0example.${HOME}.rds.amazonaws.com`;
const SHOP = 'shop.example.com';

const gap =
  (name: keyof typeof PROTECTION_GAPS) =>
  ({ shop }: Account) =>
    PROTECTION_GAPS[name].plant(shop);
export const changeRules =
  (change: (rules: Rule[]) => Rule[]) =>
  ({ shop }: Account) =>
    changeStandbyWebAcl(shop, (webAcl) => ({ ...webAcl, Rules: change(webAcl.Rules) }));
const openSsh = ({ shop }: Account) =>
  setIngress(shop.services, shop.config, 'standby', 'tasks', [admitRange(22, '10.0.0.0/7')]);
const usePrivateName =
  (regions: readonly string[], targets: Readonly<Record<string, string>>) =>
  ({ addPrivateZone, setVariable }: Account) => {
    addPrivateZone(regions, targets);
    setVariable('postgres://shop:secret-password@DB.shop.internal:5432/shop');
  };

/** A part exists, and cannot take the place of home's. */
export const DIFFERENCES: readonly Break[] = [
  ['load-balancers', 'fail: write "zoneId: Z2OJLYMUO9EFXC"', { config: behindApiGateway('Z1UJRXOUMOOFQ8') }],
  [
    'load-balancers',
    'fail: has the zone ZOTHER',
    {
      config: withShopChange(() => ({ services: [] })),
      plant: ({ changeBalancer }) => changeBalancer({ hostedZoneId: 'ZOTHER' }),
    },
  ],
  [
    'load-balancers',
    'fail: lacks a listener for HTTPS on port 443',
    ({ changeListener }) => changeListener({ Port: 80, Protocol: 'HTTP' }),
  ],
  [
    'load-balancers',
    'fail: lacks a rule that forwards www.example.com, which',
    {
      config: withNames('www.example.com'),
      plant: async ({ call, changeListener, elb, shop: { config } }) => {
        await changeListener({
          DefaultActions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '404' } }],
        });
        await call('elastic-load-balancing-v2', 'CreateRule', {
          ListenerArn: elb.listenerArn(config.traffic.standby.target, 443),
          Priority: 1,
          Conditions: [{ Field: 'host-header', HostHeaderConfig: { Values: ['sh?p.*.com'] } }],
          Actions: [{ Type: 'forward', TargetGroupArn: config.services[0]?.standby.targetGroupArn }],
        });
      },
    },
  ],
  [
    'load-balancers',
    'fail: write "zoneId: ZOTHER" under traffic.standby',
    ({ changeBalancer }) => changeBalancer({ hostedZoneId: 'ZOTHER' }),
  ],
  [
    'load-balancers',
    'fail: correct traffic.standby.target',
    ({ changeBalancer }) => changeBalancer({ dnsName: `rebuilt.${STANDBY}.elb.amazonaws.com` }),
  ],
  [
    'load-balancers',
    'fail: lacks the scheme internet-facing',
    ({ changeBalancer }) => changeBalancer({ scheme: 'internal' }),
  ],
  [
    'load-balancers',
    'fail: lacks IPv6 addresses',
    {
      config: withShopChange(({ traffic }) => ({ traffic: { ...traffic, ipv6: true } })),
      plant: ({ changeBalancer }) => changeBalancer({ addresses: ['198.18.9.1'] }),
    },
  ],
  ['certificates', 'fail: is EXPIRED', ({ changeCertificate }) => changeCertificate(SHOP, { status: 'EXPIRED' })],
  [
    'certificates',
    'fail: www.example.com is REVOKED',
    {
      config: withNames('www.example.com'),
      plant: ({ changeCertificate }) => changeCertificate('www.example.com', { status: 'REVOKED' }),
    },
  ],
  [
    'certificates',
    `fail: lacks a certificate for ${SHOP}`,
    ({ changeCertificate }) => changeCertificate(SHOP, { domain: 'dr.example.com' }),
  ],
  [
    'certificates',
    `fail: lacks a certificate for example.com, a certificate for www.${SHOP}, which`,
    {
      config: withNames('example.com', `www.${SHOP}`),
      plant: ({ changeCertificate }) => {
        for (const name of [SHOP, 'example.com', `www.${SHOP}`]) changeCertificate(name, { domain: '*.example.com' });
      },
    },
  ],
  [
    'certificates',
    'warn: verify.healthUrl uses http://',
    { config: withShopChange(({ verify }) => ({ verify: { ...verify, healthUrl: `http://${SHOP}/healthz` } })) },
  ],

  [
    'database-settings',
    'warn: the DB cluster parameter group default.aurora',
    { changes: { standbyParameterGroup: 'default.aurora' } },
  ],
  [
    'database-settings',
    'warn: the DB parameter group default.mysql, and home has team',
    {
      config: REPLICA,
      changes: { standbyParameterGroup: 'default.mysql' },
    },
  ],
  [
    'database-settings',
    'warn: differs from home in the parameter work_mem',
    ({ rds }) => {
      // It is on the second page.
      const others = Object.fromEntries(Array.from({ length: 100 }, (_, nth) => [`other${nth}`, '1']));
      for (const region of [HOME, STANDBY])
        rds.setParameters(region, 'team-postgresql16', { ...others, work_mem: `secret-${region}` });
    },
  ],
  ['database-settings', 'warn: in another Availability Zone', { changes: { standbyClasses: ['db.r6g.large'] } }],
  [
    'database-settings',
    'warn: shop-usw2 --multi-az',
    {
      config: REPLICA,
      plant: ({ rds }) => {
        rds.changeSettings(HOME, 'shop-use1', { MultiAZ: true });
        rds.changeSettings(STANDBY, 'shop-usw2', { MultiAZ: false });
      },
    },
  ],
  [
    'database-settings',
    'warn: --db-cluster-identifier shop-usw2 --enable-iam',
    ({ rds }) => rds.changeSettings(HOME, 'shop-use1', { IAMDatabaseAuthenticationEnabled: true }),
  ],
  [
    'database-settings',
    'warn: --db-instance-identifier shop-usw2 --enable-iam',
    {
      config: REPLICA,
      plant: ({ rds }) => rds.changeSettings(HOME, 'shop-use1', { IAMDatabaseAuthenticationEnabled: true }),
    },
  ],

  [
    'database-names',
    'fail: one private hosted zone for each region',
    usePrivateName([HOME, STANDBY], { 'db.shop.internal': HOME_DATABASE }),
  ],
  [
    'database-names',
    'fail: db.shop.internal points to home’s proxy',
    usePrivateName([HOME, STANDBY], {
      'db.shop.internal': 'pool.shop.internal',
      'pool.shop.internal': `pool.proxy-c0example.${HOME}.rds.amazonaws.com`,
    }),
  ],
  [
    'database-names',
    'fail: db.shop.internal points to home’s cache',
    usePrivateName([HOME, STANDBY], { '*.shop.internal': 'master.shop.abc123.use1.cache.amazonaws.com' }),
  ],
  ['database-names', 'fail: only home’s VPC resolves', usePrivateName([HOME], { 'db.shop.internal': HOME_DATABASE })],
  [
    'database-names',
    'fail: sql.example.com points to home’s database',
    {
      config: EC2,
      plant: ({ upsert }) => {
        const firstPage = Object.fromEntries(Array.from({ length: 300 }, (_, nth) => [`a${nth}.example.com`, SHOP]));
        return upsert(...toCnames({ ...firstPage, 'sql.example.com': HOME_DATABASE }));
      },
    },
  ],

  [
    'web-acls',
    'warn: the load balancer in us-west-2 has no web ACL. Home’s has shop-use1, with 4 rules',
    gap('standby-without-waf'),
  ],
  ['web-acls', 'warn: the WAF rule rate-limit (Count, at home Block)', gap('waf-rule-only-counts')],
  ['web-acls', 'warn: lacks the WAF rule monitoring', changeRules((rules) => rules.slice(1))],
  [
    'web-acls',
    'warn: has another order than home',
    changeRules((rules) => rules.map((rule, index) => ({ ...rule, Priority: 9 - index }))),
  ],
  [
    'web-acls',
    'warn: differs from home in the WAF rule monitoring',
    changeRules((rules) => {
      Object.assign(rules[0]?.Statement?.ByteMatchStatement ?? {}, {
        SearchString: new TextEncoder().encode('secret-of-old'),
      });
      return rules;
    }),
  ],
  [
    'web-acls',
    'warn: default action of its web ACL (Block, at home Allow)',
    ({ shop }) => changeStandbyWebAcl(shop, (webAcl) => ({ ...webAcl, DefaultAction: { Block: {} } })),
  ],
  [
    'web-acls',
    'warn: has the WAF rule central',
    ({ shop }) =>
      changeStandbyWebAcl(shop, (webAcl) => ({
        ...webAcl,
        PreProcessFirewallManagerRuleGroups: [
          {
            Name: 'central',
            Priority: 0,
            FirewallManagerStatement: {},
            OverrideAction: { None: {} },
            VisibilityConfig: webAcl.VisibilityConfig,
          },
        ],
      })),
  ],
  [
    'security-groups',
    'warn: the database shop-usw2 in us-west-2 has inbound tcp 5432 from everyone',
    gap('standby-database-open'),
  ],
  [
    'security-groups',
    'warn: has inbound tcp 5432 from everyone',
    { config: REPLICA, plant: gap('standby-database-open') },
  ],
  ['security-groups', 'warn: lacks inbound tcp 8443 from 198.51.100.0/24', gap('standby-port-closed')],
  ['security-groups', 'warn: the service web in us-west-2 has inbound tcp 22 from 10.0.0.0/7', openSsh],
  ['security-groups', 'warn: lacks inbound tcp 8080 from a security group', { config: EC2, plant: openSsh }],
  [
    'security-groups',
    'warn: does not exist (sg-gone)',
    ({ changeBalancer }) => changeBalancer({ securityGroupIds: ['sg-gone'] }),
  ],
  ['audit-logs', 'warn: lacks a trail that logs', gap('trail-only-at-home')],
  [
    'audit-logs',
    'warn: CloudTrail in us-west-2 lacks',
    (account) => {
      gap('trail-only-at-home')(account);
      account.cloudtrail.seedTrail({ name: 'stopped', region: STANDBY, isMultiRegion: false, isLogging: false });
    },
  ],
  [
    'audit-logs',
    'warn: vpc-shop in us-west-2 lacks a working flow log',
    ({ shop }) => seedFlowLog(shop.services, STANDBY, 'vpc-shop', 'FAILED'),
  ],
];
