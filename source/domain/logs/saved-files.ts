import { parseJsonOrUndefined } from '../base/parse-json.ts';
import { parseContainerId } from './source.ts';

export const podLogsFolder = '/var/log/pods';

/** Talos renames a service's file at 5 MiB, and keeps one such copy. The newest comes first. */
export const listServiceLogFiles = (name: string): string[] => [`/var/log/${name}.log`, `/var/log/${name}.log.1`];

interface FolderEntry {
  readonly name: string;
  readonly modifiedAt: number | null;
}

/** The kubelet names a folder NAMESPACE_POD_UID. A pod that was made anew under its name has several: newest first. */
export function findContainerFolders(id: string, podFolders: readonly FolderEntry[]): string[] {
  const { pod, container } = parseContainerId(id);
  return podFolders
    .filter(({ name }) => container !== null && name.startsWith(`${pod.replace('/', '_')}_`))
    .toSorted((a, b) => (b.modifiedAt ?? 0) - (a.modifiedAt ?? 0))
    .map(({ name }) => `${podLogsFolder}/${name}/${container}`);
}

/** RESTARTS.log, then RESTARTS.log.DATE-TIME once it is rotated, and later the same with .gz. */
const containerFilePattern = /^(\d+)\.log(?:\.(\d{8})-(\d{6})(?:\.gz)?)?$/;

/** Returns a container's files, newest first. While the kubelet compresses a file, it exists twice. */
export function sortContainerFiles(names: readonly string[]): string[] {
  const files = names.flatMap((name) => {
    const [, run, date, time] = containerFilePattern.exec(name) ?? [];
    if (run === undefined || names.includes(`${name}.gz`)) return [];
    return [{ name, run: Number(run), rotated: date === undefined ? Infinity : Number(date + time) }];
  });
  return files.toSorted((a, b) => b.run - a.run || b.rotated - a.rotated).map(({ name }) => name);
}

/** Talos' own services begin each line with a time in microseconds. A time that a message quotes follows a space or a quote. */
const tornTalosLinePattern = /(?<=[^\s"'[(=])(?=\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d\.\d{6} )/;
/** This is how the kubelet, etcd and containerd begin a line. */
const jsonLineStartPattern = /\{"(?:ts|level|time)":/g;

const isJson = (text: string): boolean => parseJsonOrUndefined(text) !== undefined;

/** A power cut leaves half a line in a service's file, or zero bytes, and the next boot's first line follows at once. */
export function splitTornLine(line: string): readonly string[] {
  if (line.includes('\0')) return line.split(/\0+/).filter((part) => part !== '');
  if (!line.startsWith('{')) return line.split(tornTalosLinePattern);
  const start = [...line.matchAll(jsonLineStartPattern)].at(-1)?.index ?? 0;
  return start > 0 && isJson(line.slice(start)) ? [line.slice(0, start), line.slice(start)] : [line];
}
