import { X509Certificate } from 'node:crypto';
import pLimit from 'p-limit';
import { listAuthorityBlockers } from '../../domain/apply/authorities.ts';
import { checkNewVolumes } from '../../domain/apply/boot-failures.ts';
import type { ChangeBlocker, ConfigChangeStatus } from '../../domain/apply/change.ts';
import { listClusterNetworkBlockers } from '../../domain/apply/cluster-network.ts';
import { chooseApplyMethod } from '../../domain/apply/differences.ts';
import { listLockedVolumes } from '../../domain/apply/locked-volumes.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isPlainObject } from '../../domain/base/plain-object.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { compareConfigurations } from '../../domain/drift/compare.ts';
import { getConfigFacts, getDocumentValue } from '../../domain/drift/configuration-facts.ts';
import {
  type ConfigDifference,
  type ConfigDocument,
  type ConfigDocuments,
  formatConfigLocation,
} from '../../domain/drift/difference.ts';
import { isEtcdRestarted } from '../../domain/drift/meaning.ts';
import { isValuePlaceholder, type PublicKeyGetter } from '../../domain/drift/placeholder-values.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import type { AwaitedVolume } from '../../domain/preflight/config-effects.ts';
import { findUnsupportedKinds } from '../../domain/preflight/documents.ts';
import type { ConfigReplacement } from '../../domain/run/types.ts';
import { hiddenSecretText } from '../../domain/tabs/secrets.ts';
import { explainRefusedEtcdFlags } from '../../domain/talos/etcd-flags.ts';
import { getMinorDistance, getMinorVersion } from '../../domain/talos/minor-versions.ts';
import { readSetting } from '../../domain/talos/setting-places.ts';
import { waitsForTpmVolumes } from '../../domain/talos/talos-features.ts';
import type { ProgramRunner } from '../../talosctl/child-process.ts';
import type { TalosctlExecutable } from '../../talosctl/commands.ts';
import { computeConfigDigest } from '../../talosctl/parse/configuration-digest.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { summarizeEffects } from '../../talosctl/parse/configuration-effects.ts';
import { isPlaceholderLike } from '../../talosctl/parse/secret-placeholders.ts';
import { validateConfiguration } from '../../talosctl/validate-configuration.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { getValidationCacheKey } from '../preflight/validation-key.ts';
import type { ProposedConfig } from './from-folder.ts';

/** The number is limited because each validation runs in its own process. */
const maxConcurrentValidations = 4;

/** `problem` says why a configuration is invalid, and `unchecked` why it could not be validated. Null means valid. */
type ValidationResult = { readonly problem: string } | { readonly unchecked: string } | null;

interface ValidatorOptions {
  readonly run: ProgramRunner;
  /** Returns the local talosctl to use for nodes of this Talos version, and that talosctl's version. */
  readonly programFor: (talosVersion: string | null) => {
    readonly talosctl: TalosctlExecutable;
    readonly version: string | null;
  };
}

export type ConfigValidator = (
  text: string,
  there: { readonly node: NodeRecord; readonly kept: string },
  signal: AbortSignal,
) => Promise<ValidationResult>;

function isTalosctlOlder(talosctl: string | null, talos: string | null): boolean {
  const own = getMinorVersion(talosctl ?? '');
  const its = getMinorVersion(talos ?? '');
  return own === null || its === null || getMinorDistance(own, its) > 0;
}

/** Validates configurations with talosctl. Those that differ only in hostname and address are validated once. */
export function createConfigValidator({ run, programFor }: ValidatorOptions): ConfigValidator {
  const limit = pLimit(maxConcurrentValidations);
  const cache = new Map<string, { readonly made: Promise<ValidationResult>; readonly signal: AbortSignal }>();

  async function check(
    text: string,
    { node, kept }: Parameters<ConfigValidator>[1],
    signal: AbortSignal,
  ): Promise<ValidationResult> {
    const { talosVersion = null, platform = null } = getLastValue(node.facts.version) ?? {};
    const { talosctl, version } = programFor(talosVersion);
    const validate = (configuration: string) =>
      validateConfiguration(configuration, platform, { talosctl, run, signal });
    const errors = await validate(text);
    if ('problem' in errors) return { unchecked: errors.problem };
    // talosctl stops at the first thing that it does not recognise, so one older than the node cannot judge the rest.
    const unknown = errors.find(({ isUnknown }) => isUnknown);
    if (unknown && isTalosctlOlder(version, talosVersion)) return { unchecked: unknown.reason };
    if (errors.length === 0) return null;
    const before = await validate(kept);
    const old = 'problem' in before ? [] : before;
    const added = errors.find(({ reason }) => !old.some((error) => error.reason === reason));
    return added ? { problem: added.reason } : null;
  }

  return (text, there, signal) => {
    const key = getValidationCacheKey(text, there.node);
    const before = cache.get(key);
    if (before && !before.signal.aborted) return before.made;
    const entry = { made: limit(() => check(text, there, signal)), signal };
    cache.set(key, entry);
    // An inconclusive result is not cached, so the validation is retried.
    void entry.made.then((checked) => {
      if (checked && 'unchecked' in checked && cache.get(key) === entry) cache.delete(key);
    });
    return entry.made;
  };
}

