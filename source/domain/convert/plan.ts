import type { NodeRole } from '../cluster/nodes/node.ts';
import { getValueLabel, listNewerFields, listUnknownFields } from '../preflight/config-fields.ts';
import { findUnsupportedKinds } from '../preflight/documents.ts';
import { getMinorVersion, isAtLeastMinor } from '../talos/minor-versions.ts';
import { conflictingPathsByKind } from '../talos/setting-table.ts';
import { type ConversionAttempt, type ConvertibleFile, tryConvertFile } from './convert-file.ts';
import { type DocumentContent, MovedValue } from './old-form.ts';
import { requiredFieldsByKind, requiredKindsByKind } from './rules.ts';
import type { NewDocument } from './subsystem.ts';
import { isAffectedBy, isPathWithin, listAffectedSubsystems, type UnanalysableSettings } from './uncertainties.ts';

export interface MachineToConvert {
  readonly name: string;
  readonly role: NodeRole | null;
  /** The Talos version that the machine runs, or null if unknown. */
  readonly version: string | null;
  /** True for systemd-boot, false for GRUB, and undefined if the machine did not report it. */
  readonly bootsWithUki?: boolean | undefined;
  /** The machine's configuration is merged from these files, in this order. */
  readonly files: readonly string[];
  /** The program that generates the configuration from the files, if it is not talosctl. */
  readonly program?: string;
}

export interface FileToConvert extends ConvertibleFile {
  readonly uncertainties?: readonly UnanalysableSettings[];
}

export interface MovedSubsystem {
  readonly subsystem: string;
  /** These field paths are removed from the main document. */
  readonly places: readonly string[];
  readonly documents: readonly NewDocument[];
}

export interface SkippedSubsystem {
  readonly subsystem: string;
  readonly reason: string;
}

export interface FileConversionPlan {
  readonly file: string;
  readonly moves: readonly MovedSubsystem[];
  readonly stays: readonly SkippedSubsystem[];
}

interface FileSubsystem extends ConversionAttempt {
  readonly file: ConvertibleFile;
  /** The reason why the subsystem cannot be converted and the file responsible, or null if none is known yet. */
  cause: ConversionBlocker | null;
}

interface ConversionBlocker {
  readonly file: string;
  readonly reason: string;
}

/** The final talhelper release uses the Talos 1.14.0-alpha.2 library, which fully supports only these new documents. */
const newKindsTalhelperKnows = ['SysctlConfig', 'SysfsConfig', 'ImageCacheConfig'];

function findTalhelperBlocker({ documents }: ConversionAttempt, users: readonly MachineToConvert[]): string | null {
  if (!users.some(({ program }) => program === 'talhelper')) return null;
  const kinds = documents.map(({ kind }) => kind).filter((kind) => !newKindsTalhelperKnows.includes(kind));
  const hasNewField = documents.some(({ kind, content }) => kind === 'ResolverConfig' && content.hostDNS);
  return hasNewField || findUnsupportedKinds(kinds, 'v1.13.0').length > 0
    ? 'talhelper does not support the new form and is no longer maintained: move to topf or talstomize first'
    : null;
}

function findUncertaintyBlocker(attempt: ConversionAttempt, files: readonly FileToConvert[]): ConversionBlocker | null {
  for (const { file, uncertainties } of files) {
    const uncertainty = uncertainties?.find((candidate) => isAffectedBy(attempt, candidate));
    if (uncertainty) return { file, reason: uncertainty.reason };
  }
  return null;
}

/** Returns null if the machines have different roles or a role is unknown. */
function getCommonRole(users: readonly MachineToConvert[]): NodeRole | null {
  const roles = new Set(users.map(({ role }) => role));
  return roles.size === 1 ? ([...roles][0] ?? null) : null;
}

function areAllBootedWithUki(users: readonly MachineToConvert[]): boolean | null {
  if (users.some(({ bootsWithUki }) => bootsWithUki === false)) return false;
  return users.every(({ bootsWithUki }) => bootsWithUki) || null;
}

