import { posix } from 'node:path';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { getSimulatedPodUid } from '../logs/kernel-lines.ts';
import { buildKernelLogFile } from '../logs/kernel-log-file.ts';
import { listContainerLogFiles, listServiceLogFiles, type SimulatedLogFile } from '../logs/log-files.ts';
import { listSensorChips } from '../meters/sensors.ts';
import { seededRandom } from '../seeded-random.ts';
import { getFakeImageDigest, listSimulatedImages } from '../upgrade/images.ts';
import { listSimulatedContainers, type SimulatedContainer } from './containers.ts';
import { getNodeConfigurationText } from './machine-configuration.ts';

export interface SimulatedFile {
  readonly name: string;
  /** In Go's format, such as "drwxr-xr-x". */
  readonly mode: string;
  /** The entry's own size, without anything below it. */
  readonly bytes: number;
  /** In ms since the epoch. */
  readonly modifiedAt: number;
  readonly label: string;
  /** Only a link has a target. */
  readonly target?: string;
  /** Only a folder has entries. They are sorted by name. */
  readonly entries?: readonly SimulatedFile[];
  /** Returns what `read` prints. Without this, the file is binary. */
  readonly text?: () => string;
}

/** Builds files that share one modification time and SELinux label. */
interface FileTreeBuilder {
  folder(name: string, ...entries: readonly SimulatedFile[]): SimulatedFile;
  file(name: string, bytes: number, text?: () => string): SimulatedFile;
  text(name: string, text: string): SimulatedFile;
  link(name: string, target: string): SimulatedFile;
}

const compareByName = (a: SimulatedFile, b: SimulatedFile): number => (a.name < b.name ? -1 : 1);

function createFileTreeBuilder(modifiedAt: number, label: string): FileTreeBuilder {
  const common = { modifiedAt, label };
  return {
    folder: (name, ...entries) => ({
      ...common,
      name,
      mode: 'drwxr-xr-x',
      bytes: 4096,
      entries: entries.toSorted(compareByName),
    }),
    file: (name, bytes, text) => ({
      ...common,
      name,
      mode: '-rw-------',
      bytes,
      ...(text ? { text } : {}),
    }),
    text: (name, text) => ({
      ...common,
      name,
      mode: '-rw-r--r--',
      bytes: Buffer.byteLength(text) + 1,
      text: () => text,
    }),
    link: (name, target) => ({
      ...common,
      name,
      mode: 'Lrwxrwxrwx',
      bytes: Buffer.byteLength(target),
      target,
    }),
  };
}

/** Includes everything below the entry, as `talosctl usage` does. */
export function getTotalBytes({ bytes, entries = [] }: SimulatedFile): number {
  return entries.reduce((sum, entry) => sum + getTotalBytes(entry), bytes);
}

/** A chain of more links than this is treated as a loop. */
const maxSymlinkDepth = 20;

/** Follows links, and returns the target under its own name. Returns null if nothing is at the path. */
export function findSimulatedFile(root: SimulatedFile, path: string, links = maxSymlinkDepth): SimulatedFile | null {
  const names = path.split('/').filter((name) => name !== '' && name !== '.');
  let current = root;
  for (const [at, name] of names.entries()) {
    const entry = current.entries?.find((file) => file.name === name);
    if (!entry || links === 0) return null;
    if (entry.target !== undefined) {
      const before = entry.target.startsWith('/') ? [] : names.slice(0, at);
      return findSimulatedFile(root, posix.join('/', ...before, entry.target, ...names.slice(at + 1)), links - 1);
    }
    current = entry;
  }
  return current;
}

const ephemeralSelinuxLabel = 'system_u:object_r:ephemeral_t:s0';

/** The web log and user data take these shares of /var's otherwise unexplained usage. Image layers take the rest. */
const diskUsageShares = { log: 0.24, data: 0.1 } as const;
const imageLayerCount = 24;

/** At most this much of a log is printed. The text is repeated to reach its size. */
const maxLogTextBytes = 20 * 1024 * 1024;

function repeatLogText(text: string, bytes: number): string {
  const times = Math.ceil(Math.min(bytes, maxLogTextBytes) / Math.max(1, text.length));
  return Array.from({ length: Math.max(1, times) }, () => text).join('\n');
}

const getPodFolderName = ({ pod }: SimulatedContainer, { node }: NodeState): string =>
  `${pod.replace('/', '_')}_${getSimulatedPodUid(node, pod)}`;

/** The web server's log grows without limit. The kubelet rotates the others. */
function listPodLogFiles(world: World, state: NodeState, container: SimulatedContainer, fillBytes: number) {
  const files = listContainerLogFiles(world, state, container);
  const current = files.at(-1);
  if (!current || !container.pod.startsWith('default/web')) return files;
  const bytes = Math.round(fillBytes * diskUsageShares.log);
  return files.with(-1, { ...current, bytes, text: () => repeatLogText(current.text(), bytes) });
}

