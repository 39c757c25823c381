import { describe, expect, it } from 'vitest';
import { parse, parseDocument } from 'yaml';
import { planKubeconfig } from '../../../source/domain/kubeconfig/plan-kubeconfig.ts';
import type { KubeconfigWriteOptions } from '../../../source/domain/kubeconfig/types.ts';
import { parseClusterKubeconfig } from '../../../source/kubernetes/kubeconfig/kubeconfig-merge.ts';
import { kubeconfigOf } from '../../helpers/api-server.ts';
import { failureOf } from '../lab.ts';

const server = 'https://192.168.1.101:6443';
const secret = 'bm90LWEtc2VjcmV0';
const offer = parseClusterKubeconfig(kubeconfigOf({ server, client: null, authority: null, token: secret }));
const wishes: KubeconfigWriteOptions = { mode: 'merge', contextName: null, makesCurrent: false, overwrites: false };

/** The file as it would be written. @throws AppError where it is not */
function merged(before: string | null, wanted: Partial<KubeconfigWriteOptions> = {}): string {
  const summary = before === null ? null : offer.summarise(before);
  const plan = planKubeconfig(offer.offered, summary, { ...wishes, ...wanted });
  if (plan.blocked !== null) throw new Error(plan.blocked);
  return offer.merged(before, plan);
}

const refusal = (before: string, wanted: Partial<KubeconfigWriteOptions> = {}) =>
  failureOf(Promise.resolve().then(() => merged(before, wanted)));

const own = `# of my own
apiVersion: v1
kind: Config
preferences: {}
clusters:
- cluster:
    server: https://old.example:6443 # the old one
    certificate-authority: /etc/ca.crt
    proxy-url: http://proxy:3128
    extensions:
    - name: minikube
      extension: {version: "1"}
  # about it
  name: homelab
- cluster: {server: 'https://work.example', insecure-skip-tls-verify: true}
  name: work

contexts:
- context:
    cluster: work
    user: me
    namespace: team
  name: work
current-context: work # for now
users:
- name: me
  user:
    exec:
      command: aws
      args: [eks, get-token]
`;

describe('a new file', () => {
  it('matches the kubeconfig from Talos, and can be parsed again', () => {
    expect(parse(merged(null))).toEqual(parse(kubeconfigOf({ server, client: null, authority: null, token: secret })));
    expect(parseClusterKubeconfig(merged(null)).offered).toEqual(offer.offered);
  });

  it('can use a custom context name', () => {
    expect(parseClusterKubeconfig(merged(null, { contextName: 'lab' })).offered.context).toBe('lab');
  });
});

