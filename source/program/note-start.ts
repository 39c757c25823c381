import path from 'node:path';
import { type Places, userConfigPath } from '../config/paths.ts';
import type { Flags, Settings } from '../config/settings.ts';
import { trustedFolders, trustListPath } from '../config/trust.ts';
import { buildArguments } from '../talosctl/commands.ts';
import { firstCalls } from './first-calls.ts';
import { getStartCachePath, type KeptStart, readFileStamp, startKey } from './last-start.ts';
import type { KeptNodes } from './remembered.ts';
import { keepForNextStart } from './remembered-file.ts';
import { startNodes, type Transport } from './way.ts';

export interface NotedStart {
  readonly file: string;
  /** The node names are left out because they are not known yet. */
  readonly kept: Omit<KeptStart, 'names'>;
}

/** The entry lets the next start work before it reads its configuration. It is null with a jump host or Omni. */
export function describeStart(at: Places, flags: Flags, settings: Settings, transport: Transport): NotedStart | null {
  const { context, talosconfig, configFile } = settings;
  if (!talosconfig || context === null || transport.link !== null || talosconfig.isOmni) return null;
  const [call] = firstCalls(settings);
  const files = [
    talosconfig.path,
    configFile,
    userConfigPath(at),
    path.join(at.workingDirectory, 'config.json'),
    trustListPath(at, trustedFolders),
  ];
  const key = startKey(at, flags);
  const kept = {
    format: 1,
    key,
    sources: [...new Set(files)].flatMap((file) => (file === null ? [] : ([[file, readFileStamp(file)]] as const))),
    context,
    nodes: startNodes(settings).nodes,
    file: transport.file,
    args: buildArguments(call.command, call, transport.identity),
  } as const;
  return { file: getStartCachePath(at, key), kept };
}

/** Saves only the names of the nodes that are shown first, out of those of the whole cluster. */
export function noteStart({ file, kept }: NotedStart, { at, nodes }: KeptNodes): Promise<void> {
  const names = { at, nodes: nodes.filter(([address]) => kept.nodes.includes(address)) };
  return keepForNextStart(file, { ...kept, names });
}
