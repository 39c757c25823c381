import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { createQuoteFilter } from '../../../source/domain/share/quotes.ts';

const hide = (line: string): string => createQuoteFilter([])(line);

it.each([
  ['Post "https://ntfy.sh/garden-alerts": 429', 'Post "https://ntfy.sh/…": 429'],
  ['see http://10.0.0.1:80?user=kim: refused', 'see http://10.0.0.1:80?…: refused'],
  [String.raw`{"url":"https:\/\/a.example\/kim\/x","n":1}`, String.raw`{"url":"https:\/\/a.example/…","n":1}`],
  ['GET /entry.cgi?sid=kim failed', 'GET /entry.cgi?… failed'],
  ['volume pvc-3f1c9a52-7d0e-4b6a-9c21-5e8f0a7b4d13', 'volume pvc-[id1]'],
  ['own=8e9e05c5, peer=11112222aa, own=8e9e05c5', 'own=[id1], peer=[id2], own=[id1]'],
  ['MONITOR ups 1 monuser xQ7!vb$Zk2', 'MONITOR ups 1 monuser [id1]'],
  ['code Ab3_xY-9kQ_z', 'code [id1]'],
  ['key facade12, tskey-x7qk2m9zv4w and 7db6d8ff4x', 'key [id1], tskey-[id2] and [id3]'],
  ['personal_access_token_xQ7vbZk2', '[id1]'],
  ['-v Tulip7harbour', '-v [id1]'],
  ['account 482019385710', 'account [id1]'],
])('hides what may be a secret in %s', (line, expected) => {
  expect(hide(line)).toBe(expected);
});

it.each([
  'Get "https://127.0.0.1:10248/healthz": refused by https://10.96.0.1:443/',
  'pod coredns-7db6d8ff4d-x7k2p is in CrashLoopBackOff after CreateContainerConfigError',
  'k8s.ExtraManifestController: MountVolume.SetUp failed in storage.k8s.io/v1alpha1',
  'nvme0n1p6 and enp0s31f6 use 1402560kB of 17179869184 for 168h0m0s at 0xffff8881',
  '2027-01-02T10:00:00.123456789Z dump_stack_lvl+0x11/0x640 constraint=CONSTRAINT_MEMCG',
  'postgresql, jellyfin, tailscale0, qbittorrent, hugepages-2Mi and nf_conntrack',
  'forwardKubeDNSToHost, RegistryTLSConfig, OOMKilled, InternalIP, certSANs',
  'defaultRuntimeSeccompProfileEnabled with Sandbox2027',
  '{"ts":1798891124589.108,"msg":"K8sControlPlane"}',
  'SERIAL12 on enx020000000001',
])('keeps %s', (line) => {
  expect(hide(line)).toBe(line);
});

it('keeps a name that it was given', () => {
  expect(createQuoteFilter(['WDC WD40EFRX'])('WD40EFRX WD41EFRX')).toBe('WD40EFRX [id1]');
});

it.each([
  ['hex', 12],
  ['base64url', 16],
  ['base64url', 43],
] as const)('hides at least 99 %% of random words in %s with %i characters', (encoding, length) => {
  const words = Array.from({ length: 500 }, (_, at) =>
    createHash('sha256').update(`${at}`).digest(encoding).slice(0, length),
  );
  expect(words.filter((word) => hide(word) !== '[id1]').length).toBeLessThanOrEqual(5);
});