const maxValueLength = 60;
/** A section or a whole document holds several values. */
const maxSectionLength = 200;

/** The location of a whole document already says what its header does. */
function withoutHeader(section: Readonly<Record<string, unknown>>): object {
  const { apiVersion, kind, name: _, ...fields } = section;
  return apiVersion === 'v1alpha1' && kind !== undefined ? fields : section;
}

export function formatShortValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (value === '') return '""';
  if (isPlainObject(value)) return shortenText(JSON.stringify(withoutHeader(value)), maxSectionLength);
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return shortenText(text, maxValueLength);
}

/** Returns a line such as "machine.sysctls.vm.swappiness: 60 → 10". */
function formatDifference(difference: ConfigDifference): string {
  const { folder, node, isSecret } = difference;
  const location = formatConfigLocation(difference);
  const text =
    folder === undefined
      ? `${location}: ${formatShortValue(node)} (removed)`
      : node === undefined
        ? `${location}: ${formatShortValue(folder)} (new)`
        : isSecret && formatShortValue(node) === formatShortValue(folder)
          ? `${location}: changed, hidden`
          : `${location}: ${formatShortValue(node)} → ${formatShortValue(folder)}`;
  return sanitizeLine(text);
}

/** A new configuration that can be sent to its node. */
export interface PreparedChange {
  readonly status: Extract<ConfigChangeStatus, { readonly kind: 'ready' }>;
  /** The whole configuration. It contains secrets, so it must only be sent to the node. */
  readonly text: string;
  readonly documents: ConfigDocuments;
  readonly replacement: ConfigReplacement;
}

/** Detects the placeholders that this program or another tool shows instead of a secret. */
const isPlaceholderValue = (value: unknown): boolean =>
  isValuePlaceholder(value) ||
  (typeof value === 'string' && (value.includes(hiddenSecretText) || isPlaceholderLike(value)));

const findPlaceholderPaths = (documents: ConfigDocuments): readonly string[] =>
  documents.flatMap(({ kind, name, value: whole }) => {
    const findPaths = (value: unknown, path: readonly string[]): readonly string[] => {
      if (typeof value === 'object' && value !== null)
        return Object.entries(value).flatMap(([key, fieldValue]) =>
          findPaths(isValuePlaceholder(key) ? key : fieldValue, [...path, key]),
        );
      return isPlaceholderValue(value) ? [formatConfigLocation({ kind, name, path })] : [];
    };
    return findPaths(whole, []);
  });

interface ChangeInput extends ProposedConfig {
  /** The configuration that is saved on the node's disk. */
  readonly kept: readonly ConfigDocument[];
  readonly talosVersion: string | null;
  /** The minor of the etcd that comes with that Talos, if it is known. */
  readonly bundledEtcd?: string | null | undefined;
  readonly publicKeyOf: PublicKeyGetter;
}

const listEtcdFlags = (documents: ConfigDocuments): readonly string[] =>
  Object.keys(readSetting(documents, 'etcdFlags') ?? {});

/** A flag that the node already has must not block another repair. */
function findEtcdFlagBlocker(documents: ConfigDocuments, { kept, talosVersion, bundledEtcd = null }: ChangeInput) {
  const before = listEtcdFlags(kept);
  const added = listEtcdFlags(documents).filter((flag) => !before.includes(flag));
  const refusal = explainRefusedEtcdFlags(
    added,
    talosVersion,
    readSetting(documents, 'etcdImage') ? null : bundledEtcd,
  );
  if (refusal === null) return null;
  return {
    reason: sanitizeLine(`etcd would not start: ${refusal}`),
    remedy: "correct or remove that in etcd's extraArgs",
  };
}

/** Returns the reason why the node must not receive these documents, or null if it may. */
function findConfigBlocker(documents: ConfigDocuments, kept: ConfigDocuments, talosVersion: string | null) {
  // Every machine has this token. If it is hidden, writing the configuration back would replace the real secrets.
  if (isValuePlaceholder(getDocumentValue(kept, 'v1alpha1', 'machine', 'token'))) {
    return {
      reason: 'its secrets are hidden from this talosconfig, and would be lost',
      remedy: 'use one with the role os:admin',
    };
  }
  const before = findPlaceholderPaths(kept);
  const placeholderPath = findPlaceholderPaths(documents).find((location) => !before.includes(location));
  if (placeholderPath !== undefined) {
    return {
      reason: `${placeholderPath} is a placeholder, not a value`,
      remedy: 'put the real value in the folder',
    };
  }
  const added = documents.filter(({ kind }) => kind !== 'v1alpha1' && !kept.some((document) => document.kind === kind));
  const [unknown] = findUnsupportedKinds(
    added.map(({ kind }) => kind),
    talosVersion,
  );
  return unknown === undefined
    ? null
    : { reason: `Talos ${talosVersion} does not know ${unknown}`, remedy: 'upgrade the node first' };
}

