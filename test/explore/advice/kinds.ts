import { actionsByName } from '../../../source/domain/advice/actions.ts';
import type { ActionName } from '../../../source/domain/advice/steps.ts';

/** Each pattern also knows the plain talosctl or kubectl command, which earlier builds print. */
const patternsByKind: Readonly<Partial<Record<ActionName, RegExp>>> = {
  'set endpoints': /^talosctl config endpoint/,
  'forfeit leadership': /^talosctl etcd forfeit-leadership/,
  'downgrade etcd': /^talosctl etcd downgrade/,
  'annotate upgrader': /^kubectl annotate/,
  'label pod': /^kubectl label pod/,
  'restart system pods': /^kubectl -n kube-system rollout restart/,
  drain: /^(kubectl|talos-tui) drain/,
  uncordon: /^(kubectl|talos-tui) uncordon/,
  untaint: /^kubectl taint/,
  'undo rollout': /^kubectl rollout undo/,
  'set image': /^kubectl set image/,
  edit: /^kubectl edit/,
  'run job': /^kubectl create job/,
  'recreate pod': /^kubectl delete pod/,
  'allow pods': /^kubectl label (namespace|ns)/,
  restart: /^talos-tui restart|^talosctl service \S+ (re)?start/,
  defragment: /^talos-tui fix defrag|^talosctl etcd defrag/,
  disarm: /^talos-tui fix disarm|^talosctl etcd alarm disarm/,
  'out of service': /^talos-tui fix out-of-service/,
  'in service': /^talos-tui fix in-service/,
  'clean up': /^talos-tui fix clean-up/,
  'force reboot': /^\S+ reboot .*--mode[ =]force/,
  reboot: /^\S+ reboot/,
  rollback: /^talos-tui fix rollback|^talosctl rollback/,
  'upgrade Kubernetes': /^\S+ upgrade-k8s/,
  upgrade: /^\S+ upgrade/,
  'change extensions': /^talos-tui extensions (add|remove)/,
  wipe: /^talos-tui fix wipe-|^talosctl reset/,
  'remove member': /^talos-tui fix remove-member|^talosctl etcd remove-member/,
  'delete node': /^talos-tui fix delete-node|^kubectl delete node/,
  bootstrap: /^talos-tui fix bootstrap|^talosctl bootstrap/,
  restore: /^talos-tui etcd restore/,
  'open plan': /^talos-tui (apply|deploy|trust|kubeconfig|replace)/,
};

export const changingKinds = (Object.keys(actionsByName) as ActionName[]).filter(
  (kind) => actionsByName[kind].harm !== 'none',
);

/** Returns null for a line that changes nothing in a cluster. */
export function findKind(line: string): ActionName | null {
  const withBareProgram = line.replace(/^\S*\//, '');
  const found = Object.entries(patternsByKind).find(([, pattern]) => pattern.test(withBareProgram));
  return found ? (found[0] as ActionName) : null;
}
