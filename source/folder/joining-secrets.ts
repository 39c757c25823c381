import { parse, stringify } from 'yaml';
import { getConfigFacts, getDocumentValue } from '../domain/drift/configuration-facts.ts';
import type { ConfigDocument } from '../domain/drift/difference.ts';
import { isOldPlace, listNewPlaces, listPlaces, readOldSetting, readSetting } from '../domain/talos/setting-places.ts';
import type { MachineSetting } from '../domain/talos/setting-table.ts';
import { parseConfigDocuments, stringifyDocuments } from '../talosctl/parse/configuration-documents.ts';
import { AppError } from '../text/errors.ts';

/*
 * `talosctl gen config --with-secrets` refuses the secrets of some valid clusters: those with both encryption keys,
 * with neither, or without a cluster ID (pkg/machinery/config/generate/secrets/bundle.go, `Validate`). It also omits an
 * aescbc key (init.go), which a control plane needs to read old Secrets. So talosctl is given placeholders, and the
 * cluster's own values are put into its output.
 */

/** The placeholder is 32 zero bytes and never reaches a machine. */
const placeholderSecret = Buffer.alloc(32).toString('base64');

type BundleSection = Readonly<Record<string, string | undefined>>;

interface SecretsBundle {
  readonly cluster?: BundleSection;
  readonly secrets?: BundleSection;
}

/** @param documents - the documents of secrets.yaml */
export const toSecretsBundle = (documents: readonly ConfigDocument[]): SecretsBundle => documents[0]?.value ?? {};

/** Returns the text of a secrets.yaml that talosctl accepts, or null if it accepts the bundle unchanged. */
export function fillBundlePlaceholders(bundle: SecretsBundle): string | null {
  const { id, secret } = bundle.cluster ?? {};
  const { aescbcencryptionsecret: aescbc, secretboxencryptionsecret: secretbox, ...others } = bundle.secrets ?? {};
  if (id && secret && Boolean(aescbc) !== Boolean(secretbox)) return null;
  return stringify({
    ...bundle,
    cluster: { id: id || placeholderSecret, secret: secret || placeholderSecret },
    secrets: { ...others, secretboxencryptionsecret: secretbox || placeholderSecret },
  });
}

/** Applies `fillBundlePlaceholders` to the text of a secrets.yaml. */
export const fillSecretsPlaceholders = (text: string): string | null =>
  fillBundlePlaceholders(parse(text) as SecretsBundle);

/** Lists the settings' fields of `cluster`, and the document kinds that hold them since Talos 1.14. */
const locate = (...settings: readonly MachineSetting[]) => ({
  fields: settings
    .flatMap(listPlaces)
    .filter(isOldPlace)
    .flatMap(({ path }) => path.slice(1)),
  kinds: [...new Set(settings.flatMap(listNewPlaces).map(({ kind }) => kind))],
});

const identitySettings = locate('clusterId', 'clusterSecret');
const encryptionSettings = locate('secretsEncryption');
const discoverySettings = locate('discovery');

export const getConfiguredClusterId = (documents: readonly ConfigDocument[]): unknown =>
  readSetting(documents, 'clusterId');

function parseDocumentsOrThrow(text: string): readonly ConfigDocument[] {
  const read = parseConfigDocuments(text);
  if ('documents' in read) return read.documents;
  throw new AppError('other', `a machine configuration cannot be read: ${read.reason}`);
}

const listClusterEntries = (documents: readonly ConfigDocument[]) =>
  Object.entries(getDocumentValue(documents, 'v1alpha1', 'cluster') ?? {});

/**
 * Replaces the placeholders in talosctl's output with the bundle's own values, and keeps what a patch has set. The
 * values never come from a node, because a comparison must reveal a node that has different ones.
 */
export function withBundleSecrets(
  generated: readonly ConfigDocument[],
  { secrets = {} }: SecretsBundle,
): readonly ConfigDocument[] {
  const hasKeyFields =
    getConfigFacts(generated).role === 'controlplane' &&
    !generated.some(({ kind }) => encryptionSettings.kinds.includes(kind));
  const keys = hasKeyFields ? encryptionSettings.fields.map((name) => [name, secrets[name.toLowerCase()]]) : [];
  const cluster = Object.fromEntries(
    [...keys, ...listClusterEntries(generated)].filter(
      ([, value]) => value != null && value !== '' && value !== placeholderSecret,
    ),
  );
  const kinds = [...identitySettings.kinds, ...encryptionSettings.kinds];
  return generated
    .filter(({ kind, value }) => !(kinds.includes(kind) && JSON.stringify(value).includes(placeholderSecret)))
    .map((document) =>
      document.kind === 'v1alpha1' ? { ...document, value: { ...document.value, cluster } } : document,
    );
}

/**
 * Gives a joining machine's configuration the ID and encryption keys of the running cluster.
 * @param generated - talosctl's output
 * @param running - the configuration of one of the cluster's control planes
 * @param hasPlaceholders - true if the output was generated from `fillSecretsPlaceholders`
 */
export function withClusterSecrets(generated: string, running: string, hasPlaceholders: boolean): string {
  const own = parseDocumentsOrThrow(generated);
  const theirs = parseDocumentsOrThrow(running);
  if (!hasPlaceholders && !readOldSetting(theirs, 'aescbcSecret')) return generated;
  const parts = [
    identitySettings,
    ...(getDocumentValue(own, 'v1alpha1', 'machine', 'type') === 'worker' ? [] : [encryptionSettings]),
    // A cluster without an ID keeps its own discovery settings, because talosctl enables discovery, which needs an ID.
    ...(getConfiguredClusterId(theirs) ? [] : [discoverySettings]),
  ];
  const fields = parts.flatMap((part) => part.fields);
  const kinds = parts.flatMap((part) => part.kinds);
  const cluster = Object.fromEntries([
    ...listClusterEntries(own).filter(([name]) => !fields.includes(name)),
    ...listClusterEntries(theirs).filter(([name]) => fields.includes(name)),
  ]);
  const documents = [
    ...own.filter(({ kind }) => !kinds.includes(kind)),
    ...theirs.filter(({ kind }) => kinds.includes(kind)),
  ];
  return stringifyDocuments(documents.map(({ kind, value }) => (kind === 'v1alpha1' ? { ...value, cluster } : value)));
}
