import path from 'node:path';
import pLimit from 'p-limit';
import { readTextFile } from '../../config/read-file.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import type { FolderFileError } from '../../domain/drift/drift-state.ts';
import type { LocalProgram, ProgramRunner } from '../../talosctl/child-process.ts';
import { type TalosctlExecutable, toTalosctlProcess } from '../../talosctl/commands.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { withPrivateFile, withPrivateFolder } from '../../talosctl/private-file.ts';
import type { CallResult } from '../../talosctl/runner.ts';
import { formatRefreshHint } from '../complete-configs.ts';
import { listFiles } from '../list-files.ts';
import {
  getPipelineError,
  getRendererError,
  isPassphraseError,
  passphraseNeededMessage,
  type Renderer,
} from '../renderer.ts';
import { isMissingKeyError, missingKeyFailure } from '../sops.ts';
import {
  filePlaceholder,
  nodePlaceholder,
  outputPlaceholder,
  type ParsedToolFolder,
  type TextsByPath,
  type ToolFolderNode,
} from './form.ts';
import type { PatchLayer } from './layer.ts';
import type { ToolFolderFiles } from './registry.ts';

// A tool runs once for each change of a file. It is not run if the cluster's secrets are missing, because some tools
// would generate new ones. Old output, such as `clusterconfig/`, is ignored. talm gets `--show-secrets` if it hides
// values. Permissions are stored in `trusted-commands.json`, by folder and exact command.

interface FailedRender {
  readonly result: CallResult;
  /** The tool's error message, on one line. */
  readonly text: string;
  readonly files: TextsByPath;
  readonly layers: readonly PatchLayer[];
}

const findEncryptedFile = ({ files }: FailedRender): string | undefined => {
  const found = [...files].filter(([, text]) => /^sops:/m.test(text)).map(([file]) => file);
  return found.find((file) => /secret/i.test(file)) ?? found[0];
};

/** These rules translate misleading tool messages. The first rule that identifies a file wins. */
const failureRules: readonly ((failed: FailedRender) => FolderFileError | undefined)[] = [
  (failed) => {
    const file = isPassphraseError(failed.result) ? findEncryptedFile(failed) : undefined;
    return file === undefined
      ? undefined
      : { file, line: null, reason: passphraseNeededMessage, next: `Then ${formatRefreshHint()}` };
  },
  (failed) => {
    const file = isMissingKeyError(failed.result.stderr) ? findEncryptedFile(failed) : undefined;
    return file === undefined ? undefined : { file, line: null, ...missingKeyFailure };
  },
  ({ result, layers }) => {
    // A tool that cannot decrypt a patch uses it undecrypted, so the error names `sops` as an unknown key.
    const isMeant = /unknown keys? found[\s\S]*^\s*sops:/m.test(result.stderr);
    const layer = isMeant ? layers.find(({ isEncrypted }) => isEncrypted) : undefined;
    return layer && { file: layer.file, line: null, ...missingKeyFailure };
  },
  ({ result, text, layers }) => {
    const broken = /yaml: /.test(result.stderr) ? layers.find(({ fileError }) => fileError) : undefined;
    return broken?.fileError ? { ...broken.fileError, reason: `${broken.fileError.reason} (${text})` } : undefined;
  },
  ({ result }) => {
    const names = /undefined environment variable\(s\): (.+)/.exec(result.stderr)?.[1];
    if (names === undefined) return undefined;
    return {
      file: '.env',
      line: null,
      reason: `${names} is not set`,
      next: 'Set it there, or in your shell.',
    };
  },
  ({ text, files }) => {
    const mentioned = [...text.matchAll(/([\w./-]+\.ya?ml)\b/g)].map(([, file = '']) => file);
    const file = /not found|no such file/.test(text) ? mentioned.find((candidate) => !files.has(candidate)) : undefined;
    return file === undefined ? undefined : { file, line: null, reason: `missing (${text})`, next: 'Put it back.' };
  },
  ({ text, files }) => {
    const [file, line] = [...files.keys()]
      .filter((name) => text.includes(name))
      .sort((key, other) => other.length - key.length)
      .map((name) => [name, text.split(name)[1]?.match(/^:(\d+)/)?.[1]] as const)[0] ?? [undefined];
    return file === undefined ? undefined : { file, line: line === undefined ? null : Number(line), reason: text };
  },
];

/** A tool that prints this exits with code 0, but its output is unusable because it has new secrets. */
const newSecretsPattern = /^.*new secrets will be generated.*$/im;

