import { quoteForShell } from '../domain/base/shell-quote.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { findNamedTalosconfig, findTalosconfig, type TalosconfigSearch } from './find-talosconfig.ts';
import { getDefaultLoadedConfig, type LoadedConfig, loadConfig } from './load.ts';
import { cleanAddresses, findSimilarName, jumpDestinationPattern } from './names.ts';
import { expandPath, expandProgramPath, type HostEnv } from './paths.ts';
import { readTextFile } from './read-file.ts';
import { assertIntendedCluster, describeContext } from './same-cluster.ts';
import type { Config } from './schema.ts';
import type { JumpHostSettings, Settings, SettingsFlags } from './settings.ts';
import {
  listClusterKeys,
  parseContextNames,
  parseTalosconfigText,
  type RequestedContext,
  type Talosconfig,
} from './talosconfig.ts';

/** Parses "user@host", "user@host:port" or "user@[::1]:port". An IPv6 address needs brackets to take a port. */
function parseJumpDestination(jump: string): Pick<JumpHostSettings, 'destination' | 'port'> {
  const [, user = '', bracketed, port] = /^(.*@)?\[([^\]]+)\](?::(\d+))?$/.exec(jump) ?? [];
  const [, plain, plainPort] = /^((?:.*@)?[^:@]+):(\d+)$/.exec(jump) ?? [];
  const destination = bracketed === undefined ? (plain ?? jump) : `${user}${bracketed}`;
  const number = port ?? plainPort;
  const isPort = number === undefined || (Number(number) >= 1 && Number(number) <= 65_535);
  if (!jumpDestinationPattern.test(destination) || !isPort) {
    throw new AppError(
      'configuration',
      `--jump: found ${JSON.stringify(sanitizeLine(jump))}, must be a user and a host, e.g. user@host or user@host:22`,
    );
  }
  return { destination, port: number === undefined ? null : Number(number) };
}

/**
 * Takes the jump host from the flag, then from the context's setting, then from the global setting.
 * @param context - null if the context is not known yet
 * @throws AppError `configuration` if the flag is not a valid host
 */
export function resolveJumpHost(
  { jump, jumpMode: typedMode }: SettingsFlags,
  { jumpHost, jumpHosts, jumpMode }: Config,
  context: string | null,
): JumpHostSettings | null {
  if (jump === 'none') return null;
  const own = context !== null && Object.hasOwn(jumpHosts, context) ? jumpHosts[context] : undefined;
  const configured = own ?? jumpHost;
  const { talosctlPath = 'talosctl', talosconfig = null } = configured ?? {};
  const chosen = typedMode ?? jumpMode;
  const mode = chosen === 'auto' ? 'remote' : chosen;
  const rest = {
    mode,
    // `auto` may fall back to forwarding only with a local talosconfig. One on the jump host works only there.
    ...(chosen === 'auto' && talosconfig === null && { mayForward: true as const }),
    talosctlPath,
    // If talosctl runs locally, it uses the local talosconfig.
    talosconfig: mode === 'remote' ? talosconfig : null,
  };
  if (jump !== undefined) return { ...rest, ...parseJumpDestination(jump) };
  return configured ? { ...rest, destination: configured.destination, port: configured.port ?? null } : null;
}

type ContextOptions = Config['contexts'][string];

const defaultContextOptions: ContextOptions = { production: false, readOnly: false };

function getContextOptions({ contexts }: Config, context: string | null): ContextOptions {
  const marks = context !== null && Object.hasOwn(contexts, context) ? contexts[context] : undefined;
  return marks ?? defaultContextOptions;
}

/**
 * Warns of a context name in config.json that looks misspelt, because the real context would then not be read-only
 * or marked as production. Names without a close match are ignored, as they may belong to another talosconfig.
 */
function misspeltContextWarnings({ contexts }: Config, names: readonly string[]): readonly string[] {
  const open = names.filter((name) => !Object.hasOwn(contexts, name));
  return Object.keys(contexts).flatMap((marked) => {
    const suggestion = names.includes(marked) ? null : findSimilarName(marked, open);
    return suggestion === null
      ? []
      : [
          `config.json marks the context ${sanitizeLine(marked)}, which the talosconfig does not have; did you mean ${sanitizeLine(suggestion)}?`,
        ];
  });
}

