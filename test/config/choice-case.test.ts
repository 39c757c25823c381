import { expect, it } from 'vitest';
import { normalizeChoices } from '../../source/config/choice-case.ts';

it('accepts a choice in any letter case, also in groups, lists and unions', () => {
  const build = (spell: (choice: string) => string) => ({
    theme: spell('auto'),
    jumpMode: spell('forward'),
    upgrade: { order: spell('workers-first'), rebootMode: spell('powercycle') },
    notify: { desktop: spell('osc9') },
    doctor: { muted: [spell('cni')] },
    configPatches: { Talos: { 'CNI.yaml': spell('all') } },
  });
  expect(normalizeChoices(build((choice) => choice.toUpperCase()))).toEqual(build(String));
});

it.each([
  { context: 'AUTO', keys: { upgrade: 'U' }, configPatches: { talos: { 'gpu.yaml': ['Worker'] } } },
  { theme: 'Blue', Theme: 'AUTO', notify: null, upgrade: ['DEFAULT'] },
])('leaves names and mistakes as they are: %j', (config) => {
  expect(normalizeChoices(config)).toEqual(config);
});
