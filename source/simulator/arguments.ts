import { hourMs, minuteMs, secondMs } from './units.ts';

/** Only `reset` and `reboot` take these flags. */
export interface PowerFlags {
  readonly mode: string;
  readonly graceful: boolean;
  /** With `--reboot`, the machine boots after the reset instead of powering off. */
  readonly reboots: boolean;
  /** The labels of the partitions to wipe. */
  readonly systemLabels: readonly string[];
  readonly wipeMode: string;
  /** The device paths of the disks to wipe. */
  readonly userDisks: readonly string[];
  /** Uses the maintenance mode API. */
  readonly insecure: boolean;
}

const powerValueKeysByFlag: Readonly<Record<string, string>> = {
  '--mode': 'reboot-mode',
  '--system-labels-to-wipe': 'system-labels',
  '--wipe-mode': 'wipe-mode',
  '--user-disks-to-wipe': 'user-disks',
};

const powerSwitchKeysByFlag: Readonly<Record<string, string>> = {
  '--graceful': 'graceful',
  '--graceful=true': 'graceful',
  '--graceful=false': 'no-graceful',
  '--reboot': 'reboot',
  '--reboot=true': 'reboot',
  '--reboot=false': 'no-reboot',
  '--insecure': 'insecure',
};

function parsePowerFlags(values: ReadonlyMap<string, readonly string[]>): PowerFlags {
  const list = (name: string) => (values.get(name) ?? []).flatMap((value) => value.split(','));
  return {
    mode: values.get('reboot-mode')?.at(-1) ?? 'default',
    graceful: !values.has('no-graceful'),
    reboots: values.has('reboot') && !values.has('no-reboot'),
    systemLabels: list('system-labels'),
    wipeMode: values.get('wipe-mode')?.at(-1) ?? 'all',
    userDisks: list('user-disks'),
    insecure: values.has('insecure'),
  };
}

/** Covers only the part of talosctl's command line that talos-tui uses. */
export interface CommandLine {
  /** Holds the command and its arguments, without flags. */
  readonly args: readonly string[];
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  readonly talosconfig: string | null;
  readonly context: string | null;
  readonly output: string | null;
  readonly json: boolean;
  readonly short: boolean;
  readonly client: boolean;
  readonly follow: boolean;
  /** Makes `get` continue to print changes. */
  readonly watch: boolean;
  /** Selects the containers of Kubernetes instead of those of Talos. */
  readonly kubernetes: boolean;
  /** For `dmesg`, `--tail` is a switch that prints only new messages. */
  readonly onlyNew: boolean;
  /** The number of past entries to print. It is negative for all, and null if not given. */
  readonly tail: number | null;
  /** True with `--merge=false`, which writes a separate kubeconfig. */
  readonly apart: boolean;
  readonly force: boolean;
  /** In ms. */
  readonly duration: number | null;
  /** The timeout of `health`, in ms. */
  readonly waitTimeout: number | null;
  readonly controlPlaneNodes: readonly string[];
  readonly workerNodes: readonly string[];
  /** Selects the containerd namespace. From talosctl 1.14 on, `cri` also stands for `-k`. */
  readonly namespace: string | null;
  /** The file that `support` writes, or null if none was named. */
  readonly archive: string | null;
  readonly image: string | null;
  /** Says whether `upgrade` and `reboot` drain the node. It is null if not given. */
  readonly drain: boolean | null;
  /** In ms. */
  readonly drainTimeout: number | null;
  /** Says whether `upgrade` and `reboot` wait until the node is back. It is null if not given. */
  readonly wait: boolean | null;
  /** How long talosctl waits, in ms. */
  readonly timeout: number | null;
  /** Makes `upgrade` use the old API. */
  readonly legacy: boolean;
  /** With `--no-reboot`, `upgrade` neither drains nor reboots. The old API ignores it. */
  readonly installsOnly: boolean;
  /** Makes `netstat` include listening sockets. */
  readonly all: boolean;
  /** Makes `netstat` show which program owns each socket. */
  readonly programs: boolean;
  /** How many folder levels `usage` reports, or null if not given. */
  readonly depth: number | null;
  readonly power: PowerFlags;
  readonly apply: ApplyFlags;
  readonly kubernetesUpgrade: KubernetesFlags;
  /** The snapshot from which `bootstrap` restores etcd, or null if none was named. */
  readonly recoverFrom: string | null;
  /** Set if that snapshot was copied from a disk, and so has no checksum. */
  readonly skipsHashCheck: boolean;
}

/** Only `upgrade-k8s` takes these flags. */
interface KubernetesFlags {
  /** The target version, without a leading "v". */
  readonly to: string;
  readonly dryRun: boolean;
  readonly prunes: boolean;
  /** The kube-proxy image without its tag, or null for the default image. */
  readonly proxyImage: string | null;
}

