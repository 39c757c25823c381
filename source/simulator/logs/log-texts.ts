import { listPodsAt } from '../applications/schedule.ts';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { pickBySeed, seededHex, seededRandom } from '../seeded-random.ts';
import { minuteMs, secondMs } from '../units.ts';

/** Returns three made-up digits, which are always the same for the same time. */
function getMicrosecondDigits(at: number): string {
  return String(seededRandom(at) % 1000).padStart(3, '0');
}

/** Uses the format of Go's log package, such as `2026/11/23 04:57:51.362653`. */
export function formatGoLogTime(at: number): string {
  return `${new Date(at).toISOString().slice(0, 23).replaceAll('-', '/').replace('T', ' ')}${getMicrosecondDigits(at)}`;
}

/** Returns text such as `2026-11-23T04:57:51.226036Z`. */
function formatIsoMicroTime(at: number): string {
  return `${new Date(at).toISOString().slice(0, 23)}${getMicrosecondDigits(at)}Z`;
}

/** Returns text such as `2026-11-23T04:58:06.551111638Z`. */
function formatIsoNanoTime(at: number): string {
  return `${new Date(at).toISOString().slice(0, 23)}${getMicrosecondDigits(at)}${getMicrosecondDigits(at + 1)}Z`;
}

/** This is containerd's default for `max_container_log_line_size`. */
const maxCriLineLength = 16_384;

/**
 * The container runtime stores output in this form: `2026-11-23T04:58:06.551111638Z stderr F …`.
 * It splits a long line, and tags every part but the last with P.
 */
export function formatCriLogLines(at: number, stream: 'stdout' | 'stderr', text: string): readonly string[] {
  const prefix = `${formatIsoNanoTime(at)} ${stream}`;
  if (text.length <= maxCriLineLength) return [`${prefix} F ${text}`];
  const rest = formatCriLogLines(at, stream, text.slice(maxCriLineLength));
  return [`${prefix} P ${text.slice(0, maxCriLineLength)}`, ...rest];
}

/** Returns a line such as `I1123 04:58:16.788450    2271 kubelet.go:163] "…"`. */
export function formatKlogLine(
  level: 'I' | 'W' | 'E',
  at: number,
  pid: number,
  source: string,
  message: string,
): string {
  const time = new Date(at).toISOString();
  const day = time.slice(5, 10).replace('-', '');
  return `${level}${day} ${time.slice(11, 23)}${getMicrosecondDigits(at)} ${String(pid).padStart(7)} ${source}] ${message}`;
}

/** Describes how one service writes its log when nothing is wrong. */
export interface LogGenerator {
  /** One line is written every `every` ms, at a random offset within the first `spread` ms. */
  readonly every: number;
  readonly spread: number;
  /** Nothing was written before this time, nor before the boot. */
  readonly since?: number;
  /** Returns the lines written at `at` (ms since the epoch). The random number `chance` picks the message. */
  readonly text: (state: NodeState, at: number, chance: number) => string;
}

const createSeededUuid = (seed: number) => {
  const digits = [1, 2, 3, 4].map((part) => seededHex(seed, part)).join('');
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
};

export const kubeletPid = 2271;

function generateKubeletLine(state: NodeState, at: number, chance: number): string {
  const info = (source: string, message: string) => formatKlogLine('I', at, kubeletPid, source, message);
  const pods = [`kube-system/kube-proxy-${state.podSuffix}`, ...listPodsAt(state, at).map(({ id }) => id)];
  const pod = pickBySeed(pods, seededRandom(chance, 'pod'));
  const kind = chance % 20;
  if (kind < 9) {
    const path = `/var/lib/kubelet/pods/${createSeededUuid(chance)}/volumes`;
    return info(
      'kubelet_volumes.go:163',
      `"Cleaned up orphaned pod volumes dir" podUID="${createSeededUuid(chance)}" path="${path}"`,
    );
  }
  if (kind < 13) {
    return info('kubelet.go:2569', `"SyncLoop (probe)" probe="readiness" status="ready" pod="${pod}"`);
  }
  if (kind < 16) {
    const mount = 'operationExecutor.VerifyControllerAttachedVolume started for volume \\"kube-api-access\\"';
    return info('reconciler_common.go:251', `"${mount}" pod="${pod}"`);
  }
  if (kind < 18)
    return info(
      'dynamic_cafile_content.go:123',
      '"Loaded a new CA Bundle and Verifier" name="client-ca-bundle::/etc/kubernetes/pki/ca.crt"',
    );
  if (kind === 18) {
    const version = 4_212_000 + (chance % 900);
    return formatKlogLine(
      'W',
      at,
      kubeletPid,
      'reflector.go:324',
      `k8s.io/client-go/informers/factory.go:160: watch of *v1.ConfigMap ended with: too old resource version: ${version}`,
    );
  }
  return formatKlogLine(
    'E',
    at,
    kubeletPid,
    'prober_manager.go:197',
    `"Startup probe already exists for container" pod="${pod}"`,
  );
}

