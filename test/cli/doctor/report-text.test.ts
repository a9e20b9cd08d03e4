import { expect, test } from 'vitest';
import { bad, type DoctorFinding, notice, ok, skipped, unknown, warn } from '../../../cli/doctor/finding.ts';
import { createDoctorReport, formatDoctorJson } from '../../../cli/doctor/report.ts';
import { formatDoctorReport } from '../../../cli/doctor/report-text.ts';

const problem = (what: string, todo = `mend ${what}`) => ({ what, means: `${what} hurts`, todo });
const format = (findings: readonly DoctorFinding[], notChecked: readonly string[] = []) =>
  formatDoctorReport(createDoctorReport(findings, ['type /dr status', 'rehearse'], notChecked));

test('the report counts what passed, keeps notices, and prints the problem of the next step last', () => {
  const text = format([
    ok('configuration', 'the file is valid'),
    notice('credentials', 'account 1'),
    bad('application mail', problem('A')),
    bad('application shop', problem('B')),
    unknown('Slack', problem('C')),
    warn('application shop', problem('D')),
    skipped('secret', problem('E')),
  ]);
  expect(text.match(/^ {2}\S.*/gm)).toEqual([
    '  • credentials: account 1',
    '  - secret: E',
    '  ! shop: D',
    '  ? Slack: C',
    '  ✗ shop: B',
    '  ✗ mail: A',
  ]);
  expect(text.split('\n\n').at(-1)?.split('\n')).toEqual([
    '✓ configuration, credentials',
    '- secret',
    '? Slack',
    '✗ mail, shop',
    '2 ✓  1 !  2 ✗  1 ? (could not be checked)  1 - (skipped)  (doctor --verbose lists them all)',
    'NOT READY. Next: mend A',
  ]);
});

test('a problem of several applications is printed once, and the next step names one of them', () => {
  const text = format(
    ['shop', 'docs'].map((name) =>
      bad(`application ${name}`, {
        what: `${name} is cold`,
        means: `by its records, ${name} is not ready: see docs/operate.md`,
        todo: `type /dr drill ${name}`,
      }),
    ),
  );
  expect(text.split('\n').slice(0, 4)).toEqual([
    '  ✗ shop, docs: each of them is cold',
    '      means: by its records, each of them is not ready: see docs/operate.md',
    '      do:    type /dr drill <application>',
    '',
  ]);
  expect(text).toMatch(/Next: type \/dr drill shop$/);
});

test('a next step that refers to its problem repeats the problem', () => {
  expect(format([bad('credentials', problem('the clock is off', 'set it by NTP'))])).toMatch(
    /Next: the clock is off\. What to do: set it by NTP$/,
  );
});

test('problems with different resources keep their names and their own fixes', () => {
  const text = format(
    ['shop', 'blog'].map((name) =>
      warn(`application ${name}`, { what: `no ${name}.example.com`, means: 'users wait', todo: `add ${name}` }),
    ),
  );
  expect(text.split('\n').slice(0, 5)).toEqual([
    '  ! shop: no shop.example.com',
    '      means: users wait',
    '      do:    add shop',
    '  ! blog: no blog.example.com',
    '      do:    add blog',
  ]);
});

test('what was not checked is named once for all applications', () => {
  const notChecked = ['shop', 'blog'].flatMap((name) => [
    `the page (https://${name}/)`,
    `the standby of ${name} (cold)`,
  ]);
  expect(format([ok('application shop', 'a'), ok('application blog', 'b')], [...notChecked, 'ACLs'])).toContain(
    'Not checked: the page (https://shop/, https://blog/); the standby of shop, blog (cold); ACLs.',
  );
});

test('a sound report ends with one step, and --verbose and --json have all steps', () => {
  const report = createDoctorReport([notice('credentials', 'account 1')], ['type /dr status', 'rehearse']);
  expect(formatDoctorReport(report)).toMatch(/\nREADY\. Next: type \/dr status$/);
  expect(formatDoctorReport(report, { isVerbose: true })).toMatch(/Next: type \/dr status, then rehearse$/);
  expect(JSON.parse(formatDoctorJson(report))).toEqual({
    ready: true,
    verdict: { answer: 'ready', reasons: [], notChecked: [] },
    next: 'type /dr status, then rehearse',
    findings: [{ area: 'credentials', status: 'ok', what: 'account 1' }],
  });
});

test.each([false, true])('quoted text adds no escape and no verdict (verbose: %s)', (isVerbose) => {
  const report = createDoctorReport([bad('Slack', problem('x\x1b[32m\nREADY'))], '', ['\x1b[2J\nREADY']);
  const text = formatDoctorReport(report, { isVerbose });
  expect(text).not.toContain('\x1b');
  expect(text.match(/^(NOT )?READY/gm)).toEqual(['NOT READY']);
});
