import { listNewerFields } from '../../domain/preflight/config-fields.ts';
import type { MachineConfigSummary } from '../../domain/preflight/survey.ts';
import { getOldPlace } from '../../domain/talos/setting-places.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

export type ConfigMapping = Readonly<Record<string, unknown>>;
type Document = ConfigMapping & {
  readonly kind?: string | null | undefined;
  readonly name?: string | null | undefined;
};

export function getChild(value: unknown, ...path: readonly string[]): unknown {
  return path.reduce((parent, key) => (parent as ConfigMapping | null | undefined)?.[key], value);
}

/** Without `options`, a key is bound to PCR 7. With them, it is bound to `pcrs`, even if that is missing. */
function summarizeTpmKeys(documents: readonly Document[]): Pick<MachineConfigSummary, 'tpmKeys'> {
  const keys = documents
    .flatMap((document) => [
      document.encryption,
      ...Object.values(getChild(document, ...getOldPlace('diskEncryption').path) ?? {}),
    ])
    .flatMap((encryption) => getChild(encryption, 'keys') ?? [])
    .flatMap((key) => getChild(key, 'tpm') ?? []);
  const isCustom = (tpm: unknown) => getChild(tpm, 'options') && String(getChild(tpm, 'options', 'pcrs')) !== '7';
  return keys.length === 0 ? {} : { tpmKeys: keys.some(isCustom) ? 'custom' : 'default' };
}

/** What decides whether an older Talos can boot with the configuration. It holds no field's value. */
export function summarizeFields(documents: readonly Document[]): Pick<MachineConfigSummary, 'fields' | 'tpmKeys'> {
  const named = documents.map((value) => ({ kind: value.kind || 'v1alpha1', name: value.name ?? null, value }));
  const fields = listNewerFields(named).map(({ id, kind, name, path }) => ({
    id: sanitizeLine(id),
    kind: sanitizeLine(kind),
    name: name && sanitizeLine(name),
    path: path.map((step) => (typeof step === 'string' ? sanitizeLine(step) : step)),
  }));
  return { ...(fields.length > 0 && { fields }), ...summarizeTpmKeys(documents) };
}