/** Returns the version and what it lacks, e.g. "1.13, which does not know KubeletConfig", or null. */
function findVersionProblem({ subsystem, documents }: ConversionAttempt, version: string): string | null {
  const minor = getMinorVersion(version) ?? version;
  const kinds = documents.map((document) => document.kind);
  const [kind] = findUnsupportedKinds(kinds, version);
  if (kind !== undefined) return `${minor}, which does not know ${kind}`;
  if (subsystem.since !== undefined && isAtLeastMinor(subsystem.since, version) === false)
    return `${minor}, and this needs ${subsystem.since}`;
  const names = documents.map((document) => ({ ...document, value: { name: document.name } }));
  const newerNames = listNewerFields(names).filter((field) => field.path.length > 0 && getValueLabel(field));
  const [refused] = listUnknownFields(newerNames, version);
  return refused ? `${version}, whose ${refused.kind} refuses ${getValueLabel(refused)}` : null;
}

/** Returns the reason why the machines that use the file cannot accept the new form, or null. */
function findMachineBlocker(attempt: ConversionAttempt, users: readonly MachineToConvert[]): string | null {
  if (users.length === 0) return 'no machine uses this file, so the Talos version is unknown';
  const unknown = users.find(({ version }) => version === null);
  if (unknown) return `the Talos version of ${unknown.name} is unknown: --offline VERSION sets it`;
  for (const { name, version } of users) {
    const problem = findVersionProblem(attempt, version ?? '');
    if (problem !== null) return `${name} runs Talos ${problem}`;
  }
  const role = getCommonRole(users);
  if (!attempt.subsystem.isForControlPlanes || role === 'controlplane') return null;
  return role === 'worker'
    ? 'it has no effect on workers'
    : 'workers also use this file, and refuse its documents: move it to a file for control planes';
}

function findOnlyFlagBlocker({ subsystem }: ConversionAttempt, only: readonly string[] | null): string | null {
  if (only?.includes(subsystem.name)) return null;
  if (only) return 'it is not in --only';
  const { onRequest, name } = subsystem;
  return onRequest === undefined ? null : `only converted with --only ${name}: ${onRequest}`;
}

const isBlocked = ({ cause }: FileSubsystem): boolean => cause !== null;

/** The two forms conflict, so a subsystem that is blocked in one file is blocked in all merged files. */
function findOtherFileBlocker(
  part: FileSubsystem,
  machineParts: readonly FileSubsystem[],
  { files }: MachineToConvert,
): ConversionBlocker | null {
  const at = (subsystem: FileSubsystem): number => files.indexOf(subsystem.file.file);
  const other = machineParts.find(
    (subsystem) =>
      isBlocked(subsystem) &&
      subsystem.subsystem === part.subsystem &&
      // If both forms may coexist, an earlier file can stay unconverted: the later file still wins, as the new form.
      !(subsystem.subsystem.canCoexist && at(subsystem) < at(part)),
  );
  return other?.cause ?? null;
}

function findOldFormBlocker(
  { documents }: FileSubsystem,
  machineParts: readonly FileSubsystem[],
): ConversionBlocker | null {
  for (const { kind } of documents) {
    const excluded = conflictingPathsByKind[kind] ?? [];
    for (const subsystem of machineParts.filter(isBlocked)) {
      const path = subsystem.places.find((candidate) => excluded.some((other) => isPathWithin(candidate, other)));
      if (path === undefined) continue;
      const reason = `${kind} excludes ${path}, which stays: ${subsystem.cause?.reason}`;
      return { file: subsystem.file.file, reason };
    }
  }
  return null;
}

function hasValueAt(content: unknown, [step, ...more]: readonly string[]): boolean {
  if (step === undefined) return content !== undefined && content !== null && content !== '';
  const value = content instanceof MovedValue ? content.value : content;
  return (
    typeof value === 'object' && value !== null && hasValueAt((value as Record<string, DocumentContent>)[step], more)
  );
}

/** Finds a required field or companion document that none of the machine's files provides. */
function findMissingValueBlocker(
  { documents, file }: FileSubsystem,
  machineParts: readonly FileSubsystem[],
  all: readonly ConvertibleFile[],
): ConversionBlocker | null {
  const newDocuments = machineParts
    .filter((subsystem) => !isBlocked(subsystem))
    .flatMap((subsystem) => subsystem.documents);
  for (const { kind } of documents) {
    const missingKind = requiredKindsByKind[kind]?.find(
      (other) =>
        ![...newDocuments, ...all.flatMap((convertibleFile) => convertibleFile.documents)].some(
          (document) => document.kind === other,
        ),
    );
    if (missingKind !== undefined)
      return { file: file.file, reason: `${kind} needs ${missingKind}: write that by hand first` };
    const same = [
      ...newDocuments.filter((document) => document.kind === kind).map(({ content }) => content),
      ...all.flatMap((convertibleFile) =>
        convertibleFile.documents.filter((document) => document.kind === kind).map(({ value }) => value),
      ),
    ];
    if (same.some((document) => document.enabled === false || document.$patch === 'delete')) continue;
    const missing = requiredFieldsByKind[kind]?.find(
      (path) => !same.some((document) => hasValueAt(document, path.split('.'))),
    );
    if (missing !== undefined)
      return {
        file: file.file,
        reason: `${kind} needs ${missing}, which no file sets: set it in the old form first`,
      };
  }
  return null;
}