function buildLogFolder(make: FileTreeBuilder, world: World, state: NodeState, fillBytes: number): SimulatedFile {
  const toFile = (log: SimulatedLogFile): SimulatedFile => ({ ...make.file(log.name, log.bytes), ...log });
  const pods: SimulatedFile[] = [];
  const links: SimulatedFile[] = [];
  for (const container of listSimulatedContainers(world, state)) {
    const [, name = ''] = container.id.split(':');
    const folder = getPodFolderName(container, state);
    const files = listPodLogFiles(world, state, container, fillBytes);
    const linkName = container.id.replace(/^(.*)\/(.*):(.*):(.*)$/, '$2_$1_$3-$4.log');
    pods.push(make.folder(folder, make.folder(name, ...files.map(toFile))));
    links.push(make.link(linkName, `/var/log/pods/${folder}/${name}/${files.at(-1)?.name}`));
  }
  const audit = make.folder(
    'kube',
    make.file('kube-apiserver.log', 104_857_600, () => sampleAuditLogLine),
  );
  return make.folder(
    'log',
    ...(state.node.role === 'controlplane' ? [make.folder('audit', audit)] : []),
    make.folder('containers', ...links),
    ...(parseMinorVersion(state.node.talosVersion) >= 12
      ? [make.file('kernel.log', 18_400, () => buildKernelLogFile(world, state))]
      : []),
    ...listServiceLogFiles(world, state).map(toFile),
    make.folder('pods', ...pods),
  );
}

const sampleAuditLogLine =
  '{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","verb":"get","requestURI":"/readyz"}';

function buildContainerdFolder(
  make: FileTreeBuilder,
  world: World,
  state: NodeState,
  fillBytes: number,
): SimulatedFile {
  const images = [...listSimulatedImages(world, state, 'cri'), ...listSimulatedImages(world, state, 'system')];
  const names = new Set(images.map(({ name }) => name));
  const blobs = [...names].map((name) =>
    make.file(getFakeImageDigest(name).replace('sha256:', ''), 20_000_000 + (seededRandom(name) % 90_000_000)),
  );
  const weights = Array.from(
    { length: imageLayerCount },
    (_, at) => 1 + (seededRandom(state.node.nodeId, 'layer', at) % 40),
  );
  const all = weights.reduce((sum, weight) => sum + weight, 0);
  const snapshots = weights.map((weight, at) => {
    const bytes = Math.round((fillBytes * (1 - diskUsageShares.log - diskUsageShares.data) * weight) / all);
    return make.folder(String(at + 1), make.folder('fs', make.folder('usr', make.file('layer', bytes))));
  });
  return make.folder(
    'containerd',
    make.folder('io.containerd.content.v1.content', make.folder('blobs', make.folder('sha256', ...blobs))),
    make.folder('io.containerd.metadata.v1.bolt', make.file('meta.db', 2_097_152)),
    make.folder(
      'io.containerd.snapshotter.v1.overlayfs',
      make.file('metadata.db', 524_288),
      make.folder('snapshots', ...snapshots),
    ),
  );
}

function buildKubeletFolder(make: FileTreeBuilder): SimulatedFile {
  const key = 'kubelet-client-2026-11-20-08-15-02.pem';
  return make.folder(
    'kubelet',
    make.text('cpu_manager_state', '{"policyName":"none","defaultCpuSet":"","checksum":1353318690}'),
    make.folder(
      'pki',
      make.text(key, 'FAKE-SECRET-kubelet-client-of-the-practice-cluster'),
      make.link('kubelet-client-current.pem', `/var/lib/kubelet/pki/${key}`),
    ),
    make.folder('plugins'),
    make.folder('plugins_registry'),
    make.folder('pods'),
  );
}

function buildEtcdFolder(make: FileTreeBuilder, { etcdWaits }: NodeState): SimulatedFile {
  if (etcdWaits) return make.folder('etcd');
  const wal = make.file('0000000000000004-0000000000021ff2.wal', 64_000_000);
  return make.folder(
    'etcd',
    make.folder('member', make.folder('snap', make.file('db', 62_914_560)), make.folder('wal', wal)),
  );
}

/** Simulates a user's own volume, with all kinds of awkward file names. */
function buildUserDataFolder(make: FileTreeBuilder, fillBytes: number): SimulatedFile {
  return make.folder(
    'mnt',
    make.folder(
      'data',
      make.file('-rf', 12),
      make.folder('Photos of 2026', make.file('summer.tar', Math.round(fillBytes * diskUsageShares.data))),
      make.text('two  blanks.txt', 'There are two blanks in the name.'),
      make.text('東京の地図.txt', '渋谷 新宿 上野'),
      make.link('gone', '/var/mnt/nowhere'),
    ),
  );
}

