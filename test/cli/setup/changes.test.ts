import { expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { applyEdits } from '../../../cli/setup/edit-config.ts';
import { clientError } from '../../lambdas/aws.ts';
import { EXAMPLE, openAccount } from './account.ts';

// biome-ignore lint/suspicious/noExplicitAny: each row changes another part of the file
type Edit = (file: any) => unknown;

function edited(edit: Edit): string {
  const file = JSON.parse(JSON.stringify(parseYaml(EXAMPLE, { merge: true })));
  edit(file);
  return JSON.stringify(file);
}

const plan = (text: string, deployed = EXAMPLE, aws = {}) =>
  openAccount(text, deployed).setUp({ flags: { plan: true }, aws: { Query: clientError('AccessDenied'), ...aws } });

const ADDED = { name: 'Noor; "Haddad"', slack: 'U0NOOR', approver: true };
const withoutBlog: Edit = (file) => [delete file.applications.blog, delete file.groups];

test.each<[string, Edit, RegExp, Edit?]>([
  ['a value', (file) => (file.applications.shop.database.maxLoss_s = 3600), /~ \S+maxLoss_s: \d+ → 3600\n\nTo deploy/],
  ['an application', withoutBlog, /^\nCompared.*REMOVES:\n(.*\n)? {2}- applications\.blog: [\s\S]*plan REMOVES .*blog/],
  ['a new approver', (file) => (file.people.noor = ADDED), /\+ people\.noor: .*U0NOOR\) becomes an approver/],
  ['a leaver', () => {}, /- people\.noor: Noor; "Haddad" .* no longer/, (file) => (file.people.noor = ADDED)],
  [
    'a mode',
    (file) => (file.applications.blog.mode = 'drill'),
    /blog\.mode: move → drill[\s\S]*- .*route53:.* on blog/,
  ],
  ['a missing mode', () => {}, /what:\n {2}~ \S+mode: drill → move/, (file) => (file.applications.blog.mode = 'drill')],
  ['an order', (file) => file.applications.shop.services.reverse(), /~ applications\.shop\.services: \[.*\] → \[/],
  [
    'a stated default',
    (file) => (file.applications.shop.mode = 'move'),
    /^\nNo setting/,
    (file) => delete file.applications.shop.mode,
  ],
])('the plan shows %s, without the ledger and without cdk', async (_, edit, pattern, editDeployed = () => {}) => {
  const run = await plan(edited(edit), edited(editDeployed));
  expect(run).toMatchObject({ status: 3, runs: [], said: expect.stringMatching(pattern) });
});

test('an unchanged file has no plan', async () => {
  expect(await plan(EXAMPLE)).toMatchObject({ status: 0, said: '' });
});

test('if the code cannot be read, the plan shows the result', async () => {
  const { said } = await plan(edited(withoutBlog), EXAMPLE, { GetFunction: clientError('AccessDeniedException') });
  expect(said).toMatch(/is not known.*Approvers:/s);
});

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
