import path from 'node:path';
import pLimit from 'p-limit';
import { readTextFile } from '../../config/read-file.ts';
import type { ConfigurationDocument } from '../../domain/drift/difference.ts';
import type { FolderFileError } from '../../domain/drift/drift-state.ts';
import type { LocalProgram, RunProgram } from '../../talosctl/child.ts';
import type { Program } from '../../talosctl/commands.ts';
import { readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { inPrivateFolder, withPrivateFile } from '../../talosctl/private-file.ts';
import type { CallResult } from '../../talosctl/runner.ts';
import { listFiles } from '../list-files.ts';
import { getPipelineError, getRendererError, passphraseNeeded, type Renderer, wantsPassphrase } from '../renderer.ts';
import { keyMissing, lacksKey } from '../sops.ts';
import { thenAgain } from '../whole.ts';
import {
  type FolderForm,
  type FormFiles,
  type FormNode,
  filePlaceholder,
  nodePlaceholder,
  outputPlaceholder,
} from './form.ts';
import type { Layer } from './layer.ts';
import type { ReadFormFiles } from './registry.ts';

interface Failed {
  readonly answer: CallResult;
  /** This is the tool's error message, on one line. */
  readonly words: string;
  readonly files: FormFiles;
  readonly layers: readonly Layer[];
}

const encryptedFile = ({ files }: Failed): string | undefined => {
  const found = [...files].filter(([, text]) => /^sops:/m.test(text)).map(([file]) => file);
  return found.find((file) => /secret/i.test(file)) ?? found[0];
};

/** These rules translate misleading tool messages. The first rule that identifies a file wins. */
const rules: readonly ((failed: Failed) => FolderFileError | undefined)[] = [
  (failed) => {
    const file = wantsPassphrase(failed.answer) ? encryptedFile(failed) : undefined;
    return file === undefined ? undefined : { file, line: null, reason: passphraseNeeded, next: `Then ${thenAgain()}` };
  },
  (failed) => {
    const file = lacksKey(failed.answer.stderr) ? encryptedFile(failed) : undefined;
    return file === undefined ? undefined : { file, line: null, ...keyMissing };
  },
  ({ answer, layers }) => {
    // The tool uses a patch that it cannot decrypt as it is, so `sops` shows up as an unknown key.
    const isMeant = /unknown keys? found[\s\S]*^\s*sops:/m.test(answer.stderr);
    const layer = isMeant ? layers.find(({ isEncrypted }) => isEncrypted) : undefined;
    return layer && { file: layer.file, line: null, ...keyMissing };
  },
  ({ answer, words, layers }) => {
    const broken = /yaml: /.test(answer.stderr) ? layers.find(({ mistake }) => mistake) : undefined;
    return broken?.mistake ? { ...broken.mistake, reason: `${broken.mistake.reason} (${words})` } : undefined;
  },
  ({ answer }) => {
    const names = /undefined environment variable\(s\): (.+)/.exec(answer.stderr)?.[1];
    if (names === undefined) return undefined;
    return {
      file: '.env',
      line: null,
      reason: `${names} is not set`,
      next: 'Set it there, or in your shell.',
    };
  },
  ({ words, files }) => {
    const gone = [...words.matchAll(/([\w./-]+\.ya?ml)\b/g)].map(([, file = '']) => file);
    const file = /not found|no such file/.test(words) ? gone.find((one) => !files.has(one)) : undefined;
    return file === undefined ? undefined : { file, line: null, reason: `missing (${words})`, next: 'Put it back.' };
  },
  ({ words, files }) => {
    const [file, line] = [...files.keys()]
      .filter((name) => words.includes(name))
      .sort((one, other) => other.length - one.length)
      .map((name) => [name, words.split(name)[1]?.match(/^:(\d+)/)?.[1]] as const)[0] ?? [undefined];
    return file === undefined ? undefined : { file, line: line === undefined ? null : Number(line), reason: words };
  },
];

/** With this message the tool exits with code 0, but its result is wrong. */
const lies = /^.*new secrets will be generated.*$/im;

/** Explains why the tool's output cannot be used and which file is at fault. Returns null if it is usable. */
function explain(answer: CallResult, form: FolderForm, files: FormFiles): FolderFileError | null {
  const lie = lies.exec(answer.stdout)?.[0];
  const failure = getPipelineError(answer) ?? lie;
  if (failure === undefined) return null;
  // Go programs prefix their log messages with a timestamp.
  const words = failure.replace(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d /, '');
  const layers = form.nodes.flatMap((node) => node.layers);
  const failed = { answer, words, files, layers };
  for (const rule of rules) {
    const mistake = rule(failed);
    if (mistake) return mistake;
  }
  return { file: form.program.command[0] ?? '', line: null, reason: words };
}

/** The timeout is long because the tool may call a password manager or use the network. */
const timeoutMs = 60_000;
/** Each render runs in its own process. */
const atOnce = 2;

/** Holds a complete configuration that the tool has generated. */
export interface RenderOutput {
  /** This is the file name without its extension, or the machine's name. */
  readonly name: string;
  readonly documents: readonly ConfigurationDocument[];
}

export interface Outputs {
  readonly outputs: readonly RenderOutput[];
  readonly mistakes: readonly FolderFileError[];
}

export interface FormTools {
  readonly renderer: Renderer;
  readonly run: RunProgram;
  readonly talosctl: Program;
}

export interface RenderJob extends ReadFormFiles {
  readonly folder: string;
  readonly form: FolderForm;
}

const nothing: Outputs = { outputs: [], mistakes: [] };
const joined = (some: readonly Outputs[]): Outputs => ({
  outputs: some.flatMap(({ outputs }) => outputs),
  mistakes: some.flatMap(({ mistakes }) => mistakes),
});

function buildRenderProgram(
  { folder, form }: RenderJob,
  output: string,
  node: FormNode | null,
  signal: AbortSignal,
): LocalProgram {
  const [file = '', ...words] = form.program.command.map((word) =>
    word
      .replaceAll(outputPlaceholder, output)
      .replaceAll(nodePlaceholder, node?.id ?? '')
      .replaceAll(filePlaceholder, node?.place.file ?? ''),
  );
  return { file, arguments: words, folder, timeoutMs, signal };
}

function read(name: string, text: string): Outputs {
  const found = readDocuments(text);
  if ('documents' in found) return { outputs: [{ name, documents: found.documents }], mistakes: [] };
  return {
    outputs: [],
    mistakes: [{ file: name, line: null, reason: `the configuration generated for it: ${found.reason}` }],
  };
}

/** Talos refuses whatever talosctl refuses. A failure to run talosctl is not reported as an error in the folder. */
async function check(
  made: Outputs,
  job: RenderJob,
  tools: FormTools,
  place: string,
  signal: AbortSignal,
): Promise<Outputs> {
  if (!job.form.program.isUnchecked) return made;
  const { talosctl, run } = tools;
  const mistakes: FolderFileError[] = [];
  for (const { name } of made.outputs) {
    const words = ['validate', '--mode', 'cloud', '--config', path.join(place, `${name}.yaml`)];
    const answer = await run({
      ...talosctl,
      arguments: [...talosctl.leadingArguments, ...words],
      folder: job.folder,
      timeoutMs,
      signal,
    });
    const failure = answer.failure ? null : getRendererError(answer);
    if (failure === null) continue;
    const node = job.form.nodes.find((one) => one.name === name);
    mistakes.push({
      ...(node?.place ?? { file: name, line: null }),
      reason: `Talos refuses the configuration generated for ${name}: ${failure}`,
      next: `Correct the patches of ${name}: ${job.form.program.command[0]} does not check them.`,
    });
  }
  return joined([made, { outputs: [], mistakes }]);
}

/** Runs the tool once for all machines. If it stops halfway, the remaining outputs are missing rather than stale. */
function renderAll(job: RenderJob, tools: FormTools, signal: AbortSignal): Promise<Outputs> {
  return inPrivateFolder(async (place) => {
    const answer = await tools.run(buildRenderProgram(job, place, null, signal));
    const mistake = explain(answer, job.form, job.files);
    // Output with newly generated secrets is discarded, as it would look like another cluster's configuration.
    if (mistake && answer.exitCode === 0) return { ...nothing, mistakes: [mistake] };
    const list = await listFiles(place, /\.ya?ml$/, signal);
    const made: Outputs[] = [];
    for (const { file, path: at } of 'files' in list ? list.files : []) {
      const found = await readTextFile(at);
      if (found && 'text' in found) made.push(read(file.replace(/\.ya?ml$/, ''), found.text));
    }
    const all = joined([...made, { ...nothing, mistakes: mistake ? [mistake] : [] }]);
    return check(all, job, tools, place, signal);
  });
}

/** Applies the machine's file as a patch, because the tool leaves it out. */
async function withNodeFile(
  text: string,
  node: FormNode,
  job: RenderJob,
  { run, talosctl }: FormTools,
  signal: AbortSignal,
): Promise<CallResult> {
  return withPrivateFile('base.yaml', text, (base) => {
    const words = ['machineconfig', 'patch', base, '--patch', `@${path.join(job.folder, node.place.file)}`];
    return run({
      ...talosctl,
      arguments: [...talosctl.leadingArguments, ...words],
      folder: job.folder,
      timeoutMs,
      signal,
    });
  });
}

/** Runs the tool again with its reveal option only if a value is hidden. Older versions hide nothing and reject it. */
async function runOne(node: FormNode, job: RenderJob, { run }: FormTools, signal: AbortSignal): Promise<CallResult> {
  const program = buildRenderProgram(job, '', node, signal);
  const answer = await run(program);
  const { reveals } = job.form.program;
  const isHidden = reveals !== undefined && /[:-] ["']?\*{3}["']?(?:\s+#.*)?$/m.test(answer.stdout);
  return isHidden ? run({ ...program, arguments: [...program.arguments, reveals] }) : answer;
}

async function renderOne(node: FormNode, job: RenderJob, tools: FormTools, signal: AbortSignal): Promise<Outputs> {
  const first = await runOne(node, job, tools, signal);
  const isDone = explain(first, job.form, job.files) !== null || !job.form.program.lacksNodeFile;
  const answer = isDone ? first : await withNodeFile(first.stdout, node, job, tools, signal);
  const mistake = explain(answer, job.form, job.files);
  return mistake ? { outputs: [], mistakes: [mistake] } : read(node.id, answer.stdout);
}

/** If the tool fails in the same way for the first two machines, it is not run for the others. */
async function renderEach(job: RenderJob, tools: FormTools, signal: AbortSignal): Promise<Outputs> {
  const turn = pLimit(atOnce);
  const renderSome = (nodes: readonly FormNode[]): Promise<readonly Outputs[]> =>
    Promise.all(nodes.map((node) => turn(() => renderOne(node, job, tools, signal))));
  const first = await renderSome(job.form.nodes.slice(0, 2));
  const reasons = new Set(first.map(({ mistakes }) => JSON.stringify(mistakes)));
  const isHopeless = reasons.size === 1 && first.every(({ outputs }) => outputs.length === 0);
  return joined(isHopeless ? first : [...first, ...(await renderSome(job.form.nodes.slice(2)))]);
}

const jobKey = ({ form, folder, state }: RenderJob): string => JSON.stringify([form.program.command, folder, state]);

/** Returns true if the tool would have to run and may ask for a password or a fingerprint. */
export const wouldPromptUser = (job: RenderJob, { renderer }: FormTools): boolean =>
  job.form.program.asksUser === true && !renderer.knows(jobKey(job));

/** Runs the folder's tool to generate its configurations, once for each state of the folder. */
export function renderForm(job: RenderJob, tools: FormTools, signal: AbortSignal): Promise<Outputs> {
  const isForAll = job.form.program.command.some((word) => word.includes(outputPlaceholder));
  return tools.renderer.keep(
    {
      key: jobKey(job),
      make: () => (isForAll ? renderAll : renderEach)(job, tools, signal),
      hasFailed: ({ mistakes }) => mistakes.length > 0,
    },
    signal,
  );
}
