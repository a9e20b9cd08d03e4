import { expect, test } from 'vitest';
import { renderPickerModal } from '../../../../core/slack/messages/picker-modal.ts';

test('the application picker keeps applications that are down when it truncates to 100 options', () => {
  const all = Array.from({ length: 120 }, (_, nth) => `app-${nth}`);
  const [top, input] = renderPickerModal('promote', 'promote', all, ['app-119']).blocks;
  const options = input?.type === 'input' && 'options' in input.element ? input.element.options : [];
  expect([options.length, options[0]?.value]).toEqual([100, 'app-119']);
  expect(JSON.stringify(top)).toContain('type its name');
});

test('the picker names the applications whose mode forbids the command, and does not offer them', () => {
  const render = (...withheld: string[]) =>
    renderPickerModal('promote', 'promote', ['shop', 'blog'], ['shop'], [], withheld);
  const [top, input] = render('shop').blocks;
  expect(JSON.stringify(top)).toMatch(/down:\* shop.*Not offered:\* shop.*npx --no-install muster runbook/);
  expect(input).toMatchObject({ element: { options: [{ value: 'blog' }] } });
  expect(render('shop', 'blog').blocks).toHaveLength(1);
  expect(render('shop', 'blog')).not.toHaveProperty('submit');
});
