import { failCall, requestAllNodes, type TalosctlCall } from '../call.ts';
import { isTalosctlAtLeast, type Scenario } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { findMaintenanceMachine } from '../machine/maintenance-mode.ts';

export async function simulateVersion(call: TalosctlCall): Promise<number> {
  const { line, world } = call;
  if (!line.json) {
    call.stdout(`Client:\n${formatClientVersion(world.scenario, line.short)}`);
    if (line.client) return 0;
    call.stdout('Server:\n');
  }
  if (line.power.insecure) return printMaintenanceVersion(call);
  const responses = await requestAllNodes(call, 'error getting version', getServerVersion);
  for (const { target, value } of responses ?? []) {
    call.stdout(line.json ? formatVersionJson(target, value, world.scenario) : formatVersionText(target, value));
  }
  return responses ? 0 : 1;
}

/** Talos reports its version in maintenance mode from 1.13 on. */
function printMaintenanceVersion(call: TalosctlCall): number {
  const { line, world } = call;
  const waiting = findMaintenanceMachine(call);
  const [target = ''] = line.nodes;
  const isNew = isTalosctlAtLeast(14, world.scenario);
  if ('problem' in waiting) {
    return failCall(call, `error getting version${isNew ? ` from node ${target}` : ''}: ${waiting.problem}`);
  }
  const value = getServerVersion(waiting.state);
  call.stdout(line.json ? formatVersionJson(target, value, world.scenario) : formatVersionText(target, value));
  return 0;
}

interface ServerVersion {
  readonly tag: string;
  readonly sha: string;
  readonly goVersion: string;
  readonly os: string;
  readonly arch: string;
}

function formatClientVersion(scenario: Scenario, short: boolean): string {
  const tag = `v${scenario.talosctlVersion}`;
  if (short) return `Talos ${tag}\n`;
  return `\tTag:         ${tag}\n\tSHA:         undefined\n\tBuilt:       \n\tGo version:  go1.26.8\n\tOS/Arch:     linux/amd64\n`;
}

/** The build hashes are made up and depend only on the version, as in the recordings. */
const buildHashByVersion: Readonly<Record<string, string>> = {
  'v1.6.1': '1be48547',
  'v1.9.3': '83f95ac2',
  'v1.13.1': '423b4922',
  'v1.13.3': '77785ea9',
  'v1.14.9': '99a40313',
  'v1.15.0': 'bc50a1f5',
};

function getServerVersion({ node }: NodeState): ServerVersion {
  const sha = buildHashByVersion[node.talosVersion] ?? '00000000';
  return { tag: node.talosVersion, sha, goVersion: 'go1.26.1', os: 'linux', arch: node.architecture };
}

function formatVersionText(target: string, { tag, sha, goVersion, os, arch }: ServerVersion): string {
  return `\tNODE:        ${target}\n\tTag:         ${tag}\n\tSHA:         ${sha}\n\tBuilt:       \n\tGo version:  ${goVersion}\n\tOS/Arch:     ${os}/${arch}\n\tEnabled:     RBAC\n`;
}

/** protojson varies its spacing by build. Of the recorded ones, these print a space after each comma. */
const spacedJsonVersions: readonly string[] = ['1.13.3', '1.13.9'];

function formatVersionJson(target: string, version: ServerVersion, scenario: Scenario): string {
  const comma = spacedJsonVersions.includes(scenario.talosctlVersion) ? ', ' : ',';
  const object = (entries: readonly string[]) => `{${entries.join(comma)}}`;
  const fields = (values: object) =>
    object(Object.entries(values).map(([key, value]) => `"${key}":${JSON.stringify(value)}`));
  const platform = { name: scenario.platform, mode: 'metal' };
  return `${object([
    ...(isTalosctlAtLeast(14, scenario) ? [] : [`"metadata":${fields({ hostname: target })}`]),
    `"version":${fields(version)}`,
    `"platform":${fields(platform)}`,
    `"features":${fields({ rbac: true })}`,
  ])}\n`;
}
