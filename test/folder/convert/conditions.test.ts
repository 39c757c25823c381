import { expect, it } from 'vitest';
import { listTemplatePaths, withoutConditions } from '../../../source/folder/convert/conditions.ts';

it.each([
  ['a field', 'cluster:\n  {% if a %}\n  proxy:\n    disabled: true\n  {% endif %}\n', ['cluster.proxy.disabled']],
  [
    'an entry',
    'machine:\n  time:\n    servers:\n    - a\n{{- if .B }}\n    - b\n{{- end }}\n',
    ['machine.time.servers'],
  ],
  ['a part of a line', 'machine:\n  type: {% if a %}worker{% else %}controlplane{% endif %}\n', ['machine.type']],
  ['a document', 'machine: {}\n{% for a in b %}\n---\nkind: LinkConfig\nup: true\n{% endfor %}\n', ['LinkConfig']],
  ['an expansion', 'machine:\n  sysctls:\n    {{ toYaml .Data }}\n', ['machine.sysctls']],
  ['another file', 'machine:\n  {% include "more.j2" %}\n', ['']],
  ['a block without an end', '{% if a %}\nmachine: {}\n', ['']],
  ['nothing in comments and values', '{# {% if a %} #}\nmachine:\n  type: {{ type }}\n', []],
])('finds the fields that depend on template conditions: %s', (_, template, places) => {
  expect(withoutConditions(template).places).toEqual(places);
});

it('tells a conditional deletion from a setting', () => {
  const template = 'cluster:\n{% if a %}\n  scheduler:\n    $patch: delete\n{% endif %}\n';
  expect(withoutConditions(template)).toMatchObject({ places: [], deleted: ['cluster.scheduler'] });
});

it.each([
  ['a field by its whole path', 'machine:\n  udev:\n    rules:\n    - a\n', ['machine.udev.rules']],
  [
    'a field of that name in a document',
    'kind: KubeAuditPolicyConfig\nrules:\n  - a\n{{ b }}\n',
    ['KubeAuditPolicyConfig'],
  ],
  [
    'every branch',
    'machine:\n{% if a %}\n  time: {}\n{% else %}\n  env: {}\n{% endif %}\n',
    ['machine.time', 'machine.env'],
  ],
  ['an empty section', 'machine:\n  udev:\n---\nkind: LinkConfig\n', ['machine.udev', 'LinkConfig']],
  ['the section of a value on one line', 'machine: {sysctls: {a: b}}\n', ['machine']],
])('derives from the indentation of an unparsed template: %s', (_, template, places) => {
  expect(listTemplatePaths(template)).toEqual({ places, deleted: [] });
});
