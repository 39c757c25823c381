import type { UpgradePath } from '../../domain/preflight/plan.ts';
import { findRelease, type ReleaseTable, type TalosRelease } from '../../domain/talos/releases.ts';
import { type Line, labelledLines, labelledListLines } from '../text/lines.ts';

const formatRange = ({ kubernetesRange: range }: TalosRelease): string =>
  range ? `${range.oldest} to ${range.newest}` : 'unknown';

function listChanges(before: TalosRelease | null, after: TalosRelease | null): readonly string[] {
  if (!before || !after) return [];
  if (before.minor === after.minor) return [];
  const isNewEtcd = before.etcd && after.etcd && before.etcd !== after.etcd;
  return [
    `supported Kubernetes: ${formatRange(before)} → ${formatRange(after)}`,
    ...(isNewEtcd ? [`etcd ${before.etcd} → ${after.etcd}; no rollback once every control plane runs it`] : []),
  ];
}

/** What the release list knows about the end of this path. */
export function releaseLines({ steps }: UpgradePath, releases: ReleaseTable, columns: number): readonly Line[] {
  const talos = steps.filter(({ kind }) => kind === 'talos');
  const from = talos[0]?.from;
  const to = talos.at(-1)?.to;
  if (!from || !to || from === to) return [];
  return [
    ...labelledListLines('changes', listChanges(findRelease(releases, from), findRelease(releases, to)), columns),
    ...labelledLines('notes', `https://github.com/siderolabs/talos/releases/tag/${to}`, columns, 'dim'),
  ];
}
