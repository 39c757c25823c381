import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../../source/domain/base/freshness.ts';
import { actionsOf } from '../../../helpers/advice.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import type { Case } from '../../../helpers/doctor.ts';
import { ago, causesOf, iso } from '../../../helpers/doctor-findings.ts';
import { homelabMembers, homelabNode, ok, silentMember } from '../../../helpers/nodes.ts';

const badFormat = 'exec /usr/local/bin/kube-scheduler: exec format error';
const official = 'registry.k8s.io/kube-scheduler:v1.35.4';
const pod = 'kube-system/kube-scheduler-x';
const id = `${pod}:kube-scheduler:0123456789ab`;
const container = (image: string, status: string) => ({
  namespace: 'k8s.io',
  id,
  name: id,
  isInPod: true,
  image,
  pid: null,
  status,
});
const kernel = (...texts: string[]) => texts.map((text) => `kern:     err: [${iso(5)}]: ${text}`);
const volume = (name: string, path: string, error: string | null = null) => ({
  name,
  path,
  error,
  phase: error ? 'failed' : 'ready',
  type: 'partition',
  device: path,
  bytes: 1,
  encryption: null,
});
const disk = { kernelLog: [], volumes: [volume('EPHEMERAL', '/dev/sda4')] };
const ioError = 'I/O error, dev sda, sector 4096 op 0x0:(READ)';

const crashing = (line = badFormat, image = official): Partial<ReadingValues> => ({
  ...disk,
  staticPods: [{ id: pod, phase: 'Running', isReady: false, unmet: [], restarts: 9, images: [image] }],
  pods: [{ ...container(image, 'SANDBOX_READY'), id: pod, isInPod: false }, container(image, 'CONTAINER_EXITED')],
  [`containerLog ${id}` as 'containerLog']: [`${iso(1)} stderr F ${line}`],
});

const withVersion = (talosVersion: string, architecture = 'amd64') =>
  clusterOf([
    homelabNode('ryzen', { version: { talosVersion, architecture, platform: 'metal' } }),
    ...homelabNodes.slice(1),
  ]);
const summarize = (wanted: Case) => causesOf(wanted).map((cause) => [cause.name, actionsOf(cause)[0]]);
const wipeOfImages = [['image-damaged', 'wipe']];
const plainCrash = [['static-pods', undefined]];

describe('damaged images', () => {
  it('are one problem, whose remedy says what a wipe deletes', () => {
    expect(causesOf({ read: { ryzen: crashing() } })).toMatchObject([
      {
        evidence: [{ text: badFormat }],
        next: expect.stringMatching(/local volumes.*copy of etcd/),
        steps: [{ action: 'wipe', isGraceful: true }],
      },
    ]);
  });

  it.each([official.replace(':', '-arm64:'), `${official}@sha256:ab`, 'example.org/scheduler:v1'])(
    '%s may be for another architecture',
    (image) => {
      const wanted = { read: { ryzen: crashing(badFormat, image) } };
      expect(summarize(wanted)).toEqual(plainCrash);
      expect(causesOf(wanted)[0]?.next).toContain('another architecture');
    },
  );

  it.each([badFormat, 'exec /bin/scheduler: no such file or directory'])(
    'only a peer of the same architecture proves damage: %s',
    (line) => {
      const read = { ryzen: crashing(line, 'own:v1'), intel: { pods: [container('own:v1', 'CONTAINER_RUNNING')] } };
      expect(summarize({ read })).toEqual(wipeOfImages);
      expect(summarize({ read, cluster: withVersion('v1.13.1', 'arm64') })).toEqual(plainCrash);
    },
  );

  it('are not assumed if the image runs nowhere', () => {
    expect(summarize({ read: { ryzen: crashing(), intel: crashing(), m1mac: crashing() } })).toEqual(plainCrash);
  });

  it('are wiped one node at a time', () => {
    const read = { ryzen: crashing(), intel: crashing(), m1mac: { pods: [container(official, 'CONTAINER_RUNNING')] } };
    expect(summarize({ read })).toEqual([...wipeOfImages, ...wipeOfImages]);
  });

  it('explain an application whose layer containerd has lost', () => {
    const waiting =
      'CreateContainerError: failed to stat parent: stat /var/lib/containerd/snapshots/214/fs: no such file or directory';
    const stuck = { id: 'shop/web', node: 'ryzen', isReady: false, restarts: 0, waiting };
    const warnings = ok([
      { namespace: 'shop', object: 'Pod/web', reason: 'CreateContainerError', message: '', at: ago(20), pod: stuck },
    ]);
    expect(summarize({ read: { ryzen: disk }, warnings })).toEqual(wipeOfImages);
  });

  const { kernelLog: _, ...unread } = crashing();
  it.each<[string, Case]>([
    [
      'the only usable copy',
      { cluster: clusterOf(homelabNodes.slice(0, 1), { etcdMembers: ok(homelabMembers.slice(0, 1)) }) },
    ],
    ['needs this member', { cluster: clusterOf([...homelabNodes.slice(0, 2), silentMember('m1mac', 600_000)]) }],
    ['its cable', { read: { ryzen: { ...crashing(), kernelLog: kernel(ioError) } } }],
    [
      'would not last',
      {
        read: {
          ryzen: {
            ...crashing(),
            diskHealth: [
              { id: 'sda', isHealthy: false, message: null, temperature: null, wornPercent: null, hoursOn: null },
            ],
          },
        },
      },
    ],
    ['disk is unknown', { read: { ryzen: unread }, unread: { kernelLog: { status: 'loading' } as const } }],
    ['CRI volume', { read: { ryzen: { ...crashing(), volumes: [volume('CRI', '/dev/sda5')] } } }],
  ])('are not wiped: %s', (reason, wanted) => {
    const causes = causesOf({ read: { ryzen: crashing() }, ...wanted });
    expect(causes.map(({ next }) => next).join()).toContain(reason);
    expect(causes.flatMap(actionsOf)).not.toContain('wipe');
  });
});