const formatZapLine = (level: string, at: number, caller: string, msg: string, rest: object) =>
  JSON.stringify({ level, ts: formatIsoMicroTime(at), caller, msg, ...rest });

/** etcd warns about every request that takes longer than 100 ms. */
export function slowRequestLine(at: number, tookMs: number): string {
  const request = 'key:"/registry/leases/" range_end:"/registry/leases0" count_only:true ';
  const took = `${tookMs.toFixed(1)}ms`;
  const rest = { took, 'expected-duration': '100ms', prefix: 'read-only range ', request };
  return formatZapLine('warn', at, 'txn/util.go:93', 'apply request took too long', rest);
}

function generateEtcdLine(state: NodeState, at: number, chance: number): string {
  if (state.etcdStranded)
    return formatZapLine(
      'warn',
      at,
      'rafthttp/stream.go:658',
      'request sent was ignored by remote peer due to cluster ID mismatch',
      { error: 'cluster ID mismatch' },
    );
  const index = 1_284_000 + Math.floor((at - state.bootedAt) / 15_000);
  const took = `${(10 + (chance % 200) / 10).toFixed(1)}ms`;
  const kind = chance % 10;
  if (kind < 5)
    return formatZapLine('info', at, 'etcdserver/server.go:2164', 'compacted raft logs', { 'compact-index': index });
  if (kind < 8) {
    const rest = { 'compact-revision': index, took, hash: seededRandom(index), 'current-db-size': '59 MB' };
    return formatZapLine('info', at, 'mvcc/kvstore_compaction.go:72', 'finished scheduled compaction', rest);
  }
  if (kind === 8) {
    const rest = { 'local-member-id': state.node.etcdMemberId, 'local-member-applied-index': index };
    return formatZapLine('info', at, 'etcdserver/server.go:2128', 'triggering snapshot', rest);
  }
  return slowRequestLine(at, 110 + (chance % 200) / 10);
}

function generateApidLine({ node }: NodeState, at: number, chance: number): string {
  const call = pickBySeed(
    [
      'machine.MachineService/Version',
      'machine.MachineService/ServiceList',
      'machine.MachineService/Memory',
      'cosi.resource.State/List',
    ],
    chance,
  );
  const took = (0.3 + (chance % 90) / 10).toFixed(3);
  return `${formatGoLogTime(at)} log.go:98: OK [/${call}] ${took}ms stream Success (:authority=${node.address}:50000;runtime=Talos;user-agent=grpc-go/1.76.0)`;
}

function generateContainerdLine(_: NodeState, at: number, chance: number): string {
  const line = (level: string, text: string) => `time="${formatIsoNanoTime(at)}" level=${level} msg="${text}"`;
  if (chance % 12 === 0) return line('warning', 'cleanup warnings');
  const id = createSeededUuid(chance).replaceAll('-', '');
  return pickBySeed(
    [
      line('info', `connecting to shim ${id}`),
      line('info', `StopPodSandbox for \\"${id}\\" returns successfully`),
      line('info', 'container event discarded'),
      line(
        'info',
        'ImageUpdate event name:\\"registry.k8s.io/pause:3.10\\" labels:{key:\\"io.cri-containerd.image\\" value:\\"managed\\"}',
      ),
    ],
    chance,
  );
}

const peerAuthorizedText =
  'machined/authz/unix/authorizer authorized based on PID (218) match with service "apid" (allowed roles [os:admin os:etcd:backup os:image:verifier os:impersonator os:meta:writer os:operator os:reader])';