/** Explains why the tool's output cannot be used and which file is at fault. Returns null if it is usable. */
function explainRenderFailure(result: CallResult, form: ParsedToolFolder, files: TextsByPath): FolderFileError | null {
  const newSecretsLine = newSecretsPattern.exec(result.stdout)?.[0];
  const failure = getPipelineError(result) ?? newSecretsLine;
  if (failure === undefined) return null;
  // Go programs prefix their log messages with a timestamp.
  const text = failure.replace(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d /, '');
  const layers = form.nodes.flatMap((node) => node.layers);
  const failed = { result, text, files, layers };
  for (const rule of failureRules) {
    const fileError = rule(failed);
    if (fileError) return fileError;
  }
  return { file: form.program.command[0] ?? '', line: null, reason: text };
}

/** The timeout is long because the tool may call a password manager or use the network. */
const renderTimeoutMs = 60_000;
/** Renders are limited, because each one starts a process. */
const maxParallelRenders = 2;

export interface RenderOutput {
  /** The file name without its extension, or the machine's name. */
  readonly name: string;
  readonly documents: readonly ConfigDocument[];
}

export interface RenderResult {
  readonly outputs: readonly RenderOutput[];
  readonly fileErrors: readonly FolderFileError[];
}

export interface ToolRenderContext {
  readonly renderer: Renderer;
  readonly run: ProgramRunner;
  readonly talosctl: TalosctlExecutable;
}

export interface RenderJob extends ToolFolderFiles {
  readonly folder: string;
  readonly form: ParsedToolFolder;
}

const emptyRenderResult: RenderResult = { outputs: [], fileErrors: [] };
const mergeResults = (results: readonly RenderResult[]): RenderResult => ({
  outputs: results.flatMap(({ outputs }) => outputs),
  fileErrors: results.flatMap(({ fileErrors }) => fileErrors),
});

function buildRenderProgram(
  { folder, form }: RenderJob,
  output: string,
  node: ToolFolderNode | null,
  signal: AbortSignal,
): LocalProgram {
  const [file = '', ...words] = form.program.command.map((word) =>
    word
      .replaceAll(outputPlaceholder, output)
      .replaceAll(nodePlaceholder, node?.id ?? '')
      .replaceAll(filePlaceholder, node?.place.file ?? ''),
  );
  return { file, arguments: words, folder, timeoutMs: renderTimeoutMs, signal };
}

function parseOutput(name: string, text: string): RenderResult {
  const found = parseConfigDocuments(text);
  if ('documents' in found) return { outputs: [{ name, documents: found.documents }], fileErrors: [] };
  return {
    outputs: [],
    fileErrors: [{ file: name, line: null, reason: `the configuration generated for it: ${found.reason}` }],
  };
}

/** Validates the output with talosctl if the tool does not. A failure to run talosctl is not blamed on the folder. */
async function validateOutputs(
  rendered: RenderResult,
  job: RenderJob,
  tools: ToolRenderContext,
  directory: string,
  signal: AbortSignal,
): Promise<RenderResult> {
  if (!job.form.program.isUnchecked) return rendered;
  const { talosctl, run } = tools;
  const fileErrors: FolderFileError[] = [];
  for (const { name } of rendered.outputs) {
    const words = ['validate', '--mode', 'cloud', '--config', path.join(directory, `${name}.yaml`)];
    const answer = await run({
      ...toTalosctlProcess(talosctl, words),
      folder: job.folder,
      timeoutMs: renderTimeoutMs,
      signal,
    });
    const failure = answer.failure ? null : getRendererError(answer);
    if (failure === null) continue;
    const node = job.form.nodes.find((folderNode) => folderNode.name === name);
    fileErrors.push({
      ...(node?.place ?? { file: name, line: null }),
      reason: `Talos refuses the configuration generated for ${name}: ${failure}`,
      next: `Correct the patches of ${name}: ${job.form.program.command[0]} does not check them.`,
    });
  }
  return mergeResults([rendered, { outputs: [], fileErrors }]);
}

