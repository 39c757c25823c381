import { bufferMegabytes } from '../../source/commands/logs/once.ts';
import { followBufferMegabytes } from '../../source/commands/logs/run.ts';
import { maxFewNodes } from '../../source/commands/tabs/run.ts';
import { maxNestingDepth } from '../../source/config/json.ts';
import { defaultMaxMebibytes } from '../../source/config/read-file.ts';
import { maxInstructions } from '../../source/domain/logs/regex.ts';
import { folderLimits } from '../../source/folder/list-files.ts';
import { maxListedObjects, maxResponseBytes } from '../../source/kubernetes/client/requests.ts';
import { maxFileSizeMiB } from '../../source/program/apply/edit-session.ts';
import { maxFileMebibytes, maxSnapshotNodes } from '../../source/program/practice/practice-snapshot.ts';
import { maxDownloadBytes } from '../../source/program/releases/download.ts';
import { maxWatchedContexts } from '../../source/state/contexts/context-list.ts';
import { maxKubeconfigBytes } from '../../source/state/kubeconfig/kubeconfig-target.ts';
import { maxLineBytes } from '../../source/state/logs/output-parser.ts';
import { maxSavedLogBytes } from '../../source/state/logs/saved-files.ts';
import { maxNodeFileBytes } from '../../source/state/tabs/download-node-file.ts';
import { maxAliasCount } from '../../source/talosctl/parse/configuration-documents.ts';
import { maxResourcesPerCall } from '../../source/talosctl/parse/json-stream.ts';
import { maxWrittenFileBytes } from '../../source/talosctl/private-file.ts';
import { maxOutputChars, maxTalosMessageBytes } from '../../source/talosctl/runner.ts';
import { maxClipboardKilobytes } from '../../source/terminal/clipboard.ts';
import { maxNodesForAllLogs } from '../../source/ui/logs/picker.ts';

const mebibytes = (bytes: number): string => `${bytes / 1024 ** 2} MiB`;
const count = (value: number): string => value.toLocaleString('en');

const refused = 'refused';

const rows: readonly (readonly [what: string, limit: string, above: string])[] = [
  ['config.json, a talosconfig, a file in your configuration folder', `${defaultMaxMebibytes} MiB`, refused],
  ['Nesting in config.json', `${maxNestingDepth} levels`, refused],
  [
    'A configuration folder',
    `${count(folderLimits.files)} configuration files, ${count(folderLimits.entries)} files in all`,
    refused,
  ],
  ['Depth of a configuration folder', `${folderLimits.levels} levels`, 'a deeper folder is named, and not read'],
  ['Uses of YAML aliases in a document', count(maxAliasCount), refused],
  ['A generated machine configuration', mebibytes(maxTalosMessageBytes), refused],
  ['A machine configuration that you edit', `${maxFileSizeMiB} MiB`, refused],
  ['Your kubeconfig', mebibytes(maxKubeconfigBytes), 'refused, and not changed'],
  ['A kubeconfig or talosconfig that Talos hands out', mebibytes(maxWrittenFileBytes), refused],
  ['A snapshot for `--demo=FILE.json`', `${maxFileMebibytes} MiB, ${count(maxSnapshotNodes)} nodes`, refused],
  ['Contexts that `C` checks', count(maxWatchedContexts), 'the others are listed as not checked'],
  ['Nodes in `links`, `network` and `overview`', count(maxFewNodes), 'the table leaves out traffic and load'],
  [
    'One answer of talosctl',
    `${mebibytes(maxOutputChars.ofOneNode)}, ${mebibytes(maxOutputChars.stderr)} of errors`,
    refused,
  ],
  ['Resources in one answer of talosctl', count(maxResourcesPerCall), 'the rest is reported as unreadable'],
  ['One answer of Kubernetes', mebibytes(maxResponseBytes), refused],
  ['One list of Kubernetes', `${count(maxListedObjects)} objects`, refused],
  ['A list of releases or extensions', `${maxDownloadBytes / 1_000_000} MB`, refused],
  ['A file in the Files tab', mebibytes(maxNodeFileBytes), 'its start is shown'],
  ['A log line', `${maxLineBytes / 1024} KiB`, 'cut'],
  ['A log file on a node', mebibytes(maxSavedLogBytes), refused],
  ['Logs that `logs` merges', `${bufferMegabytes} MB`, 'lines are dropped and counted; exit code 1'],
  ['Lines that `logs -f` has yet to print', `${followBufferMegabytes} MB`, 'lines are dropped and counted'],
  ['Logs in the live view', '[`logs.memoryMegabytes`](configuration.md#settings)', 'the oldest lines are dropped'],
  ['Nodes for "all logs · all nodes"', count(maxNodesForAllLogs), 'mark some nodes first'],
  ['A regular expression', `${count(maxInstructions)} compiled instructions`, refused],
  ['A copy through the terminal’s clipboard', `${maxClipboardKilobytes} kB`, refused],
];

export const limitReference = (): string =>
  [['What', 'Limit', 'Above it'], ['---', '---', '---'], ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
