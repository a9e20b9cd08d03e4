import { type InspectableSchema, isRequiredSchema, type SchemaEntries } from './inspectable-schema.ts';

const ELB_ARN_PREFIX = 'arn:aws:elasticloadbalancing';
const ROUTING_CONTROL_ARN_PREFIX =
  'arn:aws:route53-recovery-control::111122223333:controlpanel/0123abcd/routingcontrol';

/** A value for each required key, by the end of its path. The longer end wins. Mappings are made from their keys. */
const EXAMPLE_BY_KEY: Readonly<Record<string, string>> = {
  team_id: 'T024BE7LD',
  app_id: 'A024BE7LF',
  channel: 'C024BE7LR',
  people: '{ ana: { name: Ana Souza, slack: [U024BE7LH], approver: true } }',
  'people.name': 'Ana Souza',
  'delete.people': '2',
  topicArn: 'arn:aws:sns:us-west-2:111122223333:on-call',
  applications: '{ shop: { home: us-east-1, standby: us-west-2, ... } }',
  'applications.home': 'us-east-1',
  'applications.standby': 'us-west-2',
  id: "'444455556666'",
  externalId: 'muster-shop',
  name: 'web',
  title: 'Scale the pods',
  home: 'shop-east',
  standby: 'shop-west',
  globalCluster: 'shop',
  maxLoss_s: '30',
  class: 'db.r6g.2xlarge',
  project: 'shop-terraform',
  region: 'us-west-2',
  cluster: 'shop',
  service: 'web',
  group: 'shop-web',
  min: '1',
  desired: '2',
  max: '6',
  roleName: 'shop-scheduler',
  uuid: '0d2f6a3e-6f0e-4d0b-9f57-0a1b2c3d4e5f',
  globalDatastore: 'ldgnf-shop',
  arn: `${ELB_ARN_PREFIX}:us-west-2:111122223333:listener/app/shop/50dc6c49/f2f7dc8e`,
  activeTargetGroupArn: `${ELB_ARN_PREFIX}:us-west-2:111122223333:targetgroup/shop-web/73e2d6bc`,
  listeners: `[${ELB_ARN_PREFIX}:us-east-1:111122223333:listener/app/shop/50dc6c49/f2f7dc8e]`,
  record: 'shop.example.com',
  hostedZoneId: 'Z0123456789ABC',
  ttl_s: '60',
  'home.target': 'shop-1.us-east-1.elb.amazonaws.com',
  'standby.target': 'shop-2.us-west-2.elb.amazonaws.com',
  'home.zoneId': 'Z35SXDOTRQ7X7K',
  'standby.zoneId': 'Z1H1FL5HABSF5',
  bucket: 'shop-dr-flag',
  key: 'shop',
  healthCheckId: 'abcdef11-2222-3333-4444-555555fedcba',
  interval_s: '10',
  threshold: '1',
  'controls.home': `${ROUTING_CONTROL_ARN_PREFIX}/1111aaaa`,
  'controls.standby': `${ROUTING_CONTROL_ARN_PREFIX}/2222bbbb`,
  endpoints: '[https://0123abcd.route53-recovery-cluster.us-west-2.amazonaws.com/v1, ...]',
  healthUrl: 'https://shop.example.com/healthz',
  resolvers: '[1.1.1.1, 8.8.8.8]',
  rto_minutes: '15',
  rpo_s: '30',
  url: 'https://shop.example.com/cart',
  function: 'shop-smoke-test',
  check: 'ttl',
  subnets: '[subnet-0a1b2c3d]',
  why: 'our users ignore the TTL',
};

/**
 * Returns an example of a key's value, as YAML on one line. `path` has the keys that the schema names, without the names
 * of people and applications, and without places in lists.
 */
export function formatConfigExample(schema: InspectableSchema, path: readonly string[]): string | undefined {
  const { entries, item, options, literal } = schema;
  if (literal !== undefined) return String(literal);
  if (schema.type === 'variant' && options?.[0] !== undefined) return formatConfigExample(options[0], path);
  if (item?.type === 'variant') return `[${formatConfigExample(item, path)}]`;
  if (entries === undefined) return EXAMPLE_BY_KEY[path.slice(-2).join('.')] ?? EXAMPLE_BY_KEY[path.at(-1) ?? ''];
  const required = Object.entries(entries).filter(([, entry]) => isRequiredSchema(entry));
  if (required.length === 0) return formatFirstDefault(entries);
  return `{ ${required.map(([key, entry]) => `${key}: ${formatConfigExample(entry, [...path, key]) ?? '...'}`).join(', ')} }`;
}

function formatFirstDefault(entries: SchemaEntries): string | undefined {
  const first = Object.entries(entries).find(([, entry]) => ['number', 'boolean'].includes(typeof entry.default));
  return first && `{ ${first[0]}: ${first[1].default} }`;
}
