import { type Document, isMap, isScalar } from 'yaml';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { parseYamlDocument } from '../text/yaml.ts';
import { parseContextNames } from './talosconfig.ts';

/** These fields identify the client. The rest of a context belongs to the user. */
const credentialFields = ['ca', 'crt', 'key'] as const;

/** Returns the credentials of the single context that `talosctl config new` wrote. */
function extractCredentials(generated: string): Readonly<Record<(typeof credentialFields)[number], string>> {
  const { contexts = {} } = (parseYamlDocument(generated).toJS() ?? {}) as { contexts?: Record<string, object> };
  const [context = {}] = Object.values(contexts) as readonly Record<string, unknown>[];
  const [ca, crt, key] = credentialFields.map((name) => context[name]);
  const isComplete = [ca, crt, key].every((value) => typeof value === 'string' && /^[\w+/=]+$/.test(value));
  if (!isComplete) throw new AppError('other', 'talosctl generated a talosconfig without a certificate');
  return { ca, crt, key } as Record<(typeof credentialFields)[number], string>;
}

/**
 * Replaces the certificate and key in one context of a talosconfig, leaving every other byte unchanged.
 * @param generated - the output of `talosctl config new`
 * @throws AppError `configuration` if the context's credentials are not plain values
 */
export function withNewCertificate(source: string, context: string, generated: string): string {
  const credentials = extractCredentials(generated);
  const document = parseYamlDocument(source);
  const edits = credentialFields.map((name) => {
    const node = document.getIn(['contexts', context, name], true);
    if (document.errors.length > 0 || !isScalar(node) || !node.range || node.anchor !== undefined) {
      throw new AppError(
        'configuration',
        `the context ${sanitizeLine(context)} has no plain value for ${name}`,
        'Renew it by hand with this command.',
      );
    }
    const [from, to] = node.range;
    // The range of a block scalar includes its final line break, which must be kept.
    const end = /\r?\n$|\r$/.exec(source.slice(from, to))?.[0] ?? '';
    return { from, to, text: `${credentials[name]}${end}` };
  });
  return edits
    .toSorted((a, b) => b.from - a.from)
    .reduce((text, { from, to, text: value }) => text.slice(0, from) + value + text.slice(to), source);
}

const talosconfigKeys: readonly string[] = ['context', 'contexts'];

interface NewContextOptions {
  /** The name of the context. An existing context with this name is replaced. */
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly nodes: readonly string[];
  /** If true, the new context becomes the current one only if the file has no current context. */
  readonly keepsCurrent?: boolean;
}

/**
 * Parses a talosconfig, which may be empty. Several keys are checked, because a kubeconfig also has `contexts`.
 * @throws AppError `configuration` for any other kind of file
 */
export function parseTalosconfigDocument(text: string, name = 'the file'): Document {
  const notEditableError = (reason: string): AppError =>
    new AppError(
      'configuration',
      `${sanitizeLine(name)} ${reason}, so it was not changed`,
      'Repair it, or set another one with --talosconfig.',
    );
  const file = parseYamlDocument(text);
  if (file.errors.length > 0) throw notEditableError('is not valid YAML');
  if (file.contents === null) return file;
  const keys = isMap(file.contents) ? file.contents.items.map(({ key }) => String(key)) : null;
  const isTalosconfig =
    keys?.every((key) => talosconfigKeys.includes(key)) || talosconfigKeys.every((key) => keys?.includes(key));
  if (isTalosconfig && parseContextNames(text) !== null) return file;
  throw notEditableError(keys?.includes('clusters') ? 'is a kubeconfig, not a talosconfig' : 'is not a talosconfig');
}

/**
 * Adds a new cluster's context to a talosconfig and makes it current. The rest of the file is unchanged.
 * @param text - the existing file, or null if there is none
 * @param generated - the talosconfig that `talosctl gen config` generated from the secrets
 * @throws AppError `configuration` if the existing file is not a talosconfig
 */
export function mergeTalosconfig(
  text: string | null,
  generated: string,
  { name, endpoints, nodes, keepsCurrent = false }: NewContextOptions,
): string {
  const { contexts = {} } = (parseYamlDocument(generated).toJS() ?? {}) as { contexts?: Record<string, object> };
  const [context] = Object.values(contexts);
  if (!context) throw new AppError('other', 'talosctl generated a talosconfig without a context');
  const file = parseTalosconfigDocument(text ?? '');
  if (file.contents === null) file.contents = file.createNode({}) as never;
  // An empty `contexts:` key is not a map, so it is replaced with one.
  if (!isMap(file.get('contexts'))) file.set('contexts', file.createNode({}));
  file.setIn(['contexts', name], file.createNode({ ...context, endpoints, nodes }));
  if (!keepsCurrent || !file.get('context')) file.set('context', name);
  return file.toString({ lineWidth: 0 });
}
