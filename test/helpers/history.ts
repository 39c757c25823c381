import { type AuditLine, listPastChanges, type PastChange } from '../../source/domain/cluster/history/history.ts';

/** What the audit log yields for a talosctl command; a request to Kubernetes starts with its method. */
export function pastChange(
  at: number,
  node: string | null,
  command: string,
  { outcome, ...more }: Partial<AuditLine> = {},
): PastChange {
  const what = [...(/^[A-Z]/.test(command) ? [] : ['talosctl']), ...command.split(' ')];
  const begun = { at, cluster: 'homelab', clusterKey: 'ca', node, what, outcome: 'begun', ...more };
  const lines = outcome === undefined ? [begun] : [begun, { ...begun, outcome }];
  const [change] = listPastChanges(lines, { clusterKey: begun.clusterKey ?? null, names: ['homelab'] });
  if (!change) throw new Error(`no change in ${command}`);
  return change;
}

export const failed = { outcome: 'exit code 1' };
export const succeeded = { outcome: 'exit code 0' };

export const installOnly = 'upgrade --image ghcr.io/siderolabs/installer:v1.13.9 --no-reboot --progress plain';

/** What the audit log yields for several talosctl commands, which may belong together. */
export function pastChanges(...commands: Readonly<Parameters<typeof pastChange>>[]): readonly PastChange[] {
  const lines = commands.flatMap(([at, node, command, more = {}]) => {
    const what = ['talosctl', ...command.split(' ')];
    const begun = { at, cluster: 'homelab', clusterKey: 'ca', node, what, ...more, outcome: 'begun' };
    return more.outcome === undefined ? [begun] : [begun, { ...begun, ...more }];
  });
  return listPastChanges(lines, { clusterKey: 'ca', names: ['homelab'] });
}
