import { describe, expect, it } from 'vitest';
import { convertibleSubsystems } from '../../../source/domain/convert/rules.ts';
import { conversionCases, conversionFixture, digestsOf, exampleNames } from '../../helpers/conversion-cases.ts';

interface Recording {
  /** What Talos sees differently afterwards, each with the first case that shows it. */
  readonly changes: Readonly<Record<string, string>>;
  readonly digests: Readonly<Record<string, string>>;
}

const recorded = conversionFixture('talos-1.14.yaml') as Readonly<Record<string, Recording>>;
const cases = new Map(exampleNames.map((name) => [name, conversionCases(name)]));

/** All that may change. The manual names those that a user can notice. */
const accepted: Readonly<Record<string, RegExp>> = {
  'a document cannot have the name that Talos gives to the old form':
    /^(?:CRICustomizationConfigs|DiscoveryServiceConfigs)\[0\]\.Name: (?:customization → custom|legacy → default)$/,
  'the disk is named by an expression':
    /^Machine\.Install\.(?:Disk: \/dev\/sda → \(none\)|DiskMatchExpression: \(none\) → disk\.dev_path == "\/dev\/sda")$/,
  'a file forbids anonymous access instead of a flag':
    /^(?:K8sAPIServerConfig\.UseAuthenticationConfig: .* → true|K8sAuthenticationConfig\.Configuration\{anonymous\}\{enabled\}: .* → false)$/,
  'the API server always gets the trusted certificates of the machine':
    /^K8sAPIServerConfig\.ExtraVolumes\[0\]\.\w+: \(none\) → /,
  'kube-proxy reads a file instead of flags': /^K8sProxyConfig\.UseConfigFile: \(none\) → true$/,
  'an address or route names its interface by the alias, which Talos looks up when it applies them':
    /^Net\.(?:AddressSpecs\{configuration\/(?:eth0|netaabbcc000000)\/10\.0\.0\.7\/24\}|RouteSpecs\S*OutLinkName: eth0 → netaabbcc000000$)/,
  'a bond has no primary interface in either form': /\.BondMaster\.PrimaryIndex: 0x0 → \(none\)$/,
  'interfaces that are not listed stay down, which is why the user has to ask for them':
    /^Net\.(?:Link|Operator)Specs\{default\/[^}]*\}\S*: .* → \(none\)$/,
};

describe('the meaning of converted settings, as Talos 1.14 reads them', () => {
  it.each(exampleNames)('%s still converts to the recorded output', (name) => {
    expect(digestsOf(cases.get(name) ?? []), 'The rule or its example changed: record it again').toEqual(
      recorded[name]?.digests,
    );
  });

  it('is the same before and after, with each setting present, absent, empty and in a patch', () => {
    const changes = Object.entries(recorded).flatMap(([name, one]) =>
      Object.entries(one.changes)
        .filter(([change]) => !Object.values(accepted).some((pattern) => pattern.test(change)))
        .map(([change, where]) => `${name}, ${where}: ${change}`),
    );
    expect(changes).toEqual([]);
  });

  it('is recorded for every field that a rule converts', () => {
    const moved = [...cases.values()].flat().flatMap(({ plans }) => plans.flatMap(({ moves }) => moves));
    const places = new Set(moved.flatMap((move) => move.places));
    expect(convertibleSubsystems.flatMap(({ fieldPaths }) => fieldPaths).filter((place) => !places.has(place))).toEqual(
      [],
    );
  });
});