describe('a broken file system', () => {
  const corrupt = 'XFS (sda4): Corruption warning: Metadata has LSN (90:781352) ahead of current LSN (1:0).';
  const stopped = 'XFS (sda4): Corruption of in-memory data (0x8) detected.  Shutting down filesystem.';

  it.each([
    ['EPHEMERAL is wiped', [corrupt], 'wipe'],
    ['another partition is not', [corrupt.replace('sda4', 'sda5')], undefined],
    ['one on a failing disk is not', [ioError, corrupt], undefined],
    ['one that only shut down needs a forced reboot', [stopped], 'force reboot'],
  ])('%s', (_, lines, action) => {
    expect(summarize({ read: { ryzen: { ...crashing(), kernelLog: kernel(...lines) } } })).toEqual([
      ['file-system', action],
    ]);
  });

  it.each([
    ['error mounting: structure needs cleaning', 'wipe'],
    ['error repairing: Input/output error', undefined],
  ])('a volume with "%s"', (error, action) => {
    const volumes = [volume('EPHEMERAL', '/dev/sda4', error)];
    expect(summarize({ read: { ryzen: { ...disk, volumes } } })).toEqual([['volume', action]]);
  });

  it('gets the chance of a repair if it is still mounted', () => {
    const mounts = [{ place: '/var', device: '/dev/sda4' } as never];
    const [cause] = causesOf({ read: { ryzen: { mounts, kernelLog: kernel(corrupt) } } });
    expect(cause?.next).toMatch(/^Power-cycle.*wipe the node’s EPHEMERAL/);
  });

  it('names the release that repairs it', () => {
    const read = {
      ryzen: { kernelLog: kernel(corrupt, '[talos] task mountEphemeralPartition (1/1): failed: error mounting') },
    };
    expect(causesOf({ read, cluster: withVersion('v1.6.4') })[0]?.next).toMatch(/^Wipe.*v1\.6\.5/);
  });
});

it.each([
  ['v1.13.2', 'v1.13.3', 'Error: strict decoding error: unknown field "profiles[0].plugins.placementGenerate"'],
  ['v1.14.0-beta.0', 'v1.14.0-beta.1', 'Error: no matching key was found for the provided Secretbox transformer'],
])('a known bug of %s names %s, if both the version and the error match', (broken, fixed, error) => {
  const namesFix = (version: string, line: string) =>
    causesOf({ cluster: withVersion(version), read: { ryzen: crashing(line) } })[0]?.next.includes(fixed);
  expect([namesFix(broken, error), namesFix(fixed, error), namesFix(broken, 'Error: other')]).toEqual([
    true,
    false,
    false,
  ]);
});