/** Only `apply-config` takes these flags. */
interface ApplyFlags {
  /** The machine configuration file, or null if none was named. */
  readonly file: string | null;
  readonly mode: string;
  readonly dryRun: boolean;
  /** These identify the accepted certificates. An empty list accepts any. */
  readonly fingerprints: readonly string[];
}

const valueKeysByFlag: Readonly<Record<string, string>> = {
  '-e': 'endpoints',
  '--endpoints': 'endpoints',
  '-n': 'nodes',
  '--nodes': 'nodes',
  '-o': 'output',
  '--output': 'output',
  '--talosconfig': 'talosconfig',
  '--context': 'context',
  '--tail': 'tail',
  '--duration': 'duration',
  '--wait-timeout': 'wait-timeout',
  '--control-plane-nodes': 'control-plane-nodes',
  '--worker-nodes': 'worker-nodes',
  '--namespace': 'namespace',
  '-O': 'archive',
  '-i': 'image',
  '--image': 'image',
  '--drain-timeout': 'drain-timeout',
  '--timeout': 'timeout',
  ...powerValueKeysByFlag,
  '-d': 'depth',
  '--file': 'file',
  '--cert-fingerprint': 'fingerprints',
  '--recover-from': 'recover-from',
  '--to': 'to',
  '--proxy-image': 'proxy-image',
  // The following flags are accepted but have no effect here.
  '--from': 'from',
  '--apiserver-image': 'apiserver-image',
  '--controller-manager-image': 'controller-manager-image',
  '--scheduler-image': 'scheduler-image',
  '--roles': 'roles',
  '--crt-ttl': 'crt-ttl',
  '--progress': 'progress',
  '-w': 'num-workers',
  '-m': 'reboot-mode',
  '--reboot-mode': 'reboot-mode',
};

const switchKeysByFlag: Readonly<Record<string, string>> = {
  '--json': 'json',
  '--short': 'short',
  '--client': 'client',
  '--watch': 'watch',
  '-f': 'follow',
  '--follow': 'follow',
  '-k': 'kubernetes',
  '--kubernetes': 'kubernetes',
  '--merge=false': 'apart',
  '--force': 'force',
  '--drain': 'drain',
  '--drain=true': 'drain',
  '--drain=false': 'no-drain',
  '--wait': 'wait',
  '--wait=true': 'wait',
  '--wait=false': 'no-wait',
  '--legacy': 'legacy',
  '--no-reboot': 'install-only',
  '--all': 'all',
  '--programs': 'programs',
  ...powerSwitchKeysByFlag,
  '--dry-run': 'dry-run',
  '-l': 'long',
  // The following flags are accepted but have no effect here, since no disk is wiped.
  '--preserve': 'preserve',
  '--preserve=true': 'preserve',
  '--debug': 'debug',
  '--recover-skip-hash-check': 'recover-skip-hash-check',
  '--upgrade-kubelet=false': 'no-kubelet',
  '--pre-pull-images=false': 'no-pull',
  '--manifests-no-prune': 'no-prune',
  '--with-docs=false': 'no-docs',
  '--with-examples=false': 'no-examples',
  // `--tail` is a switch only for `dmesg`. For other commands, it takes a value.
  '--tail': 'onlyNew',
};

type ParserState = { readonly args: string[]; readonly values: Map<string, string[]> };

