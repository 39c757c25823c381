import { isPlainObject } from '../base/plain-object.ts';
import { type MachineSetting, placesBySetting } from './setting-table.ts';

export interface SettingPlace {
  /** "v1alpha1" for the old form. */
  readonly kind: string;
  readonly path: readonly string[];
}

export type SettingDocuments = readonly { readonly kind: string; readonly value?: unknown }[];

export const settingByComponent = {
  'kube-apiserver': 'apiServer',
  'kube-controller-manager': 'controllerManager',
  'kube-scheduler': 'scheduler',
  'kube-proxy': 'proxy',
  kubelet: 'kubelet',
} as const;

function parsePlace(text: string): SettingPlace {
  const [kind = '', path] = /^[a-z]/.test(text) ? ['v1alpha1', text] : text.split(' ');
  return { kind, path: path?.split('.') ?? [] };
}

export const isOldPlace = ({ kind }: SettingPlace): boolean => kind === 'v1alpha1';

/** The old form comes first. */
export const listPlaces = (setting: MachineSetting): readonly SettingPlace[] =>
  placesBySetting[setting].map(parsePlace);

export const getOldPlace = (setting: MachineSetting): SettingPlace => parsePlace(placesBySetting[setting][0]);

export const listNewPlaces = (setting: MachineSetting): readonly SettingPlace[] =>
  listPlaces(setting).filter((place) => !isOldPlace(place));

/** Returns the place in the setting's document if the configuration has one, or else the old one. */
export const findUsedPlace = (documents: SettingDocuments, setting: MachineSetting): SettingPlace =>
  listNewPlaces(setting).find(({ kind }) => documents.some((document) => document.kind === kind)) ??
  getOldPlace(setting);

export const readPlace = (documents: SettingDocuments, { kind, path }: SettingPlace): unknown =>
  path.reduce(
    (value, key) => (isPlainObject(value) ? value[key] : undefined),
    documents.find((document) => document.kind === kind)?.value,
  );

export const readOldSetting = (documents: SettingDocuments, setting: MachineSetting): unknown =>
  readPlace(documents, getOldPlace(setting));

/** Reads a setting that has the same shape in each form. A document wins, as in Talos. */
export const readSetting = (documents: SettingDocuments, setting: MachineSetting): unknown =>
  listPlaces(setting)
    .map((place) => readPlace(documents, place))
    .findLast((value) => value != null && value !== '');

/** The old form says `disabled: true`, and a document `enabled: false`. */
export const isSwitchedOff = (documents: SettingDocuments, setting: MachineSetting): boolean =>
  listPlaces(setting).some((place) => {
    const section = readPlace(documents, place);
    return isPlainObject(section) && (isOldPlace(place) ? section.disabled === true : section.enabled === false);
  });

/** Writes a field as the patterns below expect it, without list entries. */
export const formatFieldKey = ({ kind, path }: { readonly kind: string; readonly path: readonly unknown[] }): string =>
  `${kind} ${path.filter((step) => typeof step === 'string').join('.')}`;

function toFieldExpression({ kind, path }: SettingPlace): string {
  return `${kind} ${path.map((key) => (key === '*' ? '.+' : RegExp.escape(key))).join('\\.')}`.trimEnd();
}

/** Matches the fields at or below these places, written as "v1alpha1 machine.time.servers" or "TimeSyncConfig ntp". */
export const matchPlaces = (...places: readonly SettingPlace[]): RegExp =>
  new RegExp(`^(?:${places.map(toFieldExpression).join('|')})\\b`);

export const matchSettings = (...settings: readonly MachineSetting[]): RegExp =>
  matchPlaces(...settings.flatMap(listPlaces));

export const matchImages = (...components: readonly MachineSetting[]): RegExp =>
  matchPlaces(...components.flatMap(listPlaces).map(({ kind, path }) => ({ kind, path: [...path, 'image'] })));

/** Also matches a whole document or section that may hold one of the settings. */
export function matchSettingsOrParents(...settings: readonly MachineSetting[]): RegExp {
  const parents = settings
    .flatMap(listPlaces)
    .flatMap((place) => place.path.map((_, at) => ({ ...place, path: place.path.slice(0, at) })))
    .filter((place) => !isOldPlace(place) || place.path.length > 1)
    .map((place) => `^${toFieldExpression(place)} ?$`);
  return new RegExp([matchSettings(...settings).source, ...parents].join('|'));
}
