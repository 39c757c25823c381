import { getMinorVersion, isFrom } from '../minors.ts';
import { unknownDocuments } from '../preflight/documents.ts';
import { type Attempt, attemptsFor, type FolderFile } from './convert-file.ts';
import { type Doubt, isInDoubt, isWithin, subsystemsIn } from './doubts.ts';
import { type Content, Moved } from './old-form.ts';
import { excludedBy, neededBy, requiredKindsByKind } from './rules.ts';
import type { ConvertedRole, NewDocument } from './subsystem.ts';

export interface ConvertedMachine {
  readonly name: string;
  readonly role: ConvertedRole | null;
  /** The Talos version that the machine runs, or null if unknown. */
  readonly version: string | null;
  /** This is true for systemd-boot, false for GRUB, and undefined if the machine did not report it. */
  readonly bootsWithUki?: boolean | undefined;
  /** The machine's configuration is merged from these files, in this order. */
  readonly files: readonly string[];
  /** The program that generates the configuration from the files, if it is not talosctl. */
  readonly program?: string;
}

export interface PlannedFile extends FolderFile {
  readonly uncertainties?: readonly Doubt[];
  /** A program generates the file, so its name means nothing to the user. */
  readonly isGenerated?: true;
}

export interface Move {
  readonly subsystem: string;
  /** These field paths are removed from the main document. */
  readonly places: readonly string[];
  readonly documents: readonly NewDocument[];
}

export interface Stay {
  readonly subsystem: string;
  readonly reason: string;
}

export interface FilePlan {
  readonly file: string;
  readonly moves: readonly Move[];
  readonly stays: readonly Stay[];
}

interface Part extends Attempt {
  readonly file: FolderFile;
  /** The reason why the subsystem cannot be converted and the file responsible, or null if none is known yet. */
  cause: Cause | null;
}

interface Cause {
  readonly file: string;
  readonly reason: string;
}

/** The last talhelper uses the Talos 1.14.0-alpha.2 library, which lacks most new documents or has early forms of them. */
const newInTalhelper = ['SysctlConfig', 'SysfsConfig', 'ImageCacheConfig'];

function findTalhelperBlocker({ documents }: Attempt, users: readonly ConvertedMachine[]): string | null {
  if (!users.some(({ program }) => program === 'talhelper')) return null;
  const kinds = documents.map(({ kind }) => kind).filter((kind) => !newInTalhelper.includes(kind));
  const hasNewField = documents.some(({ kind, content }) => kind === 'ResolverConfig' && content.hostDNS);
  return hasNewField || unknownDocuments(kinds, 'v1.13.0').length > 0
    ? 'talhelper does not support the new form and is no longer maintained: move to topf or talstomize first'
    : null;
}

function findUncertaintyBlocker(one: Attempt, files: readonly PlannedFile[]): Cause | null {
  for (const { file, uncertainties: doubts } of files) {
    const doubt = doubts?.find((candidate) => isInDoubt(one, candidate));
    if (doubt) return { file, reason: doubt.reason };
  }
  return null;
}

/** Returns null if the machines have different roles or a role is unknown. */
function getCommonRole(users: readonly ConvertedMachine[]): ConvertedRole | null {
  const roles = new Set(users.map(({ role }) => role));
  return roles.size === 1 ? ([...roles][0] ?? null) : null;
}

function allBootWithUki(users: readonly ConvertedMachine[]): boolean | null {
  if (users.some(({ bootsWithUki }) => bootsWithUki === false)) return false;
  return users.every(({ bootsWithUki }) => bootsWithUki) || null;
}

/** Returns the reason why the machines that use the file cannot accept the new form, or null. */
function findMachineBlocker({ subsystem, documents }: Attempt, users: readonly ConvertedMachine[]): string | null {
  if (users.length === 0) return 'no machine uses this file, so the Talos version is unknown';
  const unknown = users.find(({ version }) => version === null);
  if (unknown) return `the Talos version of ${unknown.name} is unknown: --offline VERSION sets it`;
  const kinds = documents.map(({ kind }) => kind);
  for (const { name, version } of users) {
    const [kind] = unknownDocuments(kinds, version);
    const isOld = subsystem.since !== undefined && isFrom(subsystem.since, version) === false;
    const talos = `${name} runs Talos ${getMinorVersion(version ?? '') ?? version}`;
    if (kind !== undefined) return `${talos}, which does not know ${kind}`;
    if (isOld) return `${talos}, and this needs ${subsystem.since}`;
  }
  const role = getCommonRole(users);
  if (!subsystem.isForControlPlanes || role === 'controlplane') return null;
  return role === 'worker'
    ? 'it has no effect on workers'
    : 'workers also use this file, and refuse its documents: move it to a file for control planes';
}

function findOnlyFlagBlocker({ subsystem }: Attempt, only: readonly string[] | null): string | null {
  if (only?.includes(subsystem.name)) return null;
  if (only) return 'it is not in --only';
  const { onRequest, name } = subsystem;
  return onRequest === undefined ? null : `only converted with --only ${name}: ${onRequest}`;
}

const stays = ({ cause }: Part): boolean => cause !== null;

/** The two forms conflict, so a subsystem that is blocked in one file is blocked in all merged files. */
function findOtherFileBlocker(part: Part, its: readonly Part[], { files }: ConvertedMachine): Cause | null {
  const at = (one: Part): number => files.indexOf(one.file.file);
  const other = its.find(
    (one) =>
      stays(one) &&
      one.subsystem === part.subsystem &&
      // If both forms may coexist, an earlier file is no blocker, because the new form and the later file both win.
      !(one.subsystem.canCoexist && at(one) < at(part)),
  );
  return other?.cause ?? null;
}

