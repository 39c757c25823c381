import { isTalosUpgradeDifference } from '../../domain/apply/differences.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { ConfigDifference } from '../../domain/drift/difference.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import {
  findOlderSide,
  getFolderVersionUpdate,
  isKubeProxyBehind,
  isSchematicDifference,
} from '../../domain/drift/meaning.ts';
import { canWrite, type VersionLine } from '../../domain/drift/version-lines/judge.ts';
import { explainVersionLine } from '../../domain/drift/version-lines/line-text.ts';
import { canChangeKubernetesVersion } from '../../domain/upgrade-k8s/images.ts';

export function describeDifferenceFix(
  difference: ConfigDifference,
  removeCommand: string,
  { versionLines = [] }: DriftState,
): string {
  const apply = keyLabel('apply', 'A');
  const old = getFolderVersionUpdate(difference)?.from;
  const canBeWritten = versionLines.some((line) => line.from === old && canWrite(line));
  if (findOlderSide(difference) === 'folder' && !canBeWritten)
    return `change the version in your files by hand; ${keyLabel('open-file', 'o')} opens the file`;
  if (findOlderSide(difference) === 'folder')
    return `press ${keyLabel('write-versions', 'v')} to write the newer version into your files; you see the line first`;
  if (isKubeProxyBehind(difference))
    return `update the manifests: go back to the nodes, and press ${keyLabel('upgrade', 'u')}, then ${keyLabel('manifests', 'm')}`;
  if (isSchematicDifference(difference) && canBeWritten)
    return `press ${keyLabel('write-versions', 'v')} to write the running schematic into your files; or ${apply}, then ${keyLabel('upgrade', 'u')}, to install theirs`;
  if (isTalosUpgradeDifference(difference))
    return `press ${apply}, then ${keyLabel('upgrade', 'u')}, to upgrade to the image that your files name`;
  if (difference.folder === undefined && canChangeKubernetesVersion(difference))
    return `add the image to your files; applying never removes it, because that would change the Kubernetes version`;
  return difference.folder === undefined
    ? `applying keeps what only the node has; to remove it, run: ${removeCommand}`
    : `press ${apply} to apply your config files; you see the changes first`;
}

export const describeVersionFix = (line: VersionLine): string =>
  explainVersionLine(line)?.why ??
  `press ${keyLabel('write-versions', 'v')} to write what the nodes run into your files; you see the lines first`;
