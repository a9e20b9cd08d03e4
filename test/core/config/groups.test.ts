import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { formatConfigProblem } from '../../../core/base/config/problem.ts';
import { findGroupWhereAppWaits, findWaves } from '../../../core/config/groups.ts';
import { parseConfig } from '../../../core/config/parse.ts';
import { requireValidConfig } from '../../../infra/config-file.ts';

const EXAMPLE = readFileSync('muster.yaml', 'utf8');
const LINE = EXAMPLE.split('\n').length + 1;
const parse = (groups: string) => parseConfig(`${EXAMPLE}groups:\n  ${groups}\n`);

describe('groups in muster.yaml', () => {
  it('parses a group as a list of waves, and allows an application in several groups', () => {
    const config = requireValidConfig(parse('all: [[shop], [blog]]\n  front: [[shop, blog]]'), 'muster.yaml');
    expect(findWaves(config, 'all')).toEqual([['shop'], ['blog']]);
    expect(findWaves(config, 'constructor')).toBeUndefined();
    expect(findGroupWhereAppWaits(config, 'blog')).toBe('all');
    expect(findGroupWhereAppWaits(config, 'shop')).toBeUndefined();
  });

  it.each([
    ['all: [[shop], [blgo]]', /groups\.all\.1\.0 is .*blgo.*did you mean 'blog'/],
    ['all: [[identity]]', /groups\.all\.0\.0 .*one of the applications: shop, blog/],
    ['all: [[shop], [blog, shop]]', /groups\.all\.1\.1 .*each application once/],
    ['all: [[shop], []]', /groups\.all\.1 .*remove the wave/],
    ['all: []', /groups\.all .*at least one wave/],
    ['all: [shop, [blog]]', /groups\.all\.0 .*each wave as a list/],
    ['all: shop', /groups\.all .*list of waves/],
    ['shop: [[blog]]', /groups\.shop .*an application has this one/],
    ['all: [[all]]', /groups\.all\.0\.0 .*this is a group/],
    ['self-test: [[blog]]', /groups\.self-test .*another name/],
  ])('rejects the group %s with its line and fix', (groups, expected) => {
    const result = parse(groups);
    const problems = (result.ok ? [] : result.failure).map((problem) => formatConfigProblem(problem));
    expect(problems).toEqual([expect.stringMatching(expected)]);
    expect(problems[0]).toContain(`muster.yaml:${LINE}:`);
  });
});