/** Omni grants its users at most the role os:operator, and its talosconfig lists no nodes. */
const omniWarnings = ({ nodesFrom }: Pick<Settings, 'nodesFrom'>): readonly string[] => [
  ...(nodesFrom === 'none' ? ['an Omni talosconfig lists no nodes: set them with --nodes'] : []),
  'Omni allows reading, reboots and service restarts, but no upgrades, resets, configurations, kubeconfig or restores (talos-tui docs install)',
];

export interface ResolveSettingsInput extends HostEnv {
  readonly flags: SettingsFlags;
  /** For a practice cluster, no config.json is read, and only the talosconfig from the flag is used. */
  readonly practice?: boolean;
  /** Reads the talosconfig on the jump host. If it is omitted, the jump host is not searched. @throws AppError */
  readonly readRemote?: (jumpHost: JumpHostSettings) => Promise<NonNullable<TalosconfigSearch['file']>>;
  /** The path of the named talosconfig, if the command can create it. */
  readonly newTalosconfig?: string | undefined;
}

/**
 * Resolves the settings from the flags, the environment, config.json and the talosconfig, in that order.
 * @throws AppError `configuration` for an error in a file or flag, or if no endpoints are set anywhere. A missing
 * talosconfig is an error only if it was named (see `Settings.talosconfig`).
 */
export async function resolveSettings(input: ResolveSettingsInput): Promise<Settings> {
  const { flags, practice = false } = input;
  const loaded = practice ? getDefaultLoadedConfig() : await loadConfig(input, flags.config);
  const { config } = loaded;
  const { talosconfig, searched, jumpHost } = practice
    ? await readPracticeTalosconfig(input, config)
    : await readUserTalosconfig(input, config);
  if (talosconfig) assertIntendedCluster(talosconfig, flags);
  const configuredContext = getConfiguredContext(flags, config, talosconfig);
  const isConfigured = !talosconfig || (await isConfiguredCluster(flags, config, talosconfig, configuredContext));
  const ownConfig = isConfigured ? loaded : null;
  const marks = getContextOptions(config, talosconfig?.contextName ?? null);
  const nodes = resolveNodeAddresses(flags, ownConfig, talosconfig);
  return {
    ...settingsFromConfig(loaded),
    warnings: [
      ...loaded.warnings,
      ...misspeltContextWarnings(config, talosconfig?.contextNames ?? []),
      ...(talosconfig?.isOmni ? omniWarnings(nodes) : []),
    ],
    ...(jumpHost?.mode === 'remote' && { talosctlPerMinor: toRemoteTalosctlPaths(input, config) }),
    jumpHost,
    talosconfig,
    context: talosconfig?.contextName ?? null,
    configuredContext,
    endpoints: resolveEndpoints(flags, ownConfig, talosconfig),
    ...nodes,
    talosctlPath:
      flags.talosctl === undefined
        ? config.talosctl.path
        : expandProgramPath(flags.talosctl, input.workingDirectory, input.homeDirectory),
    ...resolveConfigDirectory(input, config, marks, isConfigured),
    readOnly: (flags.readOnly ?? config.readOnly) || marks.readOnly,
    production: marks.production,
    roles: talosconfig?.roles ?? null,
    certificateNotAfter: talosconfig?.certificateNotAfter ?? null,
    searched,
  };
}

/** It is the context that opens without `--context`, or the one that was typed together with the file. */
function getConfiguredContext(flags: SettingsFlags, config: Config, talosconfig: Talosconfig | null): string {
  const typed = flags.config === undefined ? undefined : flags.context;
  return flags.configuredContext ?? config.context ?? typed ?? (talosconfig?.currentContext || flags.context) ?? '';
}

