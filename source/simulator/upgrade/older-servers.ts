import { connectToNode, type TalosctlCall } from '../call.ts';

/** Returns talosctl's warning about nodes that are older than the client, or '' if there are none. */
export function formatOlderServerWarning(call: TalosctlCall, nodes: readonly string[]): string {
  const client = call.world.scenario.talosctlVersion;
  const warnings = nodes.flatMap((target) => {
    const state = connectToNode(call.world, target);
    if ('problem' in state) return [];
    const server = state.node.talosVersion.slice(1);
    return isOlderVersion(server, client)
      ? [`${target}: server version ${server} is older than client version ${client}`]
      : [];
  });
  return warnings.length > 0 ? `WARNING: ${warnings.join(', ')}\n` : '';
}

/** Compares versions like 1.13.3 by hand, because loading locale data would take longer than the whole call. */
function isOlderVersion(version: string, than: string): boolean {
  const [left = [], right = []] = [version, than].map((version) => version.split('.').map(Number));
  const firstDifference = left.findIndex((part, index) => part !== right[index]);
  return firstDifference >= 0 && (left[firstDifference] ?? 0) < (right[firstDifference] ?? 0);
}