describe('merging into an existing file', () => {
  it('preserves all existing entries and comments exactly', () => {
    const result = merged(own);
    const added = result.split('\n').filter((line) => !own.split('\n').includes(line));
    expect(added.map((line) => line.trim()).join('|')).not.toContain('old.example');
    for (const line of own.split('\n').filter((one) => !one.includes('{') && !one.includes('['))) {
      expect(result).toContain(line);
    }
    const before = parse(own);
    const after = parse(result);
    expect(after.clusters.slice(0, 2)).toEqual(before.clusters);
    expect(after.users[0]).toEqual(before.users[0]);
    expect(after['current-context']).toBe('work');
    expect(after.contexts[1]).toEqual({
      name: 'admin@homelab',
      context: { cluster: 'homelab-1', namespace: 'default', user: 'admin@homelab' },
    });
  });

  it('drops the old settings when overwriting a different cluster', () => {
    const [homelab] = parse(merged(own, { overwrites: true })).clusters;
    expect(homelab).toEqual({ name: 'homelab', cluster: { server } });
  });

  it('keeps non-conflicting user settings when overwriting the same cluster', () => {
    const same = own.replace('https://old.example:6443', server);
    const result = merged(same, { overwrites: true });
    const [homelab] = parse(result).clusters;
    expect(homelab.cluster).toEqual({
      server,
      'proxy-url': 'http://proxy:3128',
      extensions: [{ name: 'minikube', extension: { version: '1' } }],
    });
    expect(result).toContain('# about it');
  });

  it('keeps the namespace of a context that is renewed', () => {
    const first = merged(null).replace('namespace: default', 'namespace: mine').replace(secret, 'old');
    const again = parse(merged(first, { overwrites: true }));
    expect(again.contexts[0].context.namespace).toBe('mine');
    expect(again.users[0].user).toEqual({ token: secret });
  });

  it('sets current-context on request, and keeps the comment on that line', () => {
    expect(merged(own, { makesCurrent: true })).toContain('current-context: admin@homelab # for now');
  });

  it.each([
    ['nothing', ''],
    ['a comment', '# mine\n'],
    ['empty lists', 'apiVersion: v1\nkind: Config\nclusters: []\ncontexts: null\nusers:\n'],
    ['no line feed at its end', own.trimEnd()],
    ['lists that are set in', own.replaceAll(/^([- ] )/gm, '    $1')],
    ['a mark of its beginning', `---\n${own}`],
  ])('works when the file has %s', (_, text) => {
    const result = merged(text);
    expect(parseDocument(result).errors).toEqual([]);
    expect(parse(result).contexts.at(-1).name).toBe('admin@homelab');
    for (const comment of text.match(/#.*/g) ?? []) expect(result).toContain(comment);
    expect(result.endsWith('\n')).toBe(true);
  });

  it('preserves line endings', () => {
    const result = merged(own.replaceAll('\n', '\r\n'));
    expect(result.split('\r\n')).toHaveLength(result.split('\n').length);
    expect(parse(result)).toEqual(parse(merged(own)));
  });

  it('keeps a JSON file as JSON', () => {
    const result = merged(JSON.stringify(parse(own)));
    expect(JSON.parse(result)).toEqual(parse(merged(own)));
  });

  it('does not wrap long keys and certificates', () => {
    const long = `clusters:\n- name: a\n  cluster:\n    certificate-authority-data: ${'QUJD'.repeat(2000)}\n`;
    expect(merged(long)).toContain(`certificate-authority-data: ${'QUJD'.repeat(2000)}\n`);
  });

  it('keeps unrelated YAML anchors', () => {
    const text = `clusters:\n- &w {name: work, cluster: {server: s}}\nspare: [*w]\n`;
    expect(merged(text)).toContain('*w');
    expect(parse(merged(text)).spare).toEqual([{ name: 'work', cluster: { server: 's' } }]);
  });
});

describe('refuses to merge into a file that', () => {
  const bomb = `a: &a [x,x,x,x,x,x,x,x,x]\n${['b', 'c', 'd', 'e', 'f', 'g']
    .map((name, index) => `${name}: &${name} [${Array(9).fill(`*${'abcdef'[index]}`).join(',')}]`)
    .join('\n')}\n`;
  it.each([
    ['has a duplicate key at line 2', `token: ${secret}\ntoken: ${secret}\n`],
    ['is not valid YAML at line 2', `clusters:\n\t- name: ${secret}\n`],
    ['is not valid YAML', `a: "${secret}`],
    ['has several YAML documents', `a: 1\n---\nb: ${secret}\n`],
    ['is not a kubeconfig', `- ${secret}`],
    ['is not a kubeconfig', secret],
    ['is not a kubeconfig', `clusters: {${secret}: 1}`],
    ['is not a kubeconfig', 'clusters:\n- cluster: {server: s}\n'],
    ['is not a kubeconfig', 'clusters:\n- name: 12\n'],
    ['is not a kubeconfig', 'kind: Secret\n'],
    ['has two users of the same name', `users:\n- {name: a}\n- {name: a}\n`],
    ['is larger than 4 MiB', `a: ${'x'.repeat(4 * 1024 * 1024)}`],
    ['has aliases that cannot be resolved', bomb],
    ['YAML|aliases', `a: *nobody\n`],
  ])('%s', async (reason, text) => {
    const { kind, message, hint } = await refusal(text);
    expect(kind).toBe('configuration');
    expect(message).toMatch(new RegExp(reason));
    expect(`${message} ${hint}`).not.toContain(secret);
  });

  it('shares the entry to be replaced through YAML aliases', async () => {
    const shared = `clusters:\n- name: homelab\n  cluster: &c {server: s}\n- name: other\n  cluster: *c\n`;
    const { message } = await refusal(shared, { overwrites: true });
    expect(message).toMatch(/aliases|share/);
    const list = `x: &c\n- {name: a}\nclusters: *c\n`;
    expect((await refusal(list)).message).toContain('aliases');
  });
});
