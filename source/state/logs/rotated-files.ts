import { podLogsFolder } from '../../domain/logs/saved-files.ts';
import { type LogSource, parseContainerId } from '../../domain/logs/source.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { getPodOfFolder, type NodeLister } from './node-listings.ts';
import { decodeLogFile } from './output-parser.ts';
import { readSavedFile } from './saved-files.ts';

export interface RotatedFile {
  readonly path: string;
  /** The path before the rotation, which differs for each run of the container. */
  readonly run: string;
  readonly isOfLastRun: boolean;
  /** In ms since the epoch, rounded down to a second. */
  readonly rotatedAt: number;
}

/** The kubelet renames "0.log" to "0.log.20261123-042000", and compresses it at the next rotation (pkg/kubelet/logs). */
const rotatedNamePattern = /^(\d+\.log)\.(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)(?:\.gz)?$/;

/** Returns a container's rotated files, oldest first, or null if they cannot be listed. */
export async function listRotatedFiles(
  lister: NodeLister,
  { address, name }: LogSource,
  signal: AbortSignal,
): Promise<readonly RotatedFile[] | null> {
  const { pod, container } = parseContainerId(name);
  const list = async (path: string) => (await lister.listFolder([address], path, signal)).get(address);
  const folders = await list(podLogsFolder);
  if (!folders) return null;
  const files: RotatedFile[] = [];
  for (const folder of folders.filter((folder) => getPodOfFolder(folder) === pod)) {
    const directory = `${podLogsFolder}/${folder}/${container}`;
    const names = await list(directory);
    if (!names) return null;
    for (const file of names) {
      // A file exists twice while it is being compressed.
      if (!rotatedNamePattern.test(file) || names.includes(`${file}.gz`)) continue;
      files.push({
        path: `${directory}/${file}`,
        run: `${directory}/${file.replace(rotatedNamePattern, '$1')}`,
        isOfLastRun: !names.some((other) => Number.parseInt(other, 10) > Number.parseInt(file, 10)),
        rotatedAt: Date.parse(file.replace(rotatedNamePattern, '$2-$3-$4T$5:$6:$7Z')),
      });
    }
  }
  return files.toSorted((a, b) => a.rotatedAt - b.rotatedAt);
}

/** Returns the lines as `talosctl logs` would give them, or null if the file cannot be read. This needs os:admin. */
export async function readRotatedFile(
  follow: FailoverChannel['follow'],
  address: string,
  { path }: RotatedFile,
  signal: AbortSignal,
): Promise<readonly string[] | null> {
  const bytes = await readSavedFile({ follow, address, signal }, path);
  return 'problem' in bytes ? null : decodeLogFile(bytes);
}