/** Returns a line such as "settings move to 2 new documents", or no line if no setting moves. */
function describeMovedSettings(inForm: ConfigDocuments, kept: ConfigDocuments): readonly string[] {
  const { length } = inForm.filter(
    (document) => !kept.some(({ kind, name }) => kind === document.kind && name === document.name),
  );
  return length === 0 ? [] : [`settings move to ${pluralize(length, 'new document')}, with the same values`];
}

/** Replacing a list entry, such as a time server, also counts as a removal. */
const isRemoval = ({ folder, node, path }: ConfigDifference): boolean =>
  folder === undefined || (typeof path.at(-1) === 'object' && node !== undefined && typeof node !== 'object');

function validFromOf(pem: string): number | null {
  try {
    return new X509Certificate(pem).validFromDate.getTime();
  } catch {
    return null;
  }
}

const etcdRestartNote = 'etcd restarts with this change, and again if it reverts';

function listNewAwaitedVolumes(
  documents: ConfigDocuments,
  { kept, talosVersion }: ChangeInput,
): readonly AwaitedVolume[] {
  const listAwaited = (all: ConfigDocuments) => summarizeEffects(all.map(({ value }) => value)).awaitedVolumes ?? [];
  const known = listAwaited(kept).map(({ id }) => id);
  return listAwaited(documents).filter(
    ({ id, isOnlyForTpm }) => !known.includes(id) && (!isOnlyForTpm || waitsForTpmVolumes(talosVersion ?? '')),
  );
}

export const sanitizeBlocker = (blocker: ChangeBlocker): ChangeBlocker => ({
  ...blocker,
  reason: sanitizeLine(blocker.reason),
});

/** Returns the changes that a new configuration makes, or the reason why there is nothing to apply. */
export function prepareConfigChange(
  input: ChangeInput,
): PreparedChange | Exclude<ConfigChangeStatus, { readonly kind: 'ready' }> {
  const { text, kept, inForm = kept, talosVersion, notes, stays, upgrade, publicKeyOf } = input;
  const read = parseConfigDocuments(text);
  if (!('documents' in read)) {
    const location = read.line === null ? '' : `, line ${read.line}`;
    const reason = `the new configuration is not valid: ${read.reason}${location}`;
    return { kind: 'blocked', reason, remedy: null };
  }
  const blocker = findConfigBlocker(read.documents, kept, talosVersion) ?? findEtcdFlagBlocker(read.documents, input);
  if (blocker) return { kind: 'blocked', ...blocker };
  const all = compareConfigurations(read.documents, kept, publicKeyOf);
  const valueDifferences = inForm === kept ? all : compareConfigurations(read.documents, inForm, publicKeyOf);
  const [removals, others] = [true, false].map((is) =>
    valueDifferences.filter((difference) => isRemoval(difference) === is),
  );
  const differences = [...(removals ?? []), ...(others ?? [])];
  if (all.length === 0) {
    return {
      kind: 'left out',
      reason: ['configuration already up to date', ...notes].join('; '),
      stays,
      upgrade,
    };
  }
  const method = chooseApplyMethod(all, talosVersion);
  const lines = [...differences.map(formatDifference), ...describeMovedSettings(inForm, kept)];
  const isWorker = getConfigFacts(kept).role === 'worker';
  const restartsEtcd =
    method === 'trial' && !isWorker && valueDifferences.some((difference) => isEtcdRestarted(difference, talosVersion));
  const volumes = checkNewVolumes(listNewAwaitedVolumes(read.documents, input), method === 'staged');
  const blockers = [
    ...volumes.blockers,
    ...listLockedVolumes(kept, read.documents),
    ...listClusterNetworkBlockers(kept, read.documents),
    ...listAuthorityBlockers(kept, read.documents, { publicKeyOf, validFromOf }),
  ].map(sanitizeBlocker);
  return {
    status: {
      kind: 'ready',
      change: {
        differences,
        lines,
        notes: [...notes, ...(restartsEtcd ? [etcdRestartNote] : []), ...volumes.notes],
        ...(blockers.length > 0 && { blockers }),
        stays,
        method,
        upgrade,
        ...(valueDifferences !== all && { withMoves: all }),
      },
    },
    text,
    documents: read.documents,
    replacement: { method, from: computeConfigDigest(kept), to: computeConfigDigest(read.documents) },
  };
}
