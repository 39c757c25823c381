import { type Advise, versionPlaceholder } from '../advice/steps.ts';
import { formatNameList } from '../base/count-text.ts';
import { getLastValue, getLoadError } from '../base/loaded.ts';
import { formatConfigLocation } from '../drift/difference.ts';
import type { FolderConfig, FolderLocation } from '../drift/drift-state.ts';
import { getMinorVersion } from '../talos/minor-versions.ts';
import { hasFeature } from '../talos/talos-features.ts';
import {
  type ConfigField,
  getCoverage,
  getValueLabel,
  hasSameFields,
  listNewerFields,
  listUnknownFields,
} from './config-fields.ts';
import { findUnsupportedKinds } from './documents.ts';
import { makeFinding, makeOverridableBlocker, warnAbout } from './finding.ts';
import { type Finding, getNodeSurvey, type MachineConfigSummary, type PlanSurvey } from './survey.ts';
import type { TalosSwitch } from './validation.ts';

// With a configuration on its disk that it does not accept, Talos never opens its API, not even for maintenance.

/** A node that is to boot an older Talos. */
export interface NodeGoingBack extends TalosSwitch {
  /** Set if the target's talosctl has judged the configuration, which the table of fields only approximates. */
  readonly isValidated?: boolean;
  /** The digest of a configuration that the node has run with `to`. */
  readonly provenDigest?: string | undefined;
}

/** The same field has this key on a node and in the folder, where a list may have another order. */
const getFieldKey = ({ id, name, path }: ConfigField): string =>
  JSON.stringify([id, name, path.filter((step) => typeof step === 'string')]);

/** Where the folder has the newer fields of one node. */
export function listFieldPlaces({ layers, documents, locate }: FolderConfig): Readonly<Record<string, FolderLocation>> {
  return Object.fromEntries(
    listNewerFields(layers?.flat() ?? documents).flatMap((field) => {
      const place = locate?.({ ...field, folder: true, node: undefined, isSecret: false });
      return place ? [[getFieldKey(field), place]] : [];
    }),
  );
}

export const hasQuotedField = (checks: readonly { readonly findings: readonly Finding[] }[]): boolean =>
  checks.some(({ findings }) => findings.some(({ quotesField }) => quotesField));

function describeField(field: ConfigField): string {
  const label = getValueLabel(field);
  const document = formatConfigLocation({ ...field, path: [] });
  if (field.path.length === 0) return label ? `${label} in ${document}` : `the document ${document}`;
  const path = formatConfigLocation({ ...field, kind: 'v1alpha1' });
  return `${label ? `${label} in` : 'the field'} ${path}${field.kind === 'v1alpha1' ? '' : ` of ${document}`}`;
}

function quoteField({ fieldPlaces }: PlanSurvey, address: string, field: ConfigField): string {
  const place = fieldPlaces?.[address]?.[getFieldKey(field)];
  return `${describeField(field)}${place ? ` (${place.file}:${place.line})` : ''}`;
}

/** Only the user may know more, so this blocker can be overridden. */
function blockAsUnknown(node: NodeGoingBack, reason: string, fix: string): Finding {
  return makeOverridableBlocker('documents', reason, fix, node);
}

const describeDoubt = ({ name, to, isAssumed }: NodeGoingBack): string =>
  `unknown whether ${isAssumed ? 'the previous Talos' : `Talos ${to}`} can read the configuration of ${name}`;

const validateRemedy = 'check the configuration with talosctl validate of that version';

function checkFields(survey: PlanSurvey, node: NodeGoingBack, fields: readonly ConfigField[]): readonly Finding[] {
  const { name, address, to } = node;
  if (node.isValidated) return [];
  const coverage = getCoverage(to);
  if (coverage === 'nothing')
    return [
      blockAsUnknown(node, `${describeDoubt(node)}: talos-tui does not know the fields of ${to}`, validateRemedy),
    ];
  const unknown = listUnknownFields(fields, to);
  if (unknown.length === 0) return [];
  // A narrow screen cuts the reason short, so it starts with the fields, and those with whole documents.
  const sorted = unknown.toSorted((a, b) => Math.sign(a.path.length) - Math.sign(b.path.length));
  const has = `${name} has ${formatNameList(sorted.map((field) => quoteField(survey, address, field)))}`;
  const quote = (finding: Finding): readonly Finding[] => [{ ...finding, quotesField: true }];
  const remove = `first apply a configuration without ${unknown.length === 1 ? 'it' : 'them'}`;
  if (node.isAssumed) {
    const reason = `${has}, which Talos ${to} does not accept; unknown which version it boots, so it may never respond again`;
    return quote(blockAsUnknown(node, reason, `${remove}, or make sure that the previous version is new enough`));
  }
  const kinds = unknown.map(({ kind }) => kind);
  if (coverage === 'minor' && findUnsupportedKinds(kinds, to).length === 0)
    return quote(blockAsUnknown(node, `${has}; unknown whether Talos ${to} can read that`, validateRemedy));
  const effect = node.isInstalled ? 'the installer would refuse it' : 'it would never respond again';
  const reason = `${has}, which Talos ${to} does not accept: ${effect}`;
  return quote(makeFinding('blocked', reason, remove, { address }));
}

