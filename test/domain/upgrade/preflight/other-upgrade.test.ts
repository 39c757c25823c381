import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { pastChange, succeeded } from '../../../helpers/history.ts';
import { denied, type FactOverrides, homelabNode, ok, readAt } from '../../../helpers/nodes.ts';
import { checkOf, makeInput, readSurvey } from '../../../helpers/plans.ts';

/** With these facts, and installers, of m1mac. */
function otherCheck(facts: FactOverrides, systemImages: readonly string[] = []): Check {
  const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', facts)];
  const surveys = { '192.168.1.103': readSurvey({ systemImages: ok(systemImages) }) };
  return checkOf(buildUpgradePlan(makeInput({ nodes, surveys })), 'other-upgrade');
}

const booted = (secondsAgo: number, stage = 'running') => ({
  machineStatus: {
    stage,
    ready: true,
    unmetConditions: [],
    bootMarker: new Date(readAt - secondsAgo * 1000).toISOString(),
  },
});

const schematic = 'b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176';
const installer = (version: string, id = schematic) => `factory.talos.dev/metal-installer/${id}:${version}`;

describe('other-upgrade', () => {
  it('passes if there is no sign of another upgrade', () => {
    expect(otherCheck({})).toMatchObject({ status: 'passed', summary: 'no sign of another upgrade' });
  });

  it.each(['upgrading', 'rebooting', 'installing', 'booting', 'shutting down', 'resetting'])(
    'blocks while a node is %s',
    (stage) => {
      const check = otherCheck(booted(30, stage));
      expect(check).toMatchObject({
        status: 'blocked',
        summary: `m1mac is ${stage}`,
      });
      expect(check.findings).toHaveLength(1);
    },
  );

  it.each([
    [30, 'm1mac rebooted <1 min ago: somebody else may be upgrading'],
    [130, 'm1mac rebooted 2 min ago: somebody else may be upgrading'],
    [299, 'm1mac rebooted 2 min ago: somebody else may be upgrading'],
    // The clock of the node is a little ahead.
    [-20, 'm1mac rebooted <1 min ago: somebody else may be upgrading'],
  ])('warns of a node that booted %i s ago', (ago, summary) => {
    expect(otherCheck(booted(ago))).toMatchObject({ status: 'warning', summary });
  });

  it.each([
    ['192.168.1.103', 60, 'passed'],
    ['192.168.1.103', 3600, 'warning'],
    ['192.168.1.102', 60, 'warning'],
  ])('after our own reboot of %s %i s ago, a fresh boot of 192.168.1.103 is: %s', (address, ago, status) => {
    const input = makeInput({ nodes: [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac', booted(30))] });
    const past = { changes: [pastChange(readAt - ago * 1000, address, 'reboot', succeeded)], boots: {} };
    expect(checkOf(buildUpgradePlan({ ...input, survey: { ...input.survey, past } }), 'other-upgrade').status).toBe(
      status,
    );
  });

  it.each([300, 86_400, -7200])('ignores a node that booted %i s ago', (ago) => {
    expect(otherCheck(booted(ago)).status).toBe('passed');
  });

  it("detects a recent boot even if the node's clock is off", () => {
    const hours = 2 * 3_600_000;
    const m1mac = homelabNode('m1mac', booted(30 - hours / 1000), { clockDifferenceMs: hours });
    const nodes = [homelabNode('ryzen'), homelabNode('intel'), m1mac];
    expect(checkOf(buildUpgradePlan(makeInput({ nodes })), 'other-upgrade')).toMatchObject({
      status: 'warning',
      summary: 'm1mac rebooted <1 min ago: somebody else may be upgrading',
    });
  });

  it('warns of a pulled installer image that is not part of this plan', () => {
    const foreign = installer('v1.13.8');
    expect(otherCheck({}, [foreign])).toMatchObject({
      status: 'warning',
      summary: `m1mac has pulled ${foreign}, which is not part of this plan`,
    });
  });

  it.each([
    ['installed', 'v1.13.1', 'v1.13.8', 'passed'],
    ['replaced', 'v1.13.8', 'v1.13.1', 'passed'],
    ['never met', 'v1.13.1', 'v1.13.7', 'warning'],
  ])('judges the installer of a version that an upgrade from this computer has %s', (_, fromVersion, to, status) => {
    const input = makeInput({ surveys: { '192.168.1.103': readSurvey({ systemImages: ok([installer('v1.13.8')]) }) } });
    const changes = [pastChange(0, '192.168.1.102', `upgrade --image ${installer(to)}`, { ...succeeded, fromVersion })];
    const plan = buildUpgradePlan({ ...input, survey: { ...input.survey, past: { boots: {}, changes } } });
    expect(checkOf(plan, 'other-upgrade').status).toBe(status);
  });

  it('ignores an installer image that talos-tui pulled for an earlier target', () => {
    const image = installer('v1.13.8');
    const nodes = [homelabNode('ryzen'), homelabNode('intel'), homelabNode('m1mac')];
    const surveys = { '192.168.1.103': readSurvey({ systemImages: ok([image]) }) };
    const input = makeInput({ nodes, surveys });
    const pulls = { '192.168.1.103': { image, pull: { state: 'pulled' } } } as const;
    const plan = buildUpgradePlan({ ...input, survey: { ...input.survey, pulls } });
    expect(checkOf(plan, 'other-upgrade').status).toBe('passed');
  });

  it.each([
    ['what runs', installer('v1.13.1')],
    ['what ran', installer('v1.12.3', 'a'.repeat(64))],
    ['this plan', installer('v1.13.9')],
    ['no upgrade', 'registry.k8s.io/etcd:v3.6.12'],
    ['no version', 'ghcr.io/siderolabs/installer:latest'],
    ['no reference', 'Not A Reference'],
  ])('ignores a pulled image that suggests no other upgrade: %s', (_, image) => {
    expect(otherCheck({}, [image]).status).toBe('passed');
  });

  it("does not pass while a node's stage is unreadable or loading", () => {
    expect(otherCheck({ machineStatus: denied }).status).toBe('warning');
    expect(otherCheck({ machineStatus: loadingState }).status).toBe('reading');
  });
});
