import { expect, test } from 'vitest';
import { loadConfigOrExample, loadScenarioDeployment } from '../../../cli/artifacts.ts';
import { dialogHtml, messageHtml, UNKNOWN } from '../../../sandbox/browser/blocks.ts';
import { mrkdwn } from '../../../sandbox/browser/mrkdwn.ts';
import { rehearse } from '../../../sandbox/rehearsal/rehearse.ts';
import { DRILL_SCENARIOS, PROMOTE_SCENARIOS } from '../../../sandbox/rehearsal/scenarios.ts';
import { sampleWorkspace } from '../../../sandbox/world/workspace.ts';

const reader = { spec: sampleWorkspace(), user: 'U0ANA', now_ms: Date.parse('2026-11-20T03:00:00Z') };

test.each([
  ['a &lt;b&gt; &amp; c', 'a &#60;b&#62; &#38; c'],
  ['<img src=x onerror=alert(1)>', 'img src=x onerror=alert(1)'],
  ['*bold `<b>`* and 2*3*4', '<b>bold <code>&#60;b&#62;</code></b> and 2*3*4'],
  ['<https://a.example/?x=1&amp;y="|a>', '<a href="https://a.example/?x=1&#38;y=&#34;"'],
  ['<javascript:alert(1)|a>', 'a'],
  ['<@U0ANA>', '<span class="at me">@Ana Reyes</span>'],
  ['<https://slack.com/archives/C0DR/p1795143600000100|it>', '<a href="#log" data-message="1795143600.000100">it</a>'],
  ['<https://slack.com/app_redirect?team=T0&amp;channel=C0DR|it>', '<a href="#log" data-message="">it</a>'],
  ['<https://us-west-2.console.aws.amazon.com/rds/home|shop>', 'this opens the AWS console.">shop</span>'],
  ['<!date^1795143600^{date_short_pretty} {time}|then>', '>today 3:00 AM</time>'],
  [':warning: x', 'aria-label="warning"'],
])('the browser view renders the Slack text %j as HTML', (text, html) => {
  expect(mrkdwn(text, reader).text).toContain(html);
  expect(mrkdwn(text, reader).text).not.toMatch(/<img|href="javascript/);
});

test('the browser view renders every message and modal of a promote and a drill', async () => {
  const names = ['failover-cancelled', 'smoke-test-fails'];
  const unknown: string[] = [];
  let shown = 0;
  for (const scenario of [...PROMOTE_SCENARIOS, ...DRILL_SCENARIOS].filter(({ name }) => names.includes(name))) {
    const loaded = await loadScenarioDeployment(await loadConfigOrExample(), scenario, 'direct');
    const onStart: Parameters<typeof rehearse>[0]['onStart'] = ({ slack: { workspace } }) =>
      workspace.onChange((change) => {
        const view = change.kind === 'view' ? workspace.views.top(change.user) : undefined;
        const html = view && dialogHtml(view, reader, '');
        const { text } = html ?? (change.kind === 'message' ? messageHtml(change.message, reader) : { text: '' });
        shown += 1;
        if (text.includes(UNKNOWN) || /[ >]:[a-z_]+:|REAL/.test(text)) unknown.push(text);
      });
    await rehearse({ scenario, seed: '1', ...loaded, onStart });
  }
  expect(shown).toBeGreaterThan(50);
  expect(unknown).toEqual([]);
});