/** Blocks the subsystems that depend on blocked ones, and repeats until nothing changes. */
function propagateBlockers(
  parts: readonly FileSubsystem[],
  files: readonly ConvertibleFile[],
  machines: readonly MachineToConvert[],
): void {
  let isSettled = false;
  while (!isSettled) {
    isSettled = true;
    for (const machine of machines) {
      const machineParts = parts.filter(({ file }) => machine.files.includes(file.file));
      const all = files.filter(({ file }) => machine.files.includes(file));
      for (const part of machineParts) {
        if (isBlocked(part)) continue;
        part.cause =
          findOtherFileBlocker(part, machineParts, machine) ??
          findOldFormBlocker(part, machineParts) ??
          findMissingValueBlocker(part, machineParts, all);
        if (isBlocked(part)) isSettled = false;
      }
    }
  }
}

/**
 * Plans the changes to each file. A subsystem is converted in all of a machine's files or in none.
 * @param only - the subsystems that the user named, or null for all
 */
export function planConversion(
  files: readonly FileToConvert[],
  machines: readonly MachineToConvert[],
  only: readonly string[] | null,
): readonly FileConversionPlan[] {
  const unread = files.filter(({ isUnread }) => isUnread);
  const parts = files.flatMap((file): readonly FileSubsystem[] => {
    const users = machines.filter((machine) => machine.files.includes(file.file));
    const unreadFile = unread.find((candidate) => users.some((machine) => machine.files.includes(candidate.file)));
    const other = unreadFile ? { file: unreadFile.file, reason: 'it cannot be read' } : null;
    const before = users.flatMap((machine) => machine.files.slice(0, machine.files.indexOf(file.file)));
    const earlier = files.filter((candidate) => before.includes(candidate.file));
    const after = users.flatMap((machine) => machine.files.slice(machine.files.indexOf(file.file) + 1));
    const later = files.filter((candidate) => after.includes(candidate.file));
    const known = { role: getCommonRole(users), bootsWithUki: areAllBootedWithUki(users) };
    return tryConvertFile(file, known, earlier, later).map((attempt) => {
      const own = (reason: string | null | undefined): ConversionBlocker | null =>
        reason ? { file: file.file, reason } : null;
      const cause =
        own(attempt.isReplaced && attempt.refusals[0]) ??
        own(findOnlyFlagBlocker(attempt, only) ?? file.fixed ?? findTalhelperBlocker(attempt, users)) ??
        findUncertaintyBlocker(attempt, [file, ...earlier, ...later]) ??
        own(file.kept?.[attempt.subsystem.name] ?? findMachineBlocker(attempt, users) ?? attempt.refusals[0]) ??
        other;
      return { ...attempt, file, cause };
    });
  });
  propagateBlockers(parts, files, machines);
  return files.map((file) => {
    const own = parts.filter((part) => part.file === file);
    const staying = own.flatMap(({ subsystem: { name }, cause, isReplaced }) => {
      if (cause === null || isReplaced) return [];
      const isNamed =
        cause.file !== file.file && !files.find((candidate) => candidate.file === cause.file)?.isGenerated;
      return [{ subsystem: name, reason: isNamed ? `${cause.reason} (${cause.file})` : cause.reason }];
    });
    for (const uncertainty of file.uncertainties ?? []) {
      const unseen = listAffectedSubsystems(uncertainty).filter(
        (name) => !staying.some((stayingEntry) => stayingEntry.subsystem === name),
      );
      staying.push(...unseen.map((subsystem) => ({ subsystem, reason: uncertainty.reason })));
    }
    return {
      file: file.file,
      moves: own
        .filter((part) => !isBlocked(part))
        .map(({ subsystem, places, documents }) => ({ subsystem: subsystem.name, places, documents })),
      stays: staying.filter(({ subsystem }) => only === null || only.includes(subsystem)),
    };
  });
}
