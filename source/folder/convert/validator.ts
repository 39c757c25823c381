import { isPlainObject, type PlainObject } from '../../domain/base/plain-object.ts';
import type { MachineToConvert } from '../../domain/convert/plan.ts';
import { convertWholeConfiguration } from '../../domain/convert/result.ts';
import { isPathWithin } from '../../domain/convert/uncertainties.ts';
import type { ConfigDocuments } from '../../domain/drift/difference.ts';
import { isValuePlaceholder } from '../../domain/drift/placeholder-values.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import { stringifyDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { type ValidationTools, validateConfiguration } from '../../talosctl/validate-configuration.ts';
import { type BaseConfigsByRole, generateBaseConfigs, lastLegacyContract } from './generated-base.ts';
import { isMasked } from './masked.ts';

export interface ConversionValidatorTools extends Omit<ValidationTools, 'talosctl'> {
  readonly talosctlFor: (version: string | null) => ValidationTools['talosctl'];
  /** If true, the results are not validated with talosctl. */
  readonly isQuick: boolean;
}

interface MachineConversion {
  readonly machine: MachineToConvert;
  readonly before: ConfigDocuments;
  readonly after: ConfigDocuments;
  readonly moved: readonly string[];
  /** The paths that the machine's files may set in a way that cannot be read. */
  readonly unread: readonly string[];
  /** False if the user changes the files by hand. */
  readonly isWritten: boolean;
  afterOnly(subsystems: readonly string[]): ConfigDocuments;
}

/** Either `unchecked` says why talosctl could not validate the result (null if valid), or `blamed` lists what to skip. */
type ValidationVerdict =
  | { readonly unchecked: string | null }
  | {
      readonly blamed: readonly string[];
      readonly reason: string;
      /** This is talosctl's message if it refuses the configuration even before the conversion. */
      readonly refused?: string | undefined;
    };

export type ConversionValidator = (conversion: MachineConversion) => Promise<ValidationVerdict>;

const hasUnknownValue = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).some(hasUnknownValue)
    : isValuePlaceholder(value) || isMasked(value);

/** Substitutes a made-up cluster's values for those that are encrypted, in a vault, or set by a template. */
function withStandIns(value: unknown, base: unknown, unread: readonly string[], path = ''): unknown {
  if (!isPlainObject(base)) return value === undefined || hasUnknownValue(value) ? (base ?? value) : value;
  if (!isPlainObject(value) && value !== undefined && value !== null) return hasUnknownValue(value) ? base : value;
  const own = isPlainObject(value) ? value : {};
  const childPath = (key: string): string => (path === '' ? key : `${path}.${key}`);
  const missing = Object.keys(base).filter((key) =>
    unread.some(
      (invalidPath) =>
        invalidPath !== '' && (isPathWithin(invalidPath, childPath(key)) || isPathWithin(childPath(key), invalidPath)),
    ),
  );
  const keys = [...new Set([...Object.keys(own), ...missing])];
  return Object.fromEntries(keys.map((key) => [key, withStandIns(own[key], base[key], unread, childPath(key))]));
}

/** Finds by bisection the first subsystem whose conversion makes talosctl refuse the configuration. */
async function findFirstRefusedSubsystem(
  moved: readonly string[],
  isRefused: (only: readonly string[]) => Promise<boolean>,
): Promise<readonly string[]> {
  let good = 0;
  let bad = moved.length;
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    if (await isRefused(moved.slice(0, middle))) bad = middle;
    else good = middle;
  }
  return moved.slice(good, bad);
}

/** Only talosctl 1.14 and newer know this kind. */
const versionProbeDocuments: ConfigDocuments = [
  { kind: 'KubeletConfig', name: null, value: { apiVersion: 'v1alpha1', kind: 'KubeletConfig' } },
];

