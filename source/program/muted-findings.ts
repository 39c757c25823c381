import { readFileSync } from 'node:fs';
import path from 'node:path';
import { makePrivateFolder, replaceFileAtomically } from '../config/private-file.ts';
import { hashText } from '../domain/base/hash.ts';
import type { ClusterState } from '../state/cluster.ts';
import type { ClusterSetup } from './cluster-setup.ts';

type MuteSetup = Pick<ClusterSetup, 'stateFolder' | 'settings'>;
type ClusterIdentity = Pick<ClusterState, 'clusterKey' | 'context'>;

/** A cluster without a CA, as with Omni, can be identified only by its context. */
const getMutedFilePath = ({ stateFolder }: MuteSetup, { clusterKey, context }: ClusterIdentity): string =>
  path.join(stateFolder, 'muted', `${clusterKey ?? `context-${hashText(context).toString(16)}`}.json`);

/** Returns the IDs of the findings muted on the screen. A missing or damaged file mutes nothing. */
export function readMutedIds(setup: MuteSetup, cluster: ClusterIdentity): readonly string[] {
  try {
    const { findings } = JSON.parse(readFileSync(getMutedFilePath(setup, cluster), 'utf8'));
    return findings.filter((id: unknown) => typeof id === 'string');
  } catch {
    return [];
  }
}

/** @throws any file system error */
export async function writeMutedIds(
  setup: MuteSetup,
  cluster: ClusterIdentity,
  findings: readonly string[],
): Promise<void> {
  const file = getMutedFilePath(setup, cluster);
  await makePrivateFolder(path.dirname(file));
  await replaceFileAtomically(file, (opened) => opened.writeFile(`${JSON.stringify({ findings })}\n`));
}

/** Returns the names muted in config.json and the IDs of individually muted findings. */
export const readAllMuted = (setup: MuteSetup, cluster: ClusterIdentity): readonly string[] => [
  ...setup.settings.doctor.muted,
  ...readMutedIds(setup, cluster),
];
