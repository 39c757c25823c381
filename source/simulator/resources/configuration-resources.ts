import type { NodeState } from '../cluster/world-state.ts';
import { buildStaticPodResources } from '../machine/static-pods.ts';
import {
  buildUnchangedResource,
  findActiveConfigChange,
  type ResourceBuildersByType,
  type SimulatedResource,
} from './resource-specs.ts';

/** Talos sets these sysctls by itself on the recorded machines. Each entry is [current value, kernel default]. */
const talosSysctls: Readonly<Record<string, readonly [current: string, standard: string]>> = {
  'kernel.kexec_load_disabled': ['1', '0'],
  'kernel.kptr_restrict': ['2', '0'],
  'kernel.panic': ['10', '0'],
  'kernel.panic_on_oops': ['1', '1'],
  'kernel.pid_max': ['262144', '32768'],
  'net.ipv4.ip_forward': ['1', '0'],
  'net.ipv6.conf.default.forwarding': ['1', '0'],
  'vm.overcommit_memory': ['1', '0'],
};

const kernelSysctlDefaults: Readonly<Record<string, string>> = {
  'fs.inotify.max_user_instances': '128',
  'fs.inotify.max_user_watches': '65536',
  'net.core.somaxconn': '4096',
  'vm.max_map_count': '65530',
  'vm.swappiness': '60',
};

function listKernelParamStatuses(state: NodeState): readonly SimulatedResource[] {
  const { sysctls = {} } = state.node;
  const names = [...new Set([...Object.keys(talosSysctls), ...Object.keys(sysctls)])].toSorted();
  return names.map((name) => {
    const [talosValue = '0', kernelDefault = kernelSysctlDefaults[name] ?? '0'] = talosSysctls[name] ?? [];
    const current = sysctls[name] ?? talosValue;
    return {
      id: `proc.sys.${name}`,
      change: findActiveConfigChange(state, (node) => node.sysctls?.[name]),
      spec: { current, default: kernelDefault, unsupported: false },
    };
  });
}

const listKernelParamSpecs = (state: NodeState): readonly SimulatedResource[] =>
  Object.entries(state.node.sysctls ?? {})
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => ({
      id: `proc.sys.${name}`,
      change: findActiveConfigChange(state, (node) => node.sysctls?.[name]),
      spec: { value, ignoreErrors: false },
    }));

const listNodeLabelSpecs = (state: NodeState): readonly SimulatedResource[] =>
  Object.entries(state.node.nodeLabels ?? {}).map(([key, value]) => ({
    id: key,
    change: findActiveConfigChange(state, (node) => node.nodeLabels?.[key]),
    spec: { key, value },
    cells: [value],
  }));

/** A status holds only the file's version, never its content. */
function listEtcFileStatuses(state: NodeState): readonly SimulatedResource[] {
  const others = ['machine-id', 'resolv.conf'].map((id) => buildUnchangedResource(state, id, { specVersion: '1' }));
  const change = findActiveConfigChange(state, ({ hostname }) => hostname);
  return [{ id: 'hosts', change, spec: { specVersion: String(change.version) } }, ...others];
}

/** These resources derive from the active configuration, so they can be compared before and after a change. */
export const configurationResources: ResourceBuildersByType = {
  kernelparamstatuses: listKernelParamStatuses,
  kernelparamspecs: listKernelParamSpecs,
  nodelabelspecs: listNodeLabelSpecs,
  staticpods: buildStaticPodResources,
  etcfilestatuses: listEtcFileStatuses,
};
