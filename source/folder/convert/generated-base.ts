import type { NodeRole } from '../../domain/cluster/nodes/node.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { withPrivateFile } from '../../talosctl/private-file.ts';
import type { ValidationTools } from '../../talosctl/validate-configuration.ts';
import { AppError } from '../../text/errors.ts';
import { getRendererError } from '../renderer.ts';
import type { SourceFile } from './source-folder.ts';

/** Generating keys takes a few seconds, and much longer on a busy machine. */
const generateTimeoutMs = 180_000;

export type BaseConfigsByRole = Readonly<Record<NodeRole, readonly ConfigDocument[]>>;

/**
 * Generates the base configurations that patches are merged into. The cluster is made up, as only the form matters.
 * @param contract - the Talos version that the cluster was created with
 * @param secrets - the path of a secrets bundle; if null, a temporary one is generated
 * @throws AppError with talosctl's message
 */
export async function generateBaseConfigs(
  contract: string,
  secrets: string | null,
  { talosctl, run, signal }: ValidationTools,
): Promise<BaseConfigsByRole> {
  async function runGen(...args: readonly string[]): Promise<string> {
    const result = await run({
      file: talosctl.file,
      arguments: [...talosctl.leadingArguments, 'gen', ...args],
      environment: talosctl.environment,
      folder: '/',
      timeoutMs: generateTimeoutMs,
      signal,
    });
    const failure = getRendererError(result);
    if (failure === null) return result.stdout;
    throw new AppError('other', `talosctl cannot generate a configuration: ${failure}`);
  }

  async function baseFor(role: NodeRole, file: string): Promise<readonly ConfigDocument[]> {
    const version = ['--with-secrets', file, '--talos-version', contract];
    const plain = ['--with-docs=false', '--with-examples=false', '--output-types', role, '--output', '-'];
    const read = parseConfigDocuments(
      await runGen('config', ...version, ...plain, '--', 'any', 'https://127.0.0.1:6443'),
    );
    if ('documents' in read) return read.documents;
    throw new AppError('other', `the output of talosctl gen config: ${read.reason}`);
  }

  const basesFor = async (file: string): Promise<BaseConfigsByRole> => ({
    controlplane: await baseFor('controlplane', file),
    worker: await baseFor('worker', file),
  });
  if (secrets !== null) return basesFor(secrets);
  const text = await runGen('secrets', '--output-file', '-', '--talos-version', contract);
  return withPrivateFile('secrets.yaml', text, basesFor);
}

/** The last Talos version for which talosctl generates the old configuration form. */
export const lastLegacyContract = 'v1.13';

/** Returns the generated base configurations as read-only source files. Their old-form fields prevent some conversions. */
export async function generateBaseSources(
  contract: string,
  secrets: string | null,
  tools: ValidationTools,
): Promise<Readonly<Record<NodeRole, SourceFile>>> {
  const bases = await generateBaseConfigs(contract, secrets, tools);
  const sourceFor = (role: NodeRole): SourceFile => ({
    ...{ file: `the generated ${role} configuration of ${contract}`, path: null, text: null },
    documents: bases[role],
    isByHand: false,
    isGenerated: true,
    fixed: `the configuration that is generated for Talos ${contract} has this in the old form, so its patches need the old form too`,
  });
  return { controlplane: sourceFor('controlplane'), worker: sourceFor('worker') };
}
