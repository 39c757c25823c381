import { expect, it } from 'vitest';
import { placeholderMarker, uncertainValueMarker } from '../../../source/domain/drift/placeholder-values.ts';
import type { TemplateValue } from '../../../source/folder/forms/conditions.ts';
import { fillTemplate, fillVariables } from '../../../source/folder/forms/fill-template.ts';

const names = new Map([
  ['ENV.VERSION', 'v1.13.3'],
  ['.Node.Host', 'ryzen'],
]);

it('preserves line numbers, and omits and reports unresolved conditions and loops', () => {
  const text = `{# two
lines #}{% set id = "abc" %}
image: {{ id }}:{{ ENV.VERSION }}
{% if ENV.X %}
key: secret
{% endif %}
{{- range .Data.links }}
name: {{ . }}
{{- end }}
host: {{ .Node.Host }}
disk: {{ .Node.Data.disk | quote }}`;
  const filled = fillTemplate(text, names);
  expect(filled?.text.split('\n')).toEqual([
    '',
    '',
    'image: abc:v1.13.3',
    '',
    '',
    '',
    '',
    '',
    '',
    'host: ryzen',
    `disk: ${placeholderMarker}`,
  ]);
  expect(filled?.left).toContain('key: secret');
});

it.each(['{% include "other.j2" %}', '{{ if .X }}\na: 1', '{{ end }}'])(
  'returns null for the unsupported template %j',
  (text) => expect(fillTemplate(text, names)).toBeNull(),
);

const known = new Map<string, TemplateValue>([
  ['ZONE', 'north'],
  ['EMPTY', ''],
  ['IS_WORKER', false],
  ['TYPE', { role: 'controlplane' }],
  ['.Node.Role', 'worker'],
  ['.Data.gpu', false],
]);

/** The words that apply, and those that may. */
function wordsOf(text: string): readonly string[] {
  const filled = fillTemplate(text, known);
  return [filled?.text, filled?.left].map((part = '') => part.trim().split(/\s+/).join(' '));
}

it.each([
  ['ZONE', true],
  ['EMPTY', false],
  ['not IS_WORKER', true],
  ['IS_WORKER == "false"', true],
  ["TYPE == 'control-plane'", true],
  ['"worker" != TYPE', true],
  ['not ZONE == "north"', false],
  ['OTHER or ZONE', true],
  ['OTHER and (EMPTY or IS_WORKER)', false],
  ['OTHER and ZONE', null],
  ['TYPE == "storage"', null],
  ['ZONE | length > 9', null],
  ['EMPTY if OTHER else OTHER or ZONE', null],
])('Jinja: %s is %s', (condition, holds) => {
  const words = wordsOf(`{% if ${condition} %}\nyes\n{%- else %}\nno\n{% endif -%}`);
  expect(words).toEqual(holds === null ? ['', 'yes no'] : [holds ? 'yes' : 'no', '']);
});

it.each([
  ['eq .Node.Role "control-plane" "worker"', true],
  ['.Data.gpu', false],
  ['and (ne .Node.Role "worker") .Data.other', false],
  ['not .Data.other', null],
  ['eq .Node.Role "worker" | not', null],
])('Go: %s is %s', (condition, holds) => {
  const words = wordsOf(`{{- if ${condition} -}}\nyes\n{{ else }}\nno\n{{ end }}`);
  expect(words).toEqual(holds === null ? ['', 'yes no'] : [holds ? 'yes' : 'no', '']);
});

it.each([
  ['{% if EMPTY %}\na\n{% elif ZONE %}\nb\n{% elif OTHER %}\nc\n{% else %}\nd\n{% endif %}', 'b', ''],
  ['{% if OTHER %}\na\n{% elif ZONE %}\nb\n{% else %}\nc\n{% endif %}', '', 'a b'],
  ['{% for x in y %}\n{% if ZONE %}\na\n{% endif %}\n{% else %}\nb\n{% endfor %}', '', 'a b'],
  ['{% set x = "a" %}{% if EMPTY %}{% set x = "b" %}{% endif %}{{ x }}', 'a', ''],
  ['{% set x = "a" %}{% if OTHER %}{% set x = "b" %}{% endif %}{{ x }}', placeholderMarker, ''],
  ['disk: /dev/{% if OTHER %}sda{% endif %}', `disk: /dev/${uncertainValueMarker}`, 'sda'],
  ['text: |\n  a\n{% if ZONE %}\n  b\n{% endif %}', `text: | a ${uncertainValueMarker} b`, ''],
  ['text: |\n  a\n{% if ZONE %}\nb: c\n{% endif %}', 'text: | a b: c', ''],
])('%j renders as %j, leaving %j undecided', (text, ...words) => expect(wordsOf(text)).toEqual(words));

it('unescapes a doubled dollar sign, and replaces unknown variables with a placeholder', () => {
  expect(fillVariables(`$$patch: \${A} $B \${C:-x}`, new Map([['A', '1']]))).toBe(
    `$patch: 1 ${placeholderMarker} ${placeholderMarker}`,
  );
});
