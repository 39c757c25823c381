import { compareMinors, getMinorVersion } from './minor-versions.ts';
import { listNewPlaces, readOldSetting, type SettingDocuments } from './setting-places.ts';
import {
  conflictingPathsByKind,
  type MachineSetting,
  placesBySetting,
  settingsByMinor,
  substituteBySetting,
} from './setting-table.ts';
import { firstMinorWith } from './talos-features.ts';

// A rule writes its advice with `nameSetting`, without knowing the node. `fitAdvice` then puts in the node's places.

/** What is known of the configuration that advice is about. */
export interface AdvisedConfig {
  readonly version: string | null;
  /** Null if they have not been read. Their kinds are enough. */
  readonly documents: SettingDocuments | null;
}

/** These share their old path with another setting, so their names say which is meant. */
const nameBySetting: Readonly<Partial<Record<MachineSetting, string>>> = {
  tokenIssuer: `URL in ${placesBySetting.tokenIssuer[0]}`,
  authentication: `the authentication flags of ${placesBySetting.authentication[0]}`,
  secretsEncryption: placesBySetting.secretsEncryption.slice(0, 2).join(' and '),
};

/** The setting's name in the old form. */
export const nameSetting = (setting: MachineSetting): string => nameBySetting[setting] ?? placesBySetting[setting][0];

/** For advice that holds only for the old form. `fitAdvice` leaves it alone. */
export const nameOldFormOnly = (setting: MachineSetting): string => `.${placesBySetting[setting][0]}`;

const nameNewPlaces = (setting: MachineSetting): string =>
  listNewPlaces(setting)
    .map(({ kind, path }) => `${kind} ${path.join('.')}`.trimEnd())
    .join(' or ');

/** For advice that cannot know the configuration. */
export const nameBothForms = (setting: MachineSetting): string =>
  `${nameNewPlaces(setting)} (or ${nameSetting(setting)})`;

const isOldFormRefused = (setting: MachineSetting, documents: SettingDocuments): boolean =>
  Object.entries(conflictingPathsByKind).some(
    ([kind, paths]) =>
      paths.some((path) => `${placesBySetting[setting][0]}.`.startsWith(`${path}.`)) &&
      documents.some((document) => document.kind === kind),
  );

/** Returns what to do instead, if these documents rule out a setting that has no successor. */
export const findSubstitute = (setting: MachineSetting, documents: SettingDocuments): string | undefined =>
  isOldFormRefused(setting, documents) ? substituteBySetting[setting] : undefined;

/** Names the place that the configuration uses. If it uses none, that is the old one, which Talos then accepts. */
export function nameUsedPlace(setting: MachineSetting, { version, documents }: AdvisedConfig): string {
  const minor = getMinorVersion(version ?? '');
  const isBefore = (other: string): boolean => minor !== null && compareMinors(minor, other) < 0;
  const places = listNewPlaces(setting);
  const isTooNew = Object.entries(settingsByMinor).some(([since, rows]) => setting in rows && isBefore(since));
  if (places.length === 0 || isTooNew) return nameSetting(setting);
  // Older versions generate the old form.
  if (!documents)
    return minor === null || isBefore(firstMinorWith.allDocuments) ? nameSetting(setting) : nameBothForms(setting);
  if (isOldFormRefused(setting, documents)) return nameNewPlaces(setting);
  if (!places.some(({ kind }) => documents.some((document) => document.kind === kind))) return nameSetting(setting);
  return readOldSetting(documents, setting) == null ? nameNewPlaces(setting) : nameBothForms(setting);
}

/** Of two settings with one name, the first in the table counts. */
const settingByName = new Map(
  (Object.keys(placesBySetting) as MachineSetting[]).toReversed().map((setting) => [nameSetting(setting), setting]),
);

/** A name in the brackets of `nameBothForms` is taken with them, so it is not fitted twice. */
const namePattern = new RegExp(
  String.raw`(?:\(or )?(?<![\w.])(?:${Object.values(nameBySetting).join('|')}|(?:machine|cluster)(?:\.[\w*]+)+)`,
  'g',
);

export const listAdvisedSettings = (advice: string): readonly MachineSetting[] =>
  (advice.match(namePattern) ?? []).flatMap((name) => settingByName.get(name) ?? []);

export const fitAdvice = (advice: string, getConfig: (setting: MachineSetting) => AdvisedConfig): string =>
  advice.replace(namePattern, (name) => {
    const setting = settingByName.get(name);
    return setting ? nameUsedPlace(setting, getConfig(setting)) : name;
  });
