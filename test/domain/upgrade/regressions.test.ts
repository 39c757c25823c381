import { describe, expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../../source/domain/base/loaded.ts';
import type { FactValues, NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { MachineConfigSummary } from '../../../source/domain/preflight/survey.ts';
import type { UpgradeTarget } from '../../../source/domain/talos/image-reference.ts';
import { getMinorVersion } from '../../../source/domain/talos/minor-versions.ts';
import { builtInRegressions } from '../../../source/domain/talos/regressions.ts';
import { builtInReleases, extendReleases, findLatestStablePatch } from '../../../source/domain/talos/releases.ts';
import type { SchematicEdit } from '../../../source/domain/talos/schematic-change.ts';
import { compareVersions } from '../../../source/domain/talos/versions.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { listBrokenSubjects } from '../../../source/domain/upgrade/regressions.ts';
import { addExtension, removed } from '../../helpers/extensions.ts';
import { denied, type FactOverrides, homelabNode, ok, schematic } from '../../helpers/nodes.ts';
import { checkOf, type InputOptions, makeInput, readSurvey } from '../../helpers/plans.ts';
import { releases as inAugust } from '../../helpers/releases.ts';

const releases = { ...inAugust, regressions: builtInRegressions };
const otherSchematic = 'f'.repeat(64);
const iscsi = 'regression/siderolabs/extensions#1182/v1.13.8';
const iscsiUnknown = 'regression-unknown/siderolabs/extensions#1182/v1.13.8';

const running = (talosVersion: string, architecture = 'amd64') => ({
  ...(getLastValue(homelabNode('ryzen').facts.version) as FactValues['version']),
  talosVersion,
  architecture,
});

const node = (
  version: string,
  extensions: readonly string[],
  facts: FactOverrides = {},
  name: 'ryzen' | 'intel' | 'm1mac' = 'ryzen',
) =>
  homelabNode(name, {
    version: running(version),
    kubernetesVersion: 'v1.33.1',
    extensions: { schematic, list: extensions.map((one) => ({ name: one, version: 'v1' })) },
    ...facts,
  });

const configured = (more: Partial<MachineConfigSummary>): InputOptions => ({
  survey: { configuration: ok({ ...(getLastValue(readSurvey().configuration) as MachineConfigSummary), ...more }) },
});

function check(nodes: readonly NodeRecord[], to: string | UpgradeTarget, options: InputOptions = {}) {
  const target = typeof to === 'string' ? { version: to, image: null } : to;
  const input = makeInput({ releases, nodes, ...options, choices: { target, ...options.choices } });
  const path = checkOf(buildUpgradePlan(input), 'path');
  return { ...path, findings: path.findings.filter(({ topics }) => topics?.[0]?.id.startsWith('regression')) };
}

const warnings = (...args: Parameters<typeof check>) => check(...args).findings.map(({ topics }) => topics?.[0]?.id);

describe('a release with a known regression', () => {
  it('gets one warning that names the nodes, the effect, the source and the fix', () => {
    const nodes = [
      node('v1.13.7', ['amd-ucode', 'iscsi-tools']),
      node('v1.13.7', [], {}, 'intel'),
      node('v1.13.6', ['iscsi-tools'], {}, 'm1mac'),
    ];
    const table = extendReleases(releases, [{ minor: '1.13', latest: 'v1.13.11' }]);
    expect(check(nodes, 'v1.13.8', { releases: table })).toMatchObject({
      status: 'warning',
      findings: [
        {
          concerns: ['192.168.1.101', '192.168.1.103'],
          reason: `v1.13.8 breaks iscsi-tools on ryzen, m1mac: ${builtInRegressions[0]?.effect} (siderolabs/extensions#1182)`,
          remedy: 'use v1.13.11 instead; the fix came in v1.13.9',
        },
      ],
    });
  });

  it.each([
    ['v1.13.6', 'v1.13.7', ['iscsi-tools'], []],
    ['v1.13.7', 'v1.13.8', ['iscsi-tools'], [iscsi]],
    ['v1.13.7', 'v1.13.8', ['util-linux-tools'], []],
    ['v1.13.7', 'v1.13.9', ['iscsi-tools'], []],
    ['v1.13.8', 'v1.13.9', ['iscsi-tools'], []],
    ['v1.13.9', 'v1.13.8', ['iscsi-tools'], [iscsi]],
    ['v1.11.6', 'v1.13.8', ['iscsi-tools'], [iscsi]],
    ['v1.12.11', 'v1.13.3', ['zfs'], ['regression/siderolabs/extensions#1085/v1.13.3']],
    ['v1.13.0', 'v1.13.3', ['zfs'], []],
    ['v1.13.3', 'v1.12.11', ['zfs'], []],
    ['v1.13.9', 'v1.13.7', ['iscsi-tools'], []],
    ['v1.14.0-beta.1', 'v1.13.9', ['iscsi-tools'], []],
  ])('from %s to %s with %j warns of %j', (from, to, extensions, expected) => {
    expect(warnings([node(from, extensions)], to)).toEqual(expected);
  });

  it('warns that the release before it cannot read what it has written', () => {
    expect(check([node('v1.13.8', ['iscsi-tools'])], 'v1.13.7').findings).toMatchObject([
      {
        reason: expect.stringContaining(String(builtInRegressions[0]?.effectOfGoingBack)),
        remedy: 'use v1.13.9 instead; the fix came in v1.13.9',
      },
    ]);
    expect(warnings([node('v1.13.8', [])], 'v1.13.7')).toEqual([]);
  });

  it('counts as a step on the way, but only for the nodes that take that step', () => {
    const options = { releases: { ...releases, withdrawn: ['v1.13.9'] } };
    const nodes = [node('v1.13.7', ['iscsi-tools']), node('v1.13.9', ['iscsi-tools'], {}, 'intel')];
    expect(check(nodes, 'v1.14.0', options).findings).toMatchObject([
      { concerns: ['192.168.1.101'], remedy: 'use another release instead; the fix came in v1.13.9' },
    ]);
    expect(warnings(nodes, 'v1.14.0')).toEqual([]);
  });

  it('does not concern an excluded node', () => {
    const nodes = [node('v1.13.7', ['iscsi-tools']), node('v1.13.7', [], {}, 'intel')];
    expect(warnings(nodes, 'v1.13.8', { choices: { leftOut: ['192.168.1.101'] } })).toEqual([]);
  });

  it('concerns a node whose version is unknown', () => {
    const nodes = [node('v1.13.7', []), node('', ['iscsi-tools'], { version: denied }, 'intel')];
    expect(warnings(nodes, 'v1.13.8')).toEqual([iscsi]);
  });
});

describe('what a regression depends on', () => {
  const edited = (edit: SchematicEdit): UpgradeTarget => ({
    version: 'v1.13.8',
    image: null,
    schematics: [{ from: schematic, to: otherSchematic, edits: [edit] }],
  });
  const given = (image: string): UpgradeTarget => ({ version: 'v1.13.8', image: `${image}:v1.13.8` });

  it('includes an extension that is added, even on the affected release, but not one that is removed', () => {
    const add = addExtension('iscsi-tools');
    expect(warnings([node('v1.13.7', [])], edited(add))).toEqual([iscsi]);
    expect(warnings([node('v1.13.8', [])], edited(add))).toEqual([iscsi]);
    expect(warnings([node('v1.13.8', ['iscsi-tools'])], edited(addExtension('i915')))).toEqual([]);
    expect(warnings([node('v1.13.7', ['iscsi-tools'])], edited(removed(add)))).toEqual([]);
  });

  it('is unknown for a given image, unless that has the schematic of the node', () => {
    const factory = 'factory.talos.dev/metal-installer';
    expect(warnings([node('v1.13.7', [])], given(`${factory}/${schematic}`))).toEqual([]);
    expect(warnings([node('v1.13.7', [])], given(`${factory}/${otherSchematic}`))).toEqual([iscsiUnknown]);
    expect(warnings([node('v1.13.8', [])], given(`${factory}/${otherSchematic}`))).toEqual([iscsiUnknown]);
    expect(warnings([node('v1.13.7', [])], given('registry.example/talos'))).toEqual([iscsiUnknown]);
  });

  it('is reported as unknown if the extensions cannot be read', () => {
    const nodes = [node('v1.13.7', [], { extensions: denied }), node('v1.13.7', ['iscsi-tools'], {}, 'intel')];
    expect(warnings(nodes, 'v1.13.8')).toEqual([iscsiUnknown, iscsi]);
    expect(check(nodes, 'v1.13.8').findings[0]?.reason).toMatch(
      /^unknown whether v1.13.8 breaks iscsi-tools on ryzen:/,
    );
    expect(warnings(nodes, 'v1.13.9')).toEqual([]);
  });

  it('is awaited only if a regression is on the path', () => {
    const nodes = [node('v1.13.7', [], { extensions: loadingState }), node('v1.13.7', ['iscsi-tools'], {}, 'intel')];
    expect(check(nodes, 'v1.13.8')).toMatchObject({ status: 'reading', awaits: 'the extensions of ryzen' });
    expect(warnings(nodes, 'v1.13.8')).toEqual([iscsi]);
    expect(check(nodes, 'v1.13.9').status).toBe('passed');
    const unread = { survey: { configuration: loadingState } };
    expect(check([node('v1.11.6', [])], 'v1.12.4', unread).awaits).toBe('the configuration of ryzen');
    expect(check([node('v1.13.7', ['iscsi-tools'])], 'v1.13.8', unread).status).toBe('warning');
  });

  it('can be an architecture', () => {
    const on = (version: FactOverrides['version'] & {}) =>
      warnings([node('', ['nvidia-fabricmanager-lts'], { version }), node('v1.12.11', [], {}, 'intel')], 'v1.13.0');
    expect(on(running('v1.12.11'))).toEqual(['regression/siderolabs/extensions#1073/v1.13.0']);
    expect(on(running('v1.12.11', 'arm64'))).toEqual([]);
    expect(on(denied)).toEqual(['regression-unknown/siderolabs/extensions#1073/v1.13.0']);
  });

  it('can be a setting', () => {
    const nodes = [node('v1.11.6', [])];
    const volumes = configured({ userVolumes: ['data'] });
    expect(warnings(nodes, 'v1.12.4', volumes)).toEqual(['regression/siderolabs/talos#12797/v1.12.4']);
    expect(warnings([node('v1.10.4', [])], 'v1.12.4', volumes)).toHaveLength(1);
    expect(warnings(nodes, 'v1.12.5', volumes)).toEqual([]);
    expect(warnings(nodes, 'v1.12.4')).toEqual([]);
    expect(warnings(nodes, 'v1.12.4', { survey: { configuration: denied } })).toEqual([
      'regression-unknown/siderolabs/talos#12797/v1.12.4',
    ]);
    expect(warnings([node('v1.13.2', [])], 'v1.13.3', configured({ hasSchedulerIntegers: true }))).toEqual([
      'regression/siderolabs/talos#13445/v1.13.3',
    ]);
  });

  it('can be the version of Kubernetes', () => {
    const on = (kubernetesVersion: FactOverrides['kubernetesVersion'] & {}) =>
      warnings([node('v1.13.0', [], { kubernetesVersion })], 'v1.13.2', configured({ hasSchedulerProfiles: true }));
    expect(on('v1.35.4')).toEqual(['regression/siderolabs/talos#13350/v1.13.2']);
    expect(on('v1.36.0')).toEqual([]);
    expect(on(denied)).toEqual(['regression-unknown/siderolabs/talos#13350/v1.13.2']);
  });
});

it('names each thing that a suggested version is known to break once', () => {
  const broken = (...nodes: NodeRecord[]) => listBrokenSubjects(makeInput({ nodes, releases }), 'v1.13.8');
  expect(broken(node('v1.13.7', ['iscsi-tools']), node('v1.13.7', ['iscsi-tools'], {}, 'intel'))).toEqual([
    'iscsi-tools',
  ]);
  expect(broken(node('v1.13.7', []), node('v1.13.7', [], { extensions: loadingState }, 'intel'))).toEqual([]);
});

it.each(builtInRegressions.flatMap(({ ranges }) => ranges))(
  'the release table proposes a patch with the fix for $first',
  ({ first, fixed }) => {
    expect(getMinorVersion(fixed)).toBe(getMinorVersion(first));
    expect(compareVersions(first, fixed)).toBeLessThan(0);
    expect(compareVersions(findLatestStablePatch(builtInReleases, fixed) ?? first, fixed)).toBeGreaterThanOrEqual(0);
  },
);
