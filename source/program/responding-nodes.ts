import { readFileSync } from 'node:fs';
import type { Settings } from '../config/settings.ts';
import { getLastValue, loadingState } from '../domain/base/loaded.ts';
import { isPlainObject } from '../domain/base/plain-object.ts';
import {
  createNodeRecord,
  getHostname,
  getNodeRole,
  type NodeRecord,
  type NodeRole,
  type VersionInfo,
} from '../domain/cluster/nodes/node.ts';
import { getCacheFilePath, readRememberedCluster, saveForNextStart } from './remembered-file.ts';

/* The nodes that responded to the last command are asked first by the next. Nothing here is ever printed. */

interface FileOwner {
  readonly stateFolder: string;
  readonly settings: Settings;
}

interface RespondingNode {
  readonly address: string;
  readonly hostname: string | null;
  readonly role: NodeRole | null;
  readonly version: VersionInfo | null;
}

const getPath = ({ stateFolder, settings }: FileOwner): string => getCacheFilePath(stateFolder, settings, 'responding');

const toText = (value: unknown): string | null => (typeof value === 'string' ? value : null);

function parseNode(entry: unknown): RespondingNode | [] {
  if (!isPlainObject(entry) || typeof entry.address !== 'string') return [];
  const { talosVersion, architecture, platform } = isPlainObject(entry.version) ? entry.version : {};
  return {
    address: entry.address,
    hostname: toText(entry.hostname),
    role: entry.role === 'controlplane' || entry.role === 'worker' ? entry.role : null,
    version:
      typeof talosVersion === 'string'
        ? { talosVersion, architecture: toText(architecture), platform: toText(platform) }
        : null,
  };
}

/** A missing or damaged file is treated as empty. */
function readSavedNodes(owner: FileOwner): readonly RespondingNode[] {
  try {
    return JSON.parse(readFileSync(getPath(owner), 'utf8')).nodes.flatMap(parseNode);
  } catch {
    return [];
  }
}

function toNodeRecord({ address, hostname, role, version }: RespondingNode): NodeRecord {
  const node = createNodeRecord(address, []);
  const facts = { ...node.facts, version: version ? ({ status: 'ok', value: version, at: 0 } as const) : loadingState };
  return { ...node, facts, announced: { hostname, role, addresses: [] } };
}

/** Before the first command, these are the nodes that the live view has seen. */
export function recallRespondingNodes(owner: FileOwner): readonly NodeRecord[] {
  const saved = readSavedNodes(owner);
  if (saved.length > 0) return saved.map(toNodeRecord);
  const seen = Object.entries(readRememberedCluster(owner.stateFolder, owner.settings).nodes);
  return seen.map(([address, { hostname, role }]) => toNodeRecord({ address, hostname, role, version: null }));
}

/** A command that has read no versions keeps the earlier ones. */
export async function rememberRespondingNodes(owner: FileOwner, all: readonly NodeRecord[]): Promise<void> {
  const before = readSavedNodes(owner);
  const versions = new Map(before.map(({ address, version }) => [address, version]));
  const nodes = all
    .filter(({ contact }) => contact.state === 'answering')
    .map((node) => ({
      address: node.address,
      hostname: getHostname(node),
      role: getNodeRole(node),
      version: getLastValue(node.facts.version) ?? versions.get(node.address) ?? null,
    }));
  const hasChanged = JSON.stringify(nodes) !== JSON.stringify(before);
  if (hasChanged && nodes.length > 0) await saveForNextStart(getPath(owner), { nodes });
}