/** Parses arguments as cobra does: flags anywhere, `--flag=value`, and comma-separated or repeated lists. */
export function parseTalosctlArguments(argv: readonly string[]): CommandLine | { readonly problem: string } {
  const parserState: ParserState = { args: [], values: new Map() };
  for (let at = 0; at < argv.length;) {
    const consumed = consumeArgument(argv, at, parserState);
    if (typeof consumed === 'string') return { problem: consumed };
    at += consumed;
  }
  const { args, values } = parserState;
  const list = (name: string) => (values.get(name) ?? []).flatMap((value) => value.split(','));
  const last = (name: string) => values.get(name)?.at(-1) ?? null;
  const tail = last('tail');
  if (tail !== null && !/^[+-]?\d+$/.test(tail)) {
    return createInvalidFlagError('--tail', tail, `strconv.ParseInt: parsing ${JSON.stringify(tail)}: invalid syntax`);
  }
  const durations = {
    duration: last('duration'),
    'wait-timeout': last('wait-timeout'),
    'drain-timeout': last('drain-timeout'),
    timeout: last('timeout'),
  };
  const choice = (name: string) => (values.has(`no-${name}`) ? false : values.has(name) || null);
  for (const [flag, durationText] of Object.entries(durations)) {
    if (durationText === null || parseGoDuration(durationText) !== null) continue;
    return createInvalidFlagError(`--${flag}`, durationText, `time: invalid duration ${JSON.stringify(durationText)}`);
  }
  return {
    args,
    endpoints: list('endpoints'),
    nodes: list('nodes'),
    talosconfig: last('talosconfig'),
    context: last('context'),
    output: last('output'),
    json: values.has('json'),
    short: values.has('short'),
    client: values.has('client'),
    follow: values.has('follow'),
    watch: values.has('watch'),
    kubernetes: values.has('kubernetes') || last('namespace') === 'cri',
    onlyNew: values.has('onlyNew'),
    apart: values.has('apart'),
    force: values.has('force'),
    tail: tail === null ? null : Number(tail),
    duration: parseGoDuration(durations.duration),
    waitTimeout: parseGoDuration(durations['wait-timeout']),
    controlPlaneNodes: list('control-plane-nodes'),
    workerNodes: list('worker-nodes'),
    namespace: last('namespace'),
    archive: last('archive'),
    image: last('image'),
    drain: choice('drain'),
    drainTimeout: parseGoDuration(durations['drain-timeout']),
    wait: choice('wait'),
    timeout: parseGoDuration(durations.timeout),
    legacy: values.has('legacy'),
    installsOnly: values.has('install-only'),
    all: values.has('all'),
    programs: values.has('programs'),
    depth: last('depth') === null ? null : Number(last('depth')),
    power: parsePowerFlags(values),
    recoverFrom: last('recover-from'),
    skipsHashCheck: values.has('recover-skip-hash-check'),
    kubernetesUpgrade: {
      to: last('to') ?? '',
      dryRun: values.has('dry-run'),
      prunes: !values.has('no-prune'),
      proxyImage: last('proxy-image'),
    },
    apply: {
      file: last('file'),
      mode: last('reboot-mode') ?? 'auto',
      dryRun: values.has('dry-run'),
      fingerprints: list('fingerprints'),
    },
  };
}

function createInvalidFlagError(flag: string, value: string, reason: string): { readonly problem: string } {
  return { problem: `invalid argument ${JSON.stringify(value)} for "${flag}" flag: ${reason}` };
}

const msByUnit = { ms: 1, s: secondMs, m: minuteMs, h: hourMs } as const;

/** Parses a duration such as `1m30s` into ms. Returns null if it is invalid or missing. */
function parseGoDuration(text: string | null): number | null {
  if (text === null || !/^(\d+(\.\d+)?(ms|s|m|h))+$/.test(text)) return null;
  const parts = text.matchAll(/([\d.]+)(ms|s|m|h)/g);
  return [...parts].reduce((sum, [, count, unit]) => sum + Number(count) * msByUnit[unit as keyof typeof msByUnit], 0);
}

const hasInsecureShorthand = (argv: readonly string[]): boolean =>
  ['apply-config', 'apply', 'get', 'version'].some((command) => argv.includes(command));

/** Returns the key under which a flag's value is stored, or undefined if the flag takes no value. */
function findValueKey(flag: string, argv: readonly string[]): string | undefined {
  // For these commands `-i` means `--insecure`. For `upgrade` it names the image.
  if (flag === '-i' && hasInsecureShorthand(argv)) return undefined;
  // `-f` names the file for `apply-config`. For other commands, it means `--follow`.
  if (flag === '-f' && argv.includes('apply-config')) return 'file';
  return flag === '--tail' && argv.includes('dmesg') ? undefined : valueKeysByFlag[flag];
}

/** Returns how many arguments were consumed from position `at`, or an error message. */
function consumeArgument(argv: readonly string[], at: number, { args, values }: ParserState): number | string {
  const word = argv[at] ?? '';
  const [flag = '', ...rest] = word.startsWith('--') ? word.split('=') : [word];
  const name = findValueKey(flag, argv);
  if (name) {
    const value = rest.length > 0 ? rest.join('=') : argv[at + 1];
    if (value === undefined) return formatMissingValue(flag);
    values.getOrInsert(name, []).push(value);
    return rest.length > 0 ? 1 : 2;
  }
  const choice = findSwitchKey(word, argv);
  if (choice) values.set(choice, ['true']);
  else if (word.startsWith('-') && word !== '-') return formatUnknownFlag(word);
  else args.push(word);
  return 1;
}

function findSwitchKey(word: string, argv: readonly string[]): string | undefined {
  return word === '-i' && hasInsecureShorthand(argv) ? 'insecure' : switchKeysByFlag[word];
}

function formatMissingValue(flag: string): string {
  if (flag.startsWith('--')) return `flag needs an argument: ${flag}`;
  return `flag needs an argument: '${flag.slice(1)}' in ${flag}`;
}

function formatUnknownFlag(word: string): string {
  if (word.startsWith('--')) return `unknown flag: ${word.split('=')[0]}`;
  return `unknown shorthand flag: '${word[1]}' in ${word}`;
}
