import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { convertibleSubsystems } from '../../../source/domain/convert/rules.ts';
import { getEffectTiming } from '../../../source/domain/drift/meaning.ts';
import { listNewerFields, listUnknownFields } from '../../../source/domain/preflight/config-fields.ts';
import {
  findSubstitute,
  fitAdvice,
  listAdvisedSettings,
  nameOldFormOnly,
  nameSetting,
} from '../../../source/domain/talos/setting-advice.ts';
import {
  getOldPlace,
  isOldPlace,
  listNewPlaces,
  listPlaces,
  readSetting,
  type SettingPlace,
} from '../../../source/domain/talos/setting-places.ts';
import {
  conflictingPathsByKind,
  type MachineSetting,
  placesBySetting,
  settingsByMinor,
} from '../../../source/domain/talos/setting-table.ts';

const listNames = (rows: object) => Object.keys(rows) as MachineSetting[];
const moved = Object.values(settingsByMinor).flatMap(listNames);
const oldPaths = moved
  .flatMap(listPlaces)
  .filter(isOldPlace)
  .map(({ path }) => path.join('.'));
const allDocuments = Object.keys(conflictingPathsByKind).map((kind) => ({ kind }));

const toDocument = ({ kind, path }: SettingPlace, leaf: unknown = {}) => ({
  kind,
  name: null,
  value: path.reduceRight((inner, key) => ({ [key]: inner }), leaf) as Record<string, unknown>,
});
const listUnknown = (places: readonly SettingPlace[], minor: string) =>
  listUnknownFields(listNewerFields(places.map((one) => toDocument(one))), `v${minor}.0`).map(({ id }) => id);

describe('the table', () => {
  it.each(Object.entries(settingsByMinor))('has only places that Talos %s publishes', (minor, rows) => {
    const places = [...listNames(placesBySetting).map(getOldPlace), ...listNames(rows).flatMap(listPlaces)];
    expect(listUnknown(places, minor)).toEqual([]);
    expect(listUnknown([{ kind: 'ResolverConfig', path: ['servers'] }], minor)).toEqual(['ResolverConfig.servers']);
  });

  it('has all that convert moves', () => {
    const paths = convertibleSubsystems.flatMap(({ fieldPaths }) => fieldPaths);
    expect(paths.filter((path) => !oldPaths.includes(path))).toEqual([]);
    expect(conflictingPathsByKind.KubeNodeConfig).toEqual(
      convertibleSubsystems.find(({ name }) => name === 'node')?.fieldPaths,
    );
  });

  it.each(moved.filter((one) => listNewPlaces(one).length === 0))('says what to do instead of %s', (setting) => {
    expect(findSubstitute(setting, allDocuments)).toBeDefined();
    expect(findSubstitute(setting, [{ kind: 'HostnameConfig' }])).toBeUndefined();
  });

  it('finds a value in either form', () => {
    const values = listPlaces('etcdImage').map((place) => readSetting([toDocument(place, 'etcd:3')], 'etcdImage'));
    expect(values).toEqual(['etcd:3', 'etcd:3']);
  });

  it('lets a change take effect at the same time in either form, except for files', () => {
    const listTimings = (one: MachineSetting) => listPlaces(one).map((place) => getEffectTiming(place, 'v1.15.0'));
    expect(moved.filter((one) => new Set(listTimings(one)).size > 1)).toEqual(['files']);
  });
});

describe('advice', () => {
  it.each([
    ['nodeLabels', 'v1.14.2', ['KubeNodeConfig'], 'KubeNodeConfig labels'],
    ['nodeLabels', 'v1.14.2', ['KubeletConfig'], 'machine.nodeLabels'],
    ['nodeLabels', 'v1.14.2', null, 'KubeNodeConfig labels (or machine.nodeLabels)'],
    ['nodeLabels', 'v1.13.2', null, 'machine.nodeLabels'],
    ['nodeIp', 'v1.14.2', ['KubeletConfig'], 'KubeNodeConfig nodeIP'],
    ['hostDns', 'v1.13.2', ['ResolverConfig'], 'machine.features.hostDNS'],
    ['hostDns', 'v1.14.2', ['ResolverConfig'], 'ResolverConfig hostDNS'],
    ['tokenIssuer', 'v1.14.2', ['KubeServiceAccountConfig'], 'KubeServiceAccountConfig issuer.issuerURL'],
    ['etcdFlags', 'v1.14.2', null, 'cluster.etcd.extraArgs'],
    ['etcdFlags', 'v1.15.0', ['EtcdMemberConfig'], 'EtcdMemberConfig extraArgs'],
  ] as const)('names %s on %s with %j', (setting, version, kinds, place) => {
    const fitText = (text: string) =>
      fitAdvice(text, () => ({ version, documents: kinds?.map((kind) => ({ kind })) ?? null }));
    expect(fitText(`Check ${nameSetting(setting)}.`)).toBe(`Check ${place}.`);
    expect(fitText(place)).toBe(place);
    expect(fitText(nameOldFormOnly(setting))).toBe(nameOldFormOnly(setting));
  });
});

describe('other code', () => {
  /** These describe or rewrite one form, field by field, or tell its paths from domain names. */
  const exemptPattern =
    /^simulator\/|\/convert\/|\/(?:setting-table|(?:published|announced|hidden|known|renamed)-fields|drift\/(?:compare|merge-patches)|share\/domains|gen-config-inputs)\.ts$/;
  const sources = readdirSync('source', { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file) && !exemptPattern.test(file))
    .map((file) => ({ file, text: readFileSync(`source/${file}`, 'utf8').replace(/^\s*(?:\/\/|\/?\*).*$/gm, '') }));

  const places = moved.flatMap((one) => placesBySetting[one]).filter((place) => /[. ]/.test(place));
  const placePattern = new RegExp(
    `\\b(?:${places.map((one) => one.replace(/[.*]/g, '\\$&').replace(' ', '[ .]')).join('|')})\\b`,
    'g',
  );

  /** Looks in texts, in lists of keys and in regular expressions. */
  const listSpelledPlaces = (code: string) =>
    (
      code
        .replace(/',\s*'/g, '.')
        .replace(/\$\{[^{}]*\}/g, '')
        .replace(/\$\{[^{}]*\}/g, '')
        .match(/'[^'\n]*'|"[^"\n]*"|`[^`]*`|\w+(?:\\\.\w+)+/g) ?? []
    ).flatMap((text) => text.replaceAll('\\', '').match(placePattern) ?? []);

  it('spells out no place of a setting that has moved', () => {
    expect(
      listSpelledPlaces(
        String.raw`f('Set machine.time.', ['cluster', 'etcd'], /machine\.env/, 'KubeNodeConfig labels', cluster.etcd)`,
      ),
    ).toHaveLength(4);
    expect(sources.flatMap(({ file, text }) => listSpelledPlaces(text).map((one) => `${file}: ${one}`))).toEqual([]);
  });

  it('advises only settings that can be fitted to any node', () => {
    const advised = sources.flatMap(({ text }) => text.match(/(?<=nameSetting\(')\w+/g) ?? []) as MachineSetting[];
    expect(advised.length).toBeGreaterThan(30);
    expect(advised.flatMap((one) => listAdvisedSettings(nameSetting(one)))).toEqual(advised);
    expect(advised.filter((one) => findSubstitute(one, allDocuments))).toEqual([]);
  });
});
