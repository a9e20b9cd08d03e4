import { expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { applyEdits } from '../../../cli/setup/edit-config.ts';
import { EXAMPLE } from './account.ts';

test.each<[string, (text: string) => string]>([
  ['as it is', (text) => text],
  ['with CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['with deeper indents', (text) => text.replace(/^ +/gm, '$&$&').replace(/^( *)- /gm, '$1-   ')],
  ['without a last line break', (text) => text.trimEnd()],
])('a drafted application goes last, with its comments, into a file %s', (_, change) => {
  const [old = '', text = ''] = EXAMPLE.split(/^(?= {2}blog:)/m);
  const lines = `  # NOTE: read this\n${text.trimEnd()}`;
  const edit = { path: ['applications', 'blog'], value: parseYaml(lines).blog, text: lines };
  const result = applyEdits(change(old), [edit]);
  expect(Object.keys(result.config.applications)).toEqual(['shop', 'blog']);
  expect(result.text).toContain('# NOTE: read this');
});