/** Talos does not report how a key was sealed, and a change of `pcrs` does not seal it again. */
function checkTpmKeys(node: NodeGoingBack, { tpmKeys }: MachineConfigSummary): readonly Finding[] {
  const { name, address, from, to } = node;
  if (!tpmKeys || !hasFeature('tpmKeyOptions', from) || hasFeature('tpmKeyOptions', to)) return [];
  const limit = `Talos ${to} cannot unseal a TPM key with other pcrs than 7`;
  const reseal = 'move the key to a free slot, without options, and reboot: removing pcrs does not seal it again';
  if (tpmKeys === 'default')
    return warnAbout(address, 'tpm-key', `${limit}; unknown whether ${name} ever had one`, `if it had, ${reseal}`);
  const key = node.isAssumed ? 'tpm-key' : undefined;
  return [makeFinding('blocked', `${limit}, and ${name} has one`, `first ${reseal}`, { address, key })];
}

function warnOfHiddenStaging({ name, address, from }: NodeGoingBack): readonly Finding[] {
  if (hasFeature('persistentConfig', from)) return [];
  const reason = `unknown whether ${name} has a staged configuration: Talos ${from} does not report it`;
  return warnAbout(address, 'staging-hidden', reason, 'if it has one, apply its active configuration again first');
}

/** Checks that the older Talos can boot with the node's configuration. The caller waits for one that is still loading. */
export function checkConfigForOlderTalos(survey: PlanSurvey, node: NodeGoingBack): readonly Finding[] {
  const { name, address, from, to } = node;
  const { configuration } = getNodeSurvey(survey, address);
  const summary = getLastValue(configuration);
  if (summary?.pending) {
    // Only timestamps in whole seconds tell staged from on trial, so the advice must be safe for both.
    const reason = `${name} cannot go back: its saved configuration differs from the active one (staged, or in try mode)`;
    return [
      makeFinding('blocked', reason, 'first apply the one that it should keep, with --mode no-reboot', { address }),
    ];
  }
  const isProven = summary?.digest !== undefined && summary.digest === node.provenDigest;
  const found =
    summary && !isProven ? [...checkTpmKeys(node, summary), ...checkFields(survey, node, summary.fields ?? [])] : [];
  if (found.some(({ status }) => status === 'blocked') || hasSameFields(to, from)) return found;
  if (configuration.status === 'ok') return [...found, ...warnOfHiddenStaging(node)];
  const reason = getLoadError(configuration)?.message ?? 'it is not read yet';
  return [blockAsUnknown(node, `${describeDoubt(node)}: ${reason}`, 'check again')];
}

/** No table has every value, and unlike an installer, a rollback does not validate the configuration. */
export function checkUnprovenRollback(survey: PlanSurvey, node: NodeGoingBack, advise: Advise): readonly Finding[] {
  const { name, address, from, to, isAssumed, provenDigest } = node;
  const digest = getLastValue(getNodeSurvey(survey, address).configuration)?.digest;
  const isCompared = digest !== undefined && provenDigest !== undefined;
  if (getMinorVersion(to) === getMinorVersion(from) || (isCompared && digest === provenDigest) || node.isValidated)
    return [];
  const upgrade = advise({ action: 'upgrade', to: isAssumed ? versionPlaceholder : to });
  const remedy = `go back with an installer, which checks it: ${upgrade}`;
  if (!isCompared)
    return warnAbout(address, 'config-unproven', `a rollback does not validate the configuration of ${name}`, remedy);
  const reason = `the configuration of ${name} has changed since its upgrade: if Talos ${to} refuses it, the node never responds again`;
  return [makeOverridableBlocker('config-changed', reason, remedy, node)];
}
