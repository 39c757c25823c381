import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { isPlainObject, type PlainObject } from '../../source/domain/base/plain-object.ts';
import { type FileConversionPlan, planConversion } from '../../source/domain/convert/plan.ts';
import { applyConversionPlan } from '../../source/domain/convert/result.ts';
import type { ConfigDocument } from '../../source/domain/drift/difference.ts';

type Path = readonly (string | number)[];
type Documents = readonly ConfigDocument[];

interface Example {
  readonly only?: readonly string[];
  /** New documents that the first file has already. */
  readonly documents?: readonly PlainObject[];
  readonly machine?: PlainObject;
  readonly cluster?: PlainObject;
}

/** The files of one machine, in the order in which they are merged. */
export interface ConversionCase {
  /** The setting that is varied; "all" for the example as a whole. */
  readonly setting: string;
  readonly variant: string;
  readonly before: readonly Documents[];
  readonly after: readonly Documents[];
  readonly plans: readonly FileConversionPlan[];
}

export const conversionFixture = (name: string): unknown =>
  parse(readFileSync(new URL(`../fixtures/convert/${name}`, import.meta.url), 'utf8'));

const { base, examples } = conversionFixture('examples.yaml') as {
  base: PlainObject;
  examples: Record<string, Example>;
};

export const exampleNames = Object.keys(examples);

const overlay = (under: unknown, over: unknown): unknown =>
  isPlainObject(under) && isPlainObject(over)
    ? {
        ...under,
        ...Object.fromEntries(Object.entries(over).map(([key, one]) => [key, overlay(under[key], one)])),
      }
    : over;

function settingsIn(value: unknown, path: Path = []): readonly (readonly [Path, unknown])[] {
  const children = Array.isArray(value) ? [...value.entries()] : Object.entries(isPlainObject(value) ? value : {});
  return [
    ...(path.length > 1 && typeof path.at(-1) === 'string' ? [[path, value] as const] : []),
    ...children.flatMap(([step, one]) => settingsIn(one, [...path, step])),
  ];
}

/** undefined removes the setting. */
function withValue(within: unknown, [step, ...more]: Path, value: unknown): unknown {
  if (step === undefined) return value;
  if (Array.isArray(within)) return within.map((one, at) => (at === step ? withValue(one, more, value) : one));
  const fields = isPlainObject(within) ? within : {};
  const entries = Object.entries({ ...fields, [step]: withValue(fields[step], more, value) });
  return Object.fromEntries(entries.filter(([, one]) => one !== undefined));
}

function emptied(value: unknown): unknown {
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'object') return Array.isArray(value) ? [] : {};
  return typeof value === 'number' ? 0 : '';
}

/** Each setting absent, empty (a switch: the other way) and without a value; and, outside lists, in another file than the rest. */
function variantsOf(settings: PlainObject): readonly (readonly [string, string, readonly unknown[]])[] {
  const whole = overlay(base, settings);
  const bare = overlay(base, {
    machine: withValue({}, ['type'], (whole as { machine: PlainObject }).machine.type),
  });
  const ofOne = ([path, value]: readonly [Path, unknown]) => {
    const rest = withValue(whole, path, undefined);
    const empty = withValue(whole, path, emptied(value));
    const alone = withValue({}, path, value);
    return Object.entries({
      absent: [rest],
      empty: [empty],
      null: [withValue(whole, path, null)],
      ...(path.every((step) => typeof step === 'string') && {
        'in a patch': [rest, alone],
        'before the rest': [overlay(bare, alone), withValue(settings, path, undefined)],
        'emptied by a patch': [whole, withValue({}, path, emptied(value))],
        'filled by a patch': [empty, alone],
      }),
    }).map(([variant, files]) => [path.join('.'), variant, files] as const);
  };
  return [
    ['all', 'present', [whole]],
    ['all', 'in a patch', [bare, settings]],
    ['all', 'twice', [whole, settings]],
    ...settingsIn(settings)
      .filter(([path]) => !(path[0] === 'machine' && ['type', 'ca'].includes(String(path[1]))))
      .flatMap(ofOne),
  ];
}

/** An example and its variants, each with what the rules make of it. */
export function conversionCases(name: string): readonly ConversionCase[] {
  const { only = [name], documents = [], ...settings } = examples[name] ?? {};
  const role = settings.machine?.type === 'worker' ? 'worker' : 'controlplane';
  const present = documents.map((one) => ({
    kind: String(one.kind),
    name: typeof one.name === 'string' ? one.name : null,
    value: { apiVersion: 'v1alpha1', ...one },
  }));
  return variantsOf(settings).map(([setting, variant, mains]) => {
    const files = mains.map((value, at) => ({
      file: `${at}.yaml`,
      documents: [{ kind: 'v1alpha1', name: null, value: value as PlainObject }, ...(at === 0 ? present : [])],
    }));
    const machine = {
      name: 'quince',
      role,
      version: 'v1.14.0',
      files: files.map(({ file }) => file),
    } as const;
    const plans = planConversion(files, [machine], only);
    const before = files.map((file) => file.documents);
    const after = before.map((one, at) => applyConversionPlan(one, plans[at] ?? { moves: [] }));
    return { setting, variant, before, after, plans };
  });
}

/** For each setting, a digest of the files of all its variants, before and after. */
export function digestsOf(cases: readonly ConversionCase[]): Record<string, string> {
  const digest = (setting: string): string =>
    createHash('sha256')
      .update(
        JSON.stringify(cases.filter((one) => one.setting === setting).map(({ before, after }) => [before, after])),
      )
      .digest('hex')
      .slice(0, 8);
  return Object.fromEntries([...new Set(cases.map(({ setting }) => setting))].map((one) => [one, digest(one)]));
}
