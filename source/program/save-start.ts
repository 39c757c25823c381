import path from 'node:path';
import { getUserConfigPath, type HostEnv } from '../config/paths.ts';
import type { Settings, SettingsFlags } from '../config/settings.ts';
import { getTrustListPath, trustedFoldersFile } from '../config/trust.ts';
import { buildTalosctlArguments } from '../talosctl/commands.ts';
import { listStartupCalls } from './first-calls.ts';
import { buildStartKey, getStartCachePath, readFileStamp, type SavedStart } from './last-start.ts';
import { saveForNextStart } from './remembered-file.ts';
import type { SavedNodeNames } from './remembered-nodes.ts';
import { getInitialNodes, type Transport } from './transport.ts';

export interface StartCacheEntry {
  readonly file: string;
  /** The node names are left out because they are not known yet. */
  readonly kept: Omit<SavedStart, 'names'>;
}

/** The entry lets the next launch call talosctl before reading its configuration. It is null with a jump host or Omni. */
export function buildStartCacheEntry(
  at: HostEnv,
  flags: SettingsFlags,
  settings: Settings,
  transport: Transport,
): StartCacheEntry | null {
  const { context, talosconfig, configFile } = settings;
  if (!talosconfig || context === null || transport.link !== null || talosconfig.isOmni) return null;
  const [call] = listStartupCalls(settings);
  const files = [
    talosconfig.path,
    configFile,
    getUserConfigPath(at),
    path.join(at.workingDirectory, 'config.json'),
    getTrustListPath(at, trustedFoldersFile),
  ];
  const key = buildStartKey(at, flags);
  const kept = {
    format: 1,
    key,
    sources: [...new Set(files)].flatMap((file) => (file === null ? [] : ([[file, readFileStamp(file)]] as const))),
    context,
    nodes: getInitialNodes(settings).nodes,
    file: transport.file,
    args: buildTalosctlArguments(call.command, call, transport.identity),
  } as const;
  return { file: getStartCachePath(at, key), kept };
}

/** Saves the entry with the names of the initially shown nodes only, not those of the whole cluster. */
export function saveStartCacheEntry({ file, kept }: StartCacheEntry, { at, nodes }: SavedNodeNames): Promise<void> {
  const names = { at, nodes: nodes.filter(([address]) => kept.nodes.includes(address)) };
  return saveForNextStart(file, { ...kept, names });
}
