import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { described } from '../../scripts/configuration.ts';
import { configSchema, SCHEMA_FILE } from '../../scripts/schema.ts';

interface Schema {
  readonly description?: string;
  readonly type?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: boolean | Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly items?: Schema;
  readonly pattern?: string;
}

const committed = readFileSync(SCHEMA_FILE, 'utf8');
const schema = JSON.parse(committed) as Schema;

function every(node: Schema): Schema[] {
  const more = typeof node.additionalProperties === 'object' ? [node.additionalProperties] : [];
  const inside = [
    ...Object.values(node.properties ?? {}),
    ...(node.anyOf ?? []),
    ...(node.oneOf ?? []),
    ...(node.items ? [node.items] : []),
  ];
  return [node, ...[...inside, ...more].flatMap(every)];
}

describe('muster.schema.json', () => {
  test('muster.schema.json is up to date (npm run schema)', () => {
    expect(committed).toBe(configSchema());
  });

  test('the JSON schema requires mandatory keys and leaves keys with defaults optional', () => {
    expect([...(schema.required ?? [])].sort()).toEqual(
      expect.arrayContaining(['applications', 'people', 'slack', 'version']),
    );
    const application = schema.properties?.['applications']?.additionalProperties;
    if (typeof application !== 'object') throw new Error('applications are a mapping');
    expect(application.required).toEqual(expect.arrayContaining(['home', 'standby', 'database', 'traffic', 'verify']));
    expect(application.required).not.toContain('prewarm');
  });

  test('the JSON schema forbids unknown keys in every object', () => {
    const open = every(schema).filter((node) => node.properties !== undefined && node.additionalProperties !== false);
    expect(open).toEqual([]);
  });

  test('every key in the JSON schema has a description', () => {
    const keys = every(schema).flatMap((node) => Object.entries(node.properties ?? {}));
    expect(keys.length).toBeGreaterThan(150);
    expect(keys.filter(([, { description }]) => description === undefined)).toEqual([]);
  });

  test('generation fails and names the key if a key has no description', () => {
    expect(() => described({ properties: { version: {}, colour: {} } })).toThrow('has no text for colour');
  });

  test('every pattern in the JSON schema is a valid Unicode regular expression', () => {
    const patterns = every(schema).flatMap((node) => node.pattern ?? []);
    expect(patterns.length).toBeGreaterThan(10);
    for (const pattern of patterns) expect(() => new RegExp(pattern, 'u'), pattern).not.toThrow();
  });

  test('muster.yaml points editors to the JSON schema', () => {
    const yaml = readFileSync(new URL('../../muster.yaml', import.meta.url), 'utf8');
    expect(yaml).toMatch(/^# yaml-language-server: \$schema=\.\/muster\.schema\.json\n/);
  });
});
