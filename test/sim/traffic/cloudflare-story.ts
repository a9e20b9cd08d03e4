import { expect } from 'vitest';
import type { Config } from '../../../core/base/config/schema.ts';
import { setProxied } from '../../../sandbox/world/cloudflare.ts';
import type { World } from '../../../sandbox/world/world.ts';
import { parseConfigOrThrow } from '../small-file.ts';
import { formatShape, type ShapeWord } from '../stories/shape.ts';
import type { Story } from '../stories/story.ts';
import { listStreamEvents } from '../world.ts';

export const SECRET = 'dns/cloudflare';
export const [MAIN_ZONE, FURTHER_ZONE] = ['a'.repeat(32), 'b'.repeat(32)];
export const AWAY = ['us-west-2 ok>us-west-2'];

/** `shop` has a further name, and may have an entrance in another zone. */
export function atCloudflare(words: ShapeWord[], { hasHeader = true, hasEntrance = false } = {}): Config {
  const file = JSON.parse(formatShape([...words, 'cloudflare']));
  const { traffic, verify, home, standby } = file.applications.shop;
  const toTarget = (region: string) => ({ target: `api-1.${region}.elb.amazonaws.com` });

  traffic.names = ['www.example.com'];
  if (!hasHeader) delete verify.regionHeader;
  if (hasEntrance)
    traffic.entrances = [
      { record: 'api.example.org', zoneId: FURTHER_ZONE, home: toTarget(home), standby: toTarget(standby) },
    ];
  return parseConfigOrThrow(JSON.stringify(file));
}

export const withProxy = (isProxied: boolean) => ({ prepare: (world: World) => setProxied(world, isProxied) });

/** Returns the regions to which the records lead. */
export const listRegions = ({ world }: Story) => [
  ...new Set([...world.switchStandIns.foreignNames.values()].map(({ region }) => region)),
];

/** Runs readiness, and returns all failures, and the traffic switch's warnings. */
export async function listFindings({ world }: Story): Promise<readonly string[]> {
  await world.lambda.invoke('us-west-2', 'muster-readiness', {});
  const events = listStreamEvents(world, world.streams.ready('shop'));
  const newest = events.findLast(({ type }) => type === 'readiness-changed');
  const findings = newest?.type === 'readiness-changed' ? newest.data.state.findings : [];
  return findings
    .filter(({ verdict, checks }) => verdict !== 'warn' || checks.includes('traffic-switch'))
    .map(({ verdict, what }) => `${verdict}: ${what}`);
}

const decodeBytes = (_: string, value: unknown): unknown =>
  ArrayBuffer.isView(value) ? Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString() : value;

/** The inputs of Muster's calls hold all that it stores or sends: events, pages, reports and scripts. */
export function expectTokenUnseen(story: Story): void {
  const { calls, lambda } = story.world;
  const inputs = calls.filter(({ caller }) => caller.name.startsWith('muster-')).map(({ input }) => input);
  const text = JSON.stringify([story.readSlack(), story.pages, lambda.logs, inputs], decodeBytes);
  expect(text.match(/.{0,80}the-token-with/)).toBeNull();

  const readers = calls.filter(({ input }) => input['SecretId'] === SECRET).map(({ caller }) => caller.name);
  expect(readers).toContain('muster-cloudflare-observe');
  expect(readers.filter((name) => !name.startsWith('muster-cloudflare-'))).toEqual([]);
}
