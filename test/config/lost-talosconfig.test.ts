import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { signClientCertificate, type TalosKeyPair } from '../../source/config/client-certificate.ts';
import { type ContextRenewalRequest, renewCredentials } from '../../source/config/lost-talosconfig.ts';
import { parseClientCertificate } from '../../source/config/talosconfig.ts';
import { authorities } from '../helpers/talos-authority.ts';

const { os: home, etcd: work, k8s: third } = authorities;
const now = Date.parse('2027-01-01T00:00:00Z');

const expired = async (authority: TalosKeyPair, role: string) => ({
  endpoints: ['10.0.0.1'],
  ca: authority.crt,
  ...(await signClientCertificate(authority, [role], 0)),
});
const contexts = {
  home: await expired(home, 'os:admin'),
  reader: await expired(home, 'os:reader'),
  work: await expired(work, 'os:admin'),
};
const fileWith = (context: string, all: object = contexts): string =>
  `# mine\n${stringify({ context, contexts: all }, { lineWidth: 0 })}`;
const file = fileWith('work');

const run = (text: string, authority: TalosKeyPair, wanted: Partial<ContextRenewalRequest> = {}) =>
  renewCredentials(text, authority, { named: null, roles: null, clusterName: null, endpoints: [], ...wanted }, now);
const certificateIn = (text: string, name: string) => parseClientCertificate(parse(text).contexts[name].crt);

describe('a talosconfig that has expired', () => {
  it('gets new credentials in the context of the same cluster, and keeps the rest', async () => {
    const { text, ...reported } = await run(file, home);
    expect(reported).toEqual({ context: 'home', isNew: false, roles: ['os:admin'], currentContext: 'work' });
    const { crt, key } = parse(text).contexts.home;
    expect(text).toBe(file.replace(contexts.home.crt, crt).replace(contexts.home.key, key));
    expect(certificateIn(text, 'home').notAfter).toBeGreaterThan(now);
  });

  it('keeps the os:reader role unless other roles are requested', async () => {
    const { text, context } = await run(fileWith('reader'), home);
    expect([context, certificateIn(text, 'reader').roles]).toEqual(['reader', ['os:reader']]);
    const raised = await run(file, home, { named: 'reader', roles: ['os:operator'] });
    expect(certificateIn(raised.text, 'reader').roles).toEqual(['os:operator']);
  });

  it('guesses no role for a damaged certificate', async () => {
    const damaged = fileWith('home', { home: { ...contexts.home, crt: 'Q1JU' } });
    await expect(run(damaged, home)).rejects.toThrow('the role of the context home cannot be read');
    expect((await run(damaged, home, { roles: ['os:reader'] })).roles).toEqual(['os:reader']);
  });

  it('is not changed for another cluster', async () => {
    await expect(run(file, home, { named: 'work' })).rejects.toThrow(
      'the context work and these secrets belong to different clusters',
    );
    await expect(run(file, third, { clusterName: 'work', endpoints: ['10.1.1.1'] })).rejects.toThrow(
      'belong to different clusters',
    );
  });
});

describe('a lost talosconfig', () => {
  it('gets an admin context named after the cluster, with the control planes as endpoints', async () => {
    const { text, isNew } = await run('', home, { clusterName: 'home', endpoints: ['10.0.0.1'] });
    expect([isNew, certificateIn(text, 'home').roles]).toEqual([true, ['os:admin']]);
    expect(parse(text)).toMatchObject({
      context: 'home',
      contexts: { home: { ca: home.crt, endpoints: ['10.0.0.1'] } },
    });
  });

  it('gets a context with the given name, keeping the other contexts and the current one', async () => {
    const { text } = await run(file, third, { named: 'lab', endpoints: ['10.1.1.1'] });
    expect(parse(text)).toEqual({ context: 'work', contexts: { ...contexts, lab: expect.anything() } });
  });

  it('needs the endpoints', async () => {
    await expect(run('', home)).rejects.toThrow('the addresses of the control planes are unknown');
  });
});

it('a kubeconfig is refused', async () => {
  await expect(run('kind: Config\nclusters: []\ncontexts: []\n', home, { endpoints: ['10.0.0.1'] })).rejects.toThrow(
    'is a kubeconfig',
  );
});