/** Checks converted configurations with `talosctl validate`, which runs once for each distinct text. */
export function createConversionValidator({
  talosctlFor,
  run,
  signal,
  isQuick,
}: ConversionValidatorTools): ConversionValidator {
  const resultsByText = new Map<string, ReturnType<typeof validateConfiguration>>();
  let bases: Promise<BaseConfigsByRole | null> | undefined;

  async function validate(documents: ConfigDocuments, { version }: MachineToConvert) {
    const talosctl = talosctlFor(version);
    const text = stringifyDocuments(documents.map(({ value }) => value));
    const key = `${talosctl.file}\n${text}`;
    const result = resultsByText.getOrInsertComputed(key, () =>
      validateConfiguration(text, null, { talosctl, run, signal }),
    );
    const errors = await result;
    // Line numbers are removed: they refer to a merged text that the user never sees, and shift with each conversion.
    return 'problem' in errors
      ? errors
      : errors.map((error) => ({ ...error, reason: error.reason.replace(/;? ?\(?line \d+.*/, '') }));
  }

  async function listErrors(documents: ConfigDocuments, machine: MachineToConvert) {
    const result = await validate(documents, machine);
    return 'problem' in result ? [] : result;
  }

  const isTooOldFor = async (machine: MachineToConvert): Promise<boolean> =>
    hasFeature('allDocuments', machine.version) === true &&
    (await listErrors(versionProbeDocuments, machine)).some((error) => error.isUnknown);

  async function fillUnknownValues(conversion: MachineConversion): Promise<MachineConversion> {
    const { machine, moved, unread } = conversion;
    const tools = { talosctl: talosctlFor(machine.version), run, signal };
    // If no stand-in values can be generated, talosctl also refuses the old configuration, and the verdict says so.
    bases ??= generateBaseConfigs(lastLegacyContract, null, tools).catch(() => null);
    const baseConfigs = await bases;
    const findMain = (documents: ConfigDocuments = []) => documents.find(({ kind }) => kind === 'v1alpha1');
    const before = conversion.before.map((own) => {
      if (own !== findMain(conversion.before)) return own;
      const value = withStandIns(own.value, findMain(baseConfigs?.[machine.role ?? 'controlplane'])?.value, unread);
      // Stand-ins for control plane values are added too, because some folders give control plane secrets to workers.
      return { ...own, value: withStandIns(value, findMain(baseConfigs?.controlplane)?.value, []) as PlainObject };
    });
    const afterOnly = (only: readonly string[]): ConfigDocuments => convertWholeConfiguration(machine, before, only);
    return { ...conversion, before, after: afterOnly(moved), afterOnly };
  }

  async function blame(conversion: MachineConversion, reasons: readonly string[]): Promise<ValidationVerdict> {
    const { machine, before, moved, afterOnly, isWritten } = conversion;
    const known = (await listErrors(before, machine)).map(({ reason }) => reason);
    const newReason = reasons.find((reason) => !known.includes(reason));
    if (newReason) {
      const isRefused = async (only: readonly string[]): Promise<boolean> =>
        (await listErrors(afterOnly(only), machine)).some(({ reason }) => reason === newReason);
      const reason = `talosctl refuses the new form for ${machine.name}: ${newReason}`;
      return { blamed: await findFirstRefusedSubsystem(moved, isRefused), reason };
    }
    // If talosctl already refused the old configuration, the new one cannot be verified, as one error can hide others.
    if (hasUnknownValue(before)) return { unchecked: `it has values that another program fills in: ${reasons[0]}` };
    // This was merged from the patches without the folder's tool, so the error need not be in what that generates.
    if (machine.program !== undefined)
      return { unchecked: `its configuration could not be rebuilt without ${machine.program}: ${reasons[0]}` };
    const reason = `talosctl refuses the configuration of ${machine.name} even before the conversion: ${reasons[0]}`;
    return isWritten ? { blamed: moved, reason, refused: reasons[0] } : { unchecked: reason };
  }

  return async (given) => {
    if (isQuick) return { unchecked: 'not checked yet' };
    const isPartial = hasUnknownValue(given.before) || given.unread.length > 0;
    const firstResult = await validate(given.after, given.machine);
    if ('problem' in firstResult) return { unchecked: firstResult.problem };
    const conversion = isPartial && firstResult.length > 0 ? await fillUnknownValues(given) : given;
    const { machine, after } = conversion;
    const result = await validate(after, machine);
    if ('problem' in result) return { unchecked: result.problem };
    if ((await isTooOldFor(machine)) && result.every((error) => error.isUnknown))
      return { unchecked: 'this talosctl is older than 1.14: install a newer one to check the result' };
    const reasons = result.map(({ reason }) => reason);
    return reasons.length === 0 ? { unchecked: null } : blame(conversion, reasons);
  };
}