/** Whether config.json's `nodes`, `endpoints` and `configDirectory` were given for this cluster. */
async function isConfiguredCluster(
  flags: SettingsFlags,
  config: Config,
  { path, contextName, aliases, clusterKey }: Talosconfig,
  configuredContext: string,
): Promise<boolean> {
  if (![contextName, ...aliases].includes(configuredContext)) return false;
  if (flags.talosconfig === undefined || config.talosconfig === undefined || config.talosconfig === path) return true;
  const named = await readTextFile(config.talosconfig);
  const keys = named && 'text' in named ? listClusterKeys(named.text) : [];
  return keys.length === 0 || keys.includes(clusterKey ?? '');
}

function resolveConfigDirectory(
  { flags, workingDirectory, homeDirectory }: ResolveSettingsInput,
  config: Config,
  own: ContextOptions,
  isConfigured: boolean,
): Pick<Settings, 'configDirectory' | 'folderNamedFor'> {
  const named = flags.folder ? expandPath(flags.folder, workingDirectory, homeDirectory) : own.configDirectory;
  if (named) return { configDirectory: named, folderNamedFor: 'this cluster' };
  const { configDirectory = null } = config;
  return { configDirectory, ...(configDirectory !== null && !isConfigured && { folderNamedFor: 'another cluster' }) };
}

/** Restores "~/", which was expanded to the local home folder, because these programs run on the jump host. */
function toRemoteTalosctlPaths(
  { homeDirectory }: ResolveSettingsInput,
  { talosctl }: Config,
): Settings['talosctlPerMinor'] {
  const entries = Object.entries(talosctl.perMinor).map(([minor, path]) => {
    const isInHome = path.startsWith(`${homeDirectory}/`);
    return [minor, isInHome ? `~${path.slice(homeDirectory.length)}` : path];
  });
  return Object.fromEntries(entries);
}

interface LoadedTalosconfig extends Pick<Settings, 'talosconfig' | 'searched'> {
  /** `jumpHost.talosconfig` is set only if the talosconfig was read from the jump host. */
  readonly jumpHost: JumpHostSettings | null;
}

async function readPracticeTalosconfig(input: ResolveSettingsInput, config: Config): Promise<LoadedTalosconfig> {
  const { file, searched } = await findNamedTalosconfig(input, input.flags.talosconfig);
  const talosconfig = file && parseTalosconfigText(file.path, file.text, getRequestedContext(input.flags, config));
  return { talosconfig, searched, jumpHost: null };
}

/** Reads the local talosconfig, or the one on the jump host if the configuration says so. */
async function readUserTalosconfig(input: ResolveSettingsInput, config: Config): Promise<LoadedTalosconfig> {
  const { flags } = input;
  const chosen = getRequestedContext(flags, config);
  const remote = await readRemoteTalosconfig(input, config, chosen);
  if (remote) return remote;
  const { file, searched } = await findTalosconfig(input, {
    flag: flags.talosconfig,
    config: config.talosconfig,
    configDirectory: config.configDirectory,
    newFile: input.newTalosconfig,
  });
  if (!file) return { talosconfig: null, searched, jumpHost: resolveJumpHost(flags, config, null) };
  const talosconfig = parseTalosconfigText(file.path, file.text, chosen);
  const { contextName } = talosconfig;
  // The current context is known only now, and its jump host may have a different talosconfig.
  const current = { name: contextName, by: `the current context in ${sanitizeLine(file.path)}` };
  const contextRemote = await readRemoteTalosconfig(input, config, current);
  if (contextRemote) return contextRemote;
  const jumpHost = resolveJumpHost(flags, config, contextName);
  return { talosconfig, searched, jumpHost: jumpHost && { ...jumpHost, talosconfig: null } };
}

/** Reads the talosconfig on the jump host. Returns null if a local one is used instead, e.g. with `--talosconfig`. */
async function readRemoteTalosconfig(
  { flags, readRemote }: ResolveSettingsInput,
  config: Config,
  context: RequestedContext | null,
): Promise<LoadedTalosconfig | null> {
  const jumpHost = resolveJumpHost(flags, config, context?.name ?? null);
  if (!readRemote || !jumpHost || jumpHost.talosconfig === null || flags.talosconfig !== undefined) return null;
  const { path, text } = await readRemote(jumpHost);
  return { talosconfig: parseTalosconfigText(path, text, context), searched: [], jumpHost };
}