function findOldFormBlocker({ documents }: Part, its: readonly Part[]): Cause | null {
  for (const { kind } of documents) {
    const excluded = excludedBy[kind] ?? [];
    for (const one of its.filter(stays)) {
      const place = one.places.find((candidate) => excluded.some((other) => isWithin(candidate, other)));
      if (place === undefined) continue;
      const reason = `${kind} excludes ${place}, which stays: ${one.cause?.reason}`;
      return { file: one.file.file, reason };
    }
  }
  return null;
}

function has(content: unknown, [step, ...more]: readonly string[]): boolean {
  if (step === undefined) return content !== undefined && content !== null && content !== '';
  const value = content instanceof Moved ? content.value : content;
  return typeof value === 'object' && value !== null && has((value as Record<string, Content>)[step], more);
}

/** Finds a required field or companion document that none of the machine's files provides. */
function findMissingValueBlocker(
  { documents, file }: Part,
  its: readonly Part[],
  all: readonly FolderFile[],
): Cause | null {
  const made = its.filter((one) => !stays(one)).flatMap((one) => one.documents);
  for (const { kind } of documents) {
    const alone = requiredKindsByKind[kind]?.find(
      (other) => ![...made, ...all.flatMap((one) => one.documents)].some((one) => one.kind === other),
    );
    if (alone !== undefined) return { file: file.file, reason: `${kind} needs ${alone}: write that by hand first` };
    const same = [
      ...made.filter((one) => one.kind === kind).map(({ content }) => content),
      ...all.flatMap((one) => one.documents.filter((one) => one.kind === kind).map(({ value }) => value)),
    ];
    if (same.some((one) => one.enabled === false || one.$patch === 'delete')) continue;
    const missing = neededBy[kind]?.find((place) => !same.some((one) => has(one, place.split('.'))));
    if (missing !== undefined)
      return {
        file: file.file,
        reason: `${kind} needs ${missing}, which no file sets: set it in the old form first`,
      };
  }
  return null;
}

/** Blocks the subsystems that depend on blocked ones, and repeats until nothing changes. */
function settle(parts: readonly Part[], files: readonly FolderFile[], machines: readonly ConvertedMachine[]): void {
  let isSettled = false;
  while (!isSettled) {
    isSettled = true;
    for (const machine of machines) {
      const its = parts.filter(({ file }) => machine.files.includes(file.file));
      const all = files.filter(({ file }) => machine.files.includes(file));
      for (const part of its) {
        if (stays(part)) continue;
        part.cause =
          findOtherFileBlocker(part, its, machine) ??
          findOldFormBlocker(part, its) ??
          findMissingValueBlocker(part, its, all);
        if (stays(part)) isSettled = false;
      }
    }
  }
}

/**
 * Plans the changes to each file. A subsystem is converted in all of a machine's files or in none.
 * @param only - the subsystems that the user named, or null for all
 */
export function planConversion(
  files: readonly PlannedFile[],
  machines: readonly ConvertedMachine[],
  only: readonly string[] | null,
): readonly FilePlan[] {
  const unread = files.filter(({ isUnread }) => isUnread);
  const parts = files.flatMap((file): readonly Part[] => {
    const users = machines.filter((machine) => machine.files.includes(file.file));
    const open = unread.find((one) => users.some((machine) => machine.files.includes(one.file)));
    const other = open ? { file: open.file, reason: 'it cannot be read' } : null;
    const before = users.flatMap((machine) => machine.files.slice(0, machine.files.indexOf(file.file)));
    const earlier = files.filter((one) => before.includes(one.file));
    const after = users.flatMap((machine) => machine.files.slice(machine.files.indexOf(file.file) + 1));
    const later = files.filter((one) => after.includes(one.file));
    const known = { role: getCommonRole(users), bootsWithUki: allBootWithUki(users) };
    return attemptsFor(file, known, earlier, later).map((one) => {
      const own = (reason: string | null | undefined): Cause | null => (reason ? { file: file.file, reason } : null);
      const cause =
        own(findOnlyFlagBlocker(one, only) ?? file.fixed ?? findTalhelperBlocker(one, users)) ??
        findUncertaintyBlocker(one, [file, ...earlier, ...later]) ??
        own(file.kept?.[one.subsystem.name] ?? findMachineBlocker(one, users) ?? one.refusals[0]) ??
        other;
      return { ...one, file, cause };
    });
  });
  settle(parts, files, machines);
  return files.map((file) => {
    const own = parts.filter((part) => part.file === file);
    const staying = own.flatMap(({ subsystem: { name }, cause }) => {
      if (cause === null) return [];
      const isNamed = cause.file !== file.file && !files.find((one) => one.file === cause.file)?.isGenerated;
      return [{ subsystem: name, reason: isNamed ? `${cause.reason} (${cause.file})` : cause.reason }];
    });
    for (const doubt of file.uncertainties ?? []) {
      const unseen = subsystemsIn(doubt).filter((name) => !staying.some((one) => one.subsystem === name));
      staying.push(...unseen.map((subsystem) => ({ subsystem, reason: doubt.reason })));
    }
    return {
      file: file.file,
      moves: own
        .filter((part) => !stays(part))
        .map(({ subsystem, places, documents }) => ({ subsystem: subsystem.name, places, documents })),
      stays: staying.filter(({ subsystem }) => only === null || only.includes(subsystem)),
    };
  });
}