/** Runs the tool once for all machines. If it stops halfway, the remaining outputs are missing rather than stale. */
function renderAllNodes(job: RenderJob, tools: ToolRenderContext, signal: AbortSignal): Promise<RenderResult> {
  return withPrivateFolder(async (directory) => {
    const answer = await tools.run(buildRenderProgram(job, directory, null, signal));
    const fileError = explainRenderFailure(answer, job.form, job.files);
    // Output with newly generated secrets is discarded, as it would look like another cluster's configuration.
    if (fileError && answer.exitCode === 0) return { ...emptyRenderResult, fileErrors: [fileError] };
    const list = await listFiles(directory, /\.ya?ml$/, signal);
    const rendered: RenderResult[] = [];
    for (const { file, path: at } of 'files' in list ? list.files : []) {
      const found = await readTextFile(at);
      if (found && 'text' in found) rendered.push(parseOutput(file.replace(/\.ya?ml$/, ''), found.text));
    }
    const all = mergeResults([...rendered, { ...emptyRenderResult, fileErrors: fileError ? [fileError] : [] }]);
    return validateOutputs(all, job, tools, directory, signal);
  });
}

/** Applies the machine's file as a patch, because the tool leaves it out. */
async function applyNodeFilePatch(
  text: string,
  node: ToolFolderNode,
  job: RenderJob,
  { run, talosctl }: ToolRenderContext,
  signal: AbortSignal,
): Promise<CallResult> {
  return withPrivateFile('base.yaml', text, (base) => {
    const words = ['machineconfig', 'patch', base, '--patch', `@${path.join(job.folder, node.place.file)}`];
    return run({ ...toTalosctlProcess(talosctl, words), folder: job.folder, timeoutMs: renderTimeoutMs, signal });
  });
}

/** If the output has hidden values, reruns the tool with its reveal option. Older versions would reject that option. */
async function runToolForNode(
  node: ToolFolderNode,
  job: RenderJob,
  { run }: ToolRenderContext,
  signal: AbortSignal,
): Promise<CallResult> {
  const program = buildRenderProgram(job, '', node, signal);
  const answer = await run(program);
  const { reveals } = job.form.program;
  const isHidden = reveals !== undefined && /[:-] ["']?\*{3}["']?(?:\s+#.*)?$/m.test(answer.stdout);
  return isHidden ? run({ ...program, arguments: [...program.arguments, reveals] }) : answer;
}

async function renderNode(
  node: ToolFolderNode,
  job: RenderJob,
  tools: ToolRenderContext,
  signal: AbortSignal,
): Promise<RenderResult> {
  const first = await runToolForNode(node, job, tools, signal);
  const isDone = explainRenderFailure(first, job.form, job.files) !== null || !job.form.program.lacksNodeFile;
  const answer = isDone ? first : await applyNodeFilePatch(first.stdout, node, job, tools, signal);
  const fileError = explainRenderFailure(answer, job.form, job.files);
  return fileError ? { outputs: [], fileErrors: [fileError] } : parseOutput(node.id, answer.stdout);
}

/** If the tool fails in the same way for the first two machines, it is not run for the others. */
async function renderEachNode(job: RenderJob, tools: ToolRenderContext, signal: AbortSignal): Promise<RenderResult> {
  const limit = pLimit(maxParallelRenders);
  const renderSome = (nodes: readonly ToolFolderNode[]): Promise<readonly RenderResult[]> =>
    Promise.all(nodes.map((node) => limit(() => renderNode(node, job, tools, signal))));
  const first = await renderSome(job.form.nodes.slice(0, 2));
  const reasons = new Set(first.map(({ fileErrors }) => JSON.stringify(fileErrors)));
  const failsForAll = reasons.size === 1 && first.every(({ outputs }) => outputs.length === 0);
  return mergeResults(failsForAll ? first : [...first, ...(await renderSome(job.form.nodes.slice(2)))]);
}

const getJobKey = ({ form, folder, state }: RenderJob): string => JSON.stringify([form.program.command, folder, state]);

/** Returns true if the tool would have to run and may ask for a password or a fingerprint. */
export const wouldPromptUser = (job: RenderJob, { renderer }: ToolRenderContext): boolean =>
  job.form.program.asksUser === true && !renderer.has(getJobKey(job));

/** Runs the folder's tool to generate its configurations, once for each state of the folder. */
export function renderToolFolder(job: RenderJob, tools: ToolRenderContext, signal: AbortSignal): Promise<RenderResult> {
  const isForAll = job.form.program.command.some((word) => word.includes(outputPlaceholder));
  return tools.renderer.keep(
    {
      key: getJobKey(job),
      make: () => (isForAll ? renderAllNodes : renderEachNode)(job, tools, signal),
      hasFailed: ({ fileErrors }) => fileErrors.length > 0,
    },
    signal,
  );
}