function settingsFromConfig({ path, config }: LoadedConfig) {
  const { upgrade } = config;
  const poll = Object.fromEntries(Object.entries(config.poll).map(([key, seconds]) => [key, seconds * 1000]));
  return {
    configFile: path,
    talosctlPerMinor: config.talosctl.perMinor,
    poll: poll as Config['poll'],
    theme: config.theme,
    mouse: config.mouse,
    logs: config.logs,
    upgrade: {
      ...upgrade,
      to: upgrade.to ?? null,
      installerImage: upgrade.installerImage ?? null,
      gateCommand: upgrade.gateCommand ?? null,
      releases: upgrade.releases ?? [],
    },
    configCommand: config.configCommand ?? null,
    notify: toNotifySettings(config),
    doctor: config.doctor,
    keys: config.keys,
  };
}

function toNotifySettings({ notify }: Config): Settings['notify'] {
  const { bell = null, command = null, pause, ...others } = notify;
  return { ...others, bell, command, pause: pause * 1000 };
}

function getRequestedContext(flags: SettingsFlags, config: Config): RequestedContext | null {
  if (flags.context !== undefined) return { name: flags.context, by: flags.contextOrigin ?? '--context' };
  return config.context === undefined ? null : { name: config.context, by: 'context in config.json' };
}

function resolveEndpoints(
  flags: SettingsFlags,
  loaded: LoadedConfig | null,
  talosconfig: Talosconfig | null,
): string[] {
  const configured = getConfiguredAddresses('endpoints', flags, loaded);
  if (configured) return configured;
  if (!talosconfig) return [];
  if (talosconfig.endpoints.length > 0) {
    return cleanAddresses(talosconfig.endpoints, `endpoints of ${describeContext(talosconfig)}`);
  }
  const contextFlags = quoteForShell(
    ['--talosconfig', talosconfig.path, '--context', talosconfig.contextName].map(sanitizeLine),
  );
  throw new AppError(
    'configuration',
    `There are no endpoints in ${describeContext(talosconfig)}.`,
    `Set the control planes with --endpoints, or permanently: talosctl ${contextFlags} config endpoint ADDRESS…`,
  );
}

function resolveNodeAddresses(
  flags: SettingsFlags,
  loaded: LoadedConfig | null,
  talosconfig: Talosconfig | null,
): Pick<Settings, 'nodes' | 'nodesFrom'> {
  const configured = getConfiguredAddresses('nodes', flags, loaded);
  if (configured) return { nodes: configured, nodesFrom: 'configuration' };
  if (!talosconfig || talosconfig.nodes.length === 0) return { nodes: [], nodesFrom: 'none' };
  const nodes = cleanAddresses(talosconfig.nodes, `nodes of ${describeContext(talosconfig)}`);
  return { nodes, nodesFrom: 'talosconfig' };
}

/**
 * Returns the addresses from the command line or else from config.json, or null if neither has any.
 * @param loaded - null if its addresses are another cluster's
 */
function getConfiguredAddresses(key: 'nodes' | 'endpoints', flags: SettingsFlags, loaded: LoadedConfig | null) {
  if (flags[key]?.length) return cleanAddresses(flags[key], `--${key}`);
  const configured = loaded?.config[key];
  return configured ? cleanAddresses(configured, `${key} in ${sanitizeLine(loaded.path ?? '')}`) : null;
}

/**
 * Lists the available contexts, even if none of them is current.
 * @throws AppError `configuration` for an error in config.json, or if a named talosconfig cannot be read
 */
export async function loadContextNames(host: HostEnv, flags: SettingsFlags): Promise<readonly string[]> {
  const { config } = await loadConfig(host, flags.config);
  const { talosconfig, configDirectory } = config;
  const names = { flag: flags.talosconfig, config: talosconfig, configDirectory };
  const { file } = await findTalosconfig(host, names);
  return (file && parseContextNames(file.text)) ?? [];
}
