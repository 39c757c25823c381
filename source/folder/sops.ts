import { existsSync } from 'node:fs';
import path from 'node:path';
import type { ConfigDocuments } from '../domain/drift/difference.ts';
import type { ProgramRunner } from '../talosctl/child-process.ts';
import { AppError } from '../text/errors.ts';
import { listFoldersUpToRepoRoot } from './find-folder.ts';
import { getRendererError, isPassphraseError } from './renderer.ts';

export const hasSopsMetadata = (documents: ConfigDocuments): boolean => documents.some(({ value }) => 'sops' in value);

/** The values in the returned documents may still be encrypted. */
export const withoutSopsMetadata = (documents: ConfigDocuments): ConfigDocuments =>
  documents.map(({ value: { sops: _sops, ...value }, ...rest }) => ({ ...rest, value }));

/** The timeout is long because a key may be stored in a cloud service. */
const sopsTimeoutMs = 60_000;

interface SopsTools {
  readonly run: ProgramRunner;
  readonly signal: AbortSignal;
  /** SOPS runs in this folder. The default is the file's folder. */
  readonly folder?: string;
}

const runSops = (file: string, flags: readonly string[], tools: SopsTools) => {
  const { run, signal, folder = path.dirname(file) } = tools;
  return run({ file: 'sops', arguments: [...flags, file], folder, timeoutMs: sopsTimeoutMs, signal });
};

/** Encrypts the file in place if there is a `.sops.yaml`. Returns false if the file was left unchanged. */
export async function encryptIfSopsConfigured(file: string, tools: SopsTools): Promise<boolean> {
  const folders = await listFoldersUpToRepoRoot(path.dirname(file));
  if (!folders.some((folder) => existsSync(path.join(folder, '.sops.yaml')))) return false;
  return getRendererError(await runSops(file, ['--encrypt', '--in-place'], tools)) === null;
}

export const missingKeyFailure = {
  reason: 'encrypted with SOPS, and the key is missing',
  next: 'Give SOPS the key, e.g. with SOPS_AGE_KEY_FILE, and start talos-tui again.',
};

/** Matches the long list of attempts that SOPS, or a program that uses it, prints when the key is missing. */
export const isMissingKeyError = (stderr: string): boolean =>
  /0 successful groups required|(?:error getting|failed to get) (?:the )?data key|no identity matched/i.test(stderr);

/** Returns the file's text, or the reason why it could not be decrypted. */
export async function decryptWithSops(
  file: string,
  tools: SopsTools,
): Promise<{ readonly text: string } | { readonly reason: string; readonly next?: string }> {
  const result = await runSops(file, ['--decrypt'], tools);
  const failure = getRendererError(result);
  if (failure === null) return { text: result.stdout };
  const isKeyMissing = !isPassphraseError(result) && isMissingKeyError(result.stderr);
  return isKeyMissing ? missingKeyFailure : { reason: `cannot be decrypted: ${failure}` };
}

/** @throws AppError with the reason that SOPS gave */
export async function decryptOrThrow(file: string, tools: SopsTools): Promise<string> {
  const outcome = await decryptWithSops(file, tools);
  if ('text' in outcome) return outcome.text;
  const name = path.basename(file);
  const message = outcome === missingKeyFailure ? `is ${outcome.reason}` : outcome.reason;
  const next = outcome.next ?? `Check that \`sops --decrypt ${name}\` works in this folder.`;
  throw new AppError('configuration', `${name} ${message}`, next);
}
