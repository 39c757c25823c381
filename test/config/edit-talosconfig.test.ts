import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { mergeTalosconfig, withNewCertificate } from '../../source/config/edit-talosconfig.ts';

const madeForRenewal =
  'context: homelab\ncontexts:\n    homelab:\n        ca: bmV3Q0E=\n        crt: bmV3Q1JU\n        key: bmV3S0VZ\n';

const source = `# mine
context: other
contexts:
    other: {endpoints: [10.0.0.9], ca: b3RoZXI=, crt: b3RoZXI=, key: b3RoZXI=}   # keep
    work:
        endpoints:
            - 10.0.0.1
        ca: b2xk
        crt: "b2xk"   # until 2026
        key: |
          b2xk
        nodes: [ 10.0.0.1,10.0.0.2 ]
`;

describe('withNewCertificate', () => {
  it("replaces the context's credentials and no other byte of the file", () => {
    expect(withNewCertificate(source, 'work', madeForRenewal)).toBe(`# mine
context: other
contexts:
    other: {endpoints: [10.0.0.9], ca: b3RoZXI=, crt: b3RoZXI=, key: b3RoZXI=}   # keep
    work:
        endpoints:
            - 10.0.0.1
        ca: bmV3Q0E=
        crt: bmV3Q1JU   # until 2026
        key: bmV3S0VZ
        nodes: [ 10.0.0.1,10.0.0.2 ]
`);
  });

  it('handles a single-line context and Windows line endings', () => {
    const renewed = withNewCertificate(source.replaceAll('\n', '\r\n'), 'other', madeForRenewal);
    expect(parse(renewed).contexts.other).toEqual({
      endpoints: ['10.0.0.9'],
      ca: 'bmV3Q0E=',
      crt: 'bmV3Q1JU',
      key: 'bmV3S0VZ',
    });
    expect(renewed.split('\r\n')).toHaveLength(source.split('\n').length);
  });

  it.each([
    ['a context without a certificate', 'contexts: {work: {endpoints: [10.0.0.1]}}'],
    ['one whose value others share', 'contexts: {a: {ca: &x b2xk}, work: {ca: *x, crt: b2xk, key: b2xk}}'],
    ['no such context', 'contexts: {}'],
    ['text that is not YAML', 'contexts: {work: '],
  ])('refuses %s', (_, text) => {
    expect(() => withNewCertificate(text, 'work', madeForRenewal)).toThrow('has no plain value for ca');
  });

  it('rejects a new talosconfig without a valid certificate', () => {
    expect(() => withNewCertificate(source, 'work', 'contexts: {x: {crt: "a b"}}')).toThrow('without a certificate');
  });
});

const made = 'context: homelab\ncontexts:\n  homelab:\n    endpoints: []\n    ca: Q0E=\n    crt: Q1JU\n    key: S0VZ\n';
const entry = { name: 'homelab', endpoints: ['10.0.0.1'], nodes: ['10.0.0.1', '10.0.0.2'] };
const context = {
  ...{ ca: 'Q0E=', crt: 'Q1JU', key: 'S0VZ' },
  endpoints: entry.endpoints,
  nodes: entry.nodes,
};

describe('mergeTalosconfig', () => {
  it.each([null, '', 'context: ""\ncontexts: {}\n', 'contexts:\n'])(
    'adds the context to the empty talosconfig %j',
    (text) => {
      expect(parse(mergeTalosconfig(text, made, entry))).toEqual({
        context: 'homelab',
        contexts: { homelab: context },
      });
    },
  );

  it('keeps everything else, and replaces an older context of the same name', () => {
    const before =
      '# mine\ncontext: work\ncontexts:\n  work: # careful\n    endpoints: [work.example]\n  homelab:\n    ca: b2xk\n    target: x\n';
    const text = mergeTalosconfig(before, made, entry);
    expect(text).toMatch(/^# mine\n/);
    expect(text).toContain('# careful');
    expect(parse(text)).toEqual({
      context: 'homelab',
      contexts: { work: { endpoints: ['work.example'] }, homelab: context },
    });
  });

  it.each([
    ['a: [\n', 'is not valid YAML'],
    ['- a\n', 'is not a talosconfig'],
    ['version: v1alpha1\nmachine: {}\n', 'is not a talosconfig'],
    ['contexts: [a]\n', 'is not a talosconfig'],
    ['apiVersion: v1\nkind: Config\nclusters: []\ncontexts:\n  - name: a\n', 'is a kubeconfig'],
    ['apiVersion: v1\nkind: Config\nclusters: null\ncontexts: null\n', 'is a kubeconfig'],
  ])('rejects %j because it %s', (text, reason) => {
    expect(() => mergeTalosconfig(text, made, entry)).toThrow(reason);
  });
});