/** /var is as full as `mounts` reports, mostly with images and one log that is never rotated. */
function buildVarFolder(world: World, state: NodeState): SimulatedFile {
  const { totalBytes, availableBytes } = state.installed.ephemeral;
  const make = createFileTreeBuilder(state.hasVaryingLoad ? world.now - 40_000 : state.bootedAt, ephemeralSelinuxLabel);
  const build = (fillBytes: number): SimulatedFile =>
    make.folder(
      'var',
      make.folder(
        'lib',
        make.folder('cni'),
        buildContainerdFolder(make, world, state, fillBytes),
        ...(state.node.role === 'controlplane' ? [buildEtcdFolder(make, state)] : []),
        buildKubeletFolder(make),
      ),
      buildLogFolder(make, world, state, fillBytes),
      buildUserDataFolder(make, fillBytes),
      make.link('run', '/run'),
    );
  return build(Math.max(0, totalBytes - availableBytes - getTotalBytes(build(0))));
}

const formatFakeSecret = (name: string): string => `FAKE-SECRET-${name}-of-the-practice-cluster`;

function buildEtcFolder({ node, bootedAt }: NodeState): SimulatedFile {
  const make = createFileTreeBuilder(bootedAt, 'system_u:object_r:etc_t:s0');
  const release = [
    'NAME="Talos"',
    'ID=talos',
    `VERSION_ID=${node.talosVersion}`,
    `PRETTY_NAME="Talos (${node.talosVersion})"`,
    'HOME_URL="https://www.talos.dev/"',
  ];
  return make.folder(
    'etc',
    make.folder('cri', make.folder('conf.d', make.text('20-customization.part', ''))),
    make.text('hostname', node.hostname),
    make.text('hosts', `127.0.0.1 localhost\n${node.address} ${node.hostname}\n::1 localhost ip6-localhost`),
    make.folder(
      'kubernetes',
      make.text('bootstrap-kubeconfig', formatFakeSecret('bootstrap-kubeconfig')),
      make.text('kubeconfig-kubelet', formatFakeSecret('kubeconfig-kubelet')),
      make.text('kubelet.yaml', 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration'),
    ),
    make.link('localtime', '/usr/share/zoneinfo/Etc/UTC'),
    make.text('machine-id', node.nodeId.slice(0, 32)),
    make.text('os-release', release.join('\n')),
    make.text('resolv.conf', 'nameserver 192.168.1.1'),
  );
}

function buildSystemFolder(world: World, state: NodeState): SimulatedFile {
  const make = createFileTreeBuilder(state.bootedAt, 'system_u:object_r:system_state_t:s0');
  return make.folder(
    'system',
    make.folder('secrets', make.folder('kubelet', make.text('kubelet.key', formatFakeSecret('kubelet-key')))),
    make.folder(
      'state',
      make.text('config.yaml', getNodeConfigurationText(world, state, 'disk').trimEnd()),
      make.text('node-identity.yaml', `nodeId: ${state.node.nodeId}`),
      make.text('platform-network.yaml', 'addresses: []'),
    ),
  );
}

/** Only sensors are simulated. Each chip is in its device's folder, and its class has a link to it. */
function buildSysFolder({ now }: World, state: NodeState): SimulatedFile {
  const make = createFileTreeBuilder(state.bootedAt, 'system_u:object_r:sysfs_t:s0');
  const chips = listSensorChips(state, now);
  const buildSubtree = (some: typeof chips, depth: number): readonly SimulatedFile[] =>
    [...Map.groupBy(some, ({ path }) => path[depth])].flatMap(([name, same]) =>
      name === undefined
        ? Object.entries(same[0]?.files ?? {}).map(([file, value]) => make.text(file, String(value)))
        : [make.folder(name, ...buildSubtree(same, depth + 1))],
    );
  const links = chips.map(({ path }) => make.link(path.at(-1) ?? '', `../../devices/${path.join('/')}`));
  return make.folder(
    'sys',
    make.folder('class', make.folder('hwmon', ...links)),
    make.folder('devices', ...buildSubtree(chips, 0)),
  );
}

/** Builds the root of the file tree. `read` also serves generated files in /proc and /sys that are not in it. */
export function buildRootFolder(world: World, state: NodeState): SimulatedFile {
  const make = createFileTreeBuilder(state.bootedAt, 'system_u:object_r:rootfs_t:s0');
  return make.folder(
    '/',
    make.link('bin', 'usr/bin'),
    make.folder('dev', { ...make.file('null', 0), mode: 'Dcrw-rw-rw-' }),
    buildEtcFolder(state),
    make.folder('opt'),
    make.folder('proc', make.text('cmdline', ''), make.text('loadavg', ''), make.text('uptime', '')),
    make.folder('run', { ...make.file('machined.sock', 0), mode: 'Srwxr-xr-x' }),
    buildSysFolder(world, state),
    buildSystemFolder(world, state),
    make.folder('tmp'),
    make.folder('usr', make.folder('bin'), make.folder('share', make.folder('zoneinfo', make.folder('Etc')))),
    buildVarFolder(world, state),
  );
}
