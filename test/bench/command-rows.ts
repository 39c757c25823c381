/**
 * Each command beside the same job by hand. In `byHand`, `ALL`, `CP`, `ONE` and `LAST` choose the nodes of a talosctl
 * command, and `kubectl` begins one of kubectl. `EACH` runs it for each `NODE`, with that node's `FILE`. In a command,
 * `LAST` is the last node's name, `FOLDER` has those files, and `OUTPUT` is a file that does not exist yet.
 */
export interface CommandRow {
  readonly command: string;
  /** How often it may start talosctl on three healthy practice nodes. */
  readonly starts: number;
  readonly byHand: readonly string[];
  /** It checks or shows more than its commands by hand, so it does not count for the median. */
  readonly doesMore?: true;
}

const row = (command: string, starts: number, ...byHand: string[]): CommandRow => ({ command, starts, byHand });
const more = (...args: Parameters<typeof row>): CommandRow => ({ ...row(...args), doesMore: true });

const podsAndBudgets = 'kubectl get pods,poddisruptionbudgets -A';

export const commandRows: readonly CommandRow[] = [
  more('nodes', 48, 'ALL get machinestatus', 'ALL version', 'kubectl get nodes'),
  more('health', 49, 'ONE health'),
  more('doctor', 48, 'ONE health', 'ALL service', 'ALL dmesg', 'ALL mounts', 'CP etcd status', 'kubectl get pods -A'),
  more('timeline', 21, 'ALL dmesg'),
  row('services', 4, 'ALL service'),
  row('services LAST', 3, 'LAST service'),
  row('apps', 7, 'kubectl get pods,deployments,daemonsets,statefulsets -A'),
  row('drift --folder FOLDER', 8, 'EACH -n NODE apply-config --dry-run -f FILE'),
  more('apply --dry-run --folder FOLDER', 54, 'EACH -n NODE apply-config --dry-run -f FILE'),
  more('convert --dry-run --folder FOLDER', 19, 'EACH validate -m metal -c FILE'),
  row('support LAST -O OUTPUT', 16, 'LAST support -O OUTPUT'),
  row('etcd snapshot OUTPUT', 8, 'ONE etcd snapshot OUTPUT'),
  row('etcd', 7, 'ONE etcd members', 'CP etcd status', 'CP etcd alarm list'),
  row('etcd members', 7, 'ONE etcd members'),
  row('logs -s kubelet --tail 20', 5, 'ALL logs kubelet --tail 20'),
  row('logs --dmesg', 5, 'ALL dmesg'),
  more('upgrade --dry-run --to 1.13', 59, 'ONE health', 'ALL version', 'ALL get extensions', podsAndBudgets),
  more('upgrade-k8s --dry-run --to 1.34', 60, 'ONE health', 'ALL get mc v1alpha1 -o yaml', 'kubectl get nodes'),
  row('extensions', 5, 'ALL get extensions', 'ALL get cmdline'),
  row('kubeconfig --print', 5, 'ONE kubeconfig -'),
  more('reboot LAST --dry-run', 56, 'ONE health', podsAndBudgets),
  row('restart LAST kubelet --dry-run', 13, 'LAST service kubelet'),
  row('cordon LAST --dry-run', 9, 'kubectl get nodes'),
  row('uncordon LAST --dry-run', 9, 'kubectl get nodes'),
  more('drain LAST --dry-run', 13, podsAndBudgets),
  more('fix disarm LAST --dry-run', 15, 'CP etcd status'),
  more('replace LAST --dry-run', 15, 'ONE etcd members', 'kubectl get nodes'),
  more(
    'overview',
    32,
    'ALL get systeminformation',
    'ALL get processors.hardware.talos.dev',
    'ALL memory',
    'ALL get addresses',
  ),
  row('disks', 10, 'ALL get disks', 'ALL get discoveredvolumes', 'ALL get volumestatus', 'ALL mounts'),
  row('processes', 6, 'ALL processes'),
  row('containers', 13, 'ALL containers -k', 'ALL stats -k', 'ALL get staticpodstatus'),
  row('network', 17, 'ALL get links', 'ALL get addresses', 'ALL get routes', 'ALL get resolvers', 'ALL netstat -a'),
  row('links', 10, 'ALL get links'),
  row('addresses', 4, 'ALL get addresses'),
  row('routes', 4, 'ALL get routes'),
  row('resolvers', 5, 'ALL get resolvers', 'ALL get timeservers'),
  row('connections', 5, 'ALL netstat -a'),
  row('config', 4, 'ALL get mc v1alpha1 -o yaml'),
  row('images', 6, 'ALL image list'),
  row('diagnostics', 24, 'ALL get diagnostics'),
  row('security', 8, 'ALL get securitystate', 'ALL get volumestatus', 'ALL get kernelcmdline'),
  row('files', 4, 'ALL list -l /var'),
  row('usage', 6, 'ALL usage -d 1 /var'),
  row('get hostname', 5, 'ALL get hostname'),
];

/** These ask no cluster, or are a dialogue that has no dry run. */
export const commandsWithoutRow = ['trust', 'completion', 'docs', 'deploy', 'talosconfig'];