/** As recorded on real machines, nearly all lines are API calls, each of which is authorised first. */
function generateMachinedLine({ node }: NodeState, at: number, chance: number): string {
  const time = formatGoLogTime(at);
  if (chance % 4 === 0) {
    const messages = [
      'adjusting time (slew) by 1.2ms via 162.159.200.1, state TIME_OK, status STA_NANO',
      'created dns upstream',
      'controller runtime: reconciled k8s.NodeStatusController',
      'node watch event received: k8s.NodeStatusController',
    ];
    return `${time} [talos] ${pickBySeed(messages, chance >>> 2)}`;
  }
  const call = pickBySeed(
    ['cosi.resource.State/List', 'machine.MachineService/ServiceList', 'machine.MachineService/EtcdStatus'],
    chance,
  );
  const took = `${(chance % 900) / 10 + 1}`.slice(0, 5);
  const lines = [
    'machined/authz/authorizer authorized ([os:admin os:operator os:reader] includes [os:admin])',
    `machined OK [/${call}] ${took}ms unary Success (:authority=localhost;content-type=application/grpc+proxy>proto;proxyfrom=${node.address};runtime=Talos;talos-role=os:admin;user-agent=grpc-go/1.81.0)`,
  ];
  if (parseMinorVersion(node.talosVersion) >= 13) lines.unshift(peerAuthorizedText);
  return lines.map((line) => `${time} ${line}`).join('\n');
}

const plainLineGenerator =
  (...texts: readonly string[]): LogGenerator['text'] =>
  (_, at, chance) =>
    `${formatGoLogTime(at)} ${pickBySeed(texts, chance)}`;

/** Talos's controllers log in zap's console format. On a healthy machine, none of them keeps failing. */
function generateControllerLine(_: NodeState, at: number, chance: number): string {
  const controller = pickBySeed(
    ['k8s.NodeStatusController', 'network.RouteSpecController', 'time.SyncController'],
    chance,
  );
  return `${formatIsoMicroTime(at)} DEBUG controller finished {"component": "controller-runtime", "controller": "${controller}"}`;
}

/** The kubelet writes every 4 to 10 s, and most other services less often. */
export const logGeneratorsByService: Readonly<Record<string, LogGenerator>> = {
  apid: { every: 20 * secondMs, spread: 12 * secondMs, text: generateApidLine },
  auditd: {
    every: 10 * minuteMs,
    spread: 5 * minuteMs,
    text: plainLineGenerator('audit: type=1404 enforcing=1', 'audit: backlog limit 64'),
  },
  'controller-runtime': { every: 25 * secondMs, spread: 20 * secondMs, text: generateControllerLine },
  containerd: { every: 40 * secondMs, spread: 25 * secondMs, text: generateContainerdLine },
  cri: { every: 30 * secondMs, spread: 20 * secondMs, text: generateContainerdLine },
  dashboard: { every: 30 * minuteMs, spread: 10 * minuteMs, text: plainLineGenerator('dashboard: screen redrawn') },
  etcd: { every: 15 * secondMs, spread: 9 * secondMs, text: generateEtcdLine },
  kubelet: { every: 7 * secondMs, spread: 3 * secondMs, text: generateKubeletLine },
  machined: { every: 15 * secondMs, spread: 4 * secondMs, text: generateMachinedLine },
  syslogd: { every: 10 * minuteMs, spread: 5 * minuteMs, text: plainLineGenerator('syslogd: listening on /dev/log') },
  trustd: {
    every: 2 * minuteMs,
    spread: minuteMs,
    text: plainLineGenerator('[/securityapi.SecurityService/Certificate] OK 2.118ms unary Success'),
  },
  udevd: {
    every: 20 * minuteMs,
    spread: 10 * minuteMs,
    text: plainLineGenerator('udevd: processed device event', 'udevd: link priority kept'),
  },
};

export const extensionLogGenerator: LogGenerator = {
  every: 5 * minuteMs,
  spread: 3 * minuteMs,
  text: plainLineGenerator('listening for requests', 'request answered'),
};

/** These are recorded hostile outputs. A lone surrogate U+DC80 to U+DCFF stands for an invalid UTF-8 byte. */
export const hostileLogLines: readonly string[] = [
  '\u65e5\u672c\u8a9e\u306e\u30ed\u30b0 \u{1f680}\u{1f525} \ud55c\uad6d\uc5b4 \u{1f469}\u200d\u{1f469}\u200d\u{1f467}\u200d\u{1f466} e\u0301',
  '\u202ertl override\u202c \u2066isolate\u2069',
  '\u001b]8;;http://example.invalid\u001b\\link\u001b]8;;\u001b\\',
  '\u001b]0;owned title\u0007 osc title',
  '\u001b[?1049h\u001b[?25l alt screen',
  'invalid \udcff\udcfe\udcc3( utf8',
];
