import { describe, expect, it } from 'vitest';
import {
  buildImagePullArgs,
  buildSnapshotArgs,
  buildUpgradeArgs,
  planUpgradeCommand,
  type UpgradeCommandInput,
} from '../../../source/domain/preflight/planned-commands.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { makeInput } from './preflight/homelab.ts';

const image = 'ghcr.io/siderolabs/installer:v1';

function line(nodeVersion: string, talosctlVersion: string | null, rest: Partial<UpgradeCommandInput> = {}) {
  const input = {
    nodeVersion,
    talosctlVersion,
    image,
    drain: { timeoutSeconds: 300 },
    isLegacyForced: false,
  };
  return (
    buildUpgradeArgs({ ...input, ...rest })
      ?.join(' ')
      .replace(`upgrade --image ${image} `, '') ?? null
  );
}

it('stages an upgrade only if the node would drain itself', () => {
  expect(line('v1.9.2', 'v1.13.3', { isStaged: true })).toMatch(/^--stage /);
  expect(line('v1.13.2', 'v1.13.3', { isStaged: true })).not.toContain('--stage');
});

it.each([
  ['waits for a Node that it does not see', ['time', 'nodeReady'], null, true],
  ['waits for a Node that it sees', ['nodeReady'], { name: 'intel', ready: false, cordoned: false }, false],
  ['expects no Node', ['time'], null, false],
])('decides whether to stage the upgrade of a node that %s', (_, unmet, kubernetes, isStaged) => {
  const unmetConditions = unmet.map((name) => ({ name, reason: '' }));
  const node = homelabNode('intel', {
    version: { talosVersion: 'v1.12.2', architecture: 'amd64', platform: 'metal' },
    machineStatus: { stage: 'running', ready: false, unmetConditions, bootMarker: '' },
    kubernetes,
  });
  const input = makeInput({ nodes: [homelabNode('ryzen'), node] });
  expect(planUpgradeCommand(input, node, image)?.command.includes('--stage')).toBe(isStaged);
});

describe('the talosctl upgrade command', () => {
  const preserved = '--preserve --wait --timeout 30m';
  const waiting = '--wait --timeout 30m';
  const plain = '--progress plain';
  it.each([
    ['v1.5.6', 'v1.6.4', preserved],
    ['v1.6.4', 'v1.6.4', preserved],
    ['v1.7.7', 'v1.9.5', preserved],
    ['v1.7.7', 'v1.13.3', `${preserved} ${plain}`],
    ['v1.7.7', 'v1.18.0', `${preserved} ${plain}`],
    ['v1.7.7', null, preserved],
    ['v1.8.0', 'v1.7.7', waiting],
    ['v1.8.0-alpha.1', 'v1.8.4', waiting],
    ['v1.8.4', 'v1.8.4', waiting],
    ['v1.9.5', 'v1.9.5', waiting],
    ['v1.12.11', 'v1.12.11', waiting],
    ['v1.12.11', 'v1.13.3', `${waiting} ${plain}`],
    ['v1.12.11', null, waiting],
    ['v1.13.3', 'v1.12.11', waiting],
    ['v1.13.3', null, waiting],
    ['v1.13.3', 'v1.13.3', `${plain} --drain-timeout 300s`],
    ['v1.14.0-rc.1', 'v1.13.9', `${plain} --drain-timeout 300s`],
    ['v1.13.3', 'v1.14.0', `${plain} --drain-timeout 300s`],
  ])('for Talos %s with talosctl %s uses %s', (node, talosctl, words) => {
    expect(line(node, talosctl)).toBe(words);
  });

  it('has drain flags only with Talos and talosctl 1.13 or newer', () => {
    expect(line('v1.13.3', 'v1.13.3', { drain: null })).toBe(`${plain} --drain=false`);
    expect(line('v1.13.3', 'v1.13.3', { drain: { timeoutSeconds: 90 } })).toBe(`${plain} --drain-timeout 90s`);
    expect(line('v1.12.11', 'v1.13.3', { drain: null })).toBe(`${waiting} ${plain}`);
    expect(line('v1.13.3', 'v1.12.11', { drain: null })).toBe(waiting);
  });

  it('has --legacy on request only with Talos and talosctl 1.13 or newer', () => {
    const isLegacyForced = true;
    expect(line('v1.13.3', 'v1.13.3', { isLegacyForced })).toBe(`--legacy ${waiting} ${plain}`);
    expect(line('v1.13.3', 'v1.12.11', { isLegacyForced })).toBe(waiting);
    expect(line('v1.12.11', 'v1.13.3', { isLegacyForced })).toBe(`${waiting} ${plain}`);
  });

  it.each(['', 'latest', '1.13'])('is null for the invalid version %j', (version) => {
    expect(line(version, 'v1.13.3')).toBeNull();
  });
});

it('builds the image pull and etcd snapshot arguments', () => {
  expect(buildImagePullArgs(image)).toEqual(['image', 'pull', '--namespace', 'system', image]);
  expect(buildSnapshotArgs('etcd-homelab.db')).toEqual(['etcd', 'snapshot', 'etcd-homelab.db']);
});
