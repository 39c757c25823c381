/** Longhorn and Rook tie these pods to a node, and expect them to stop with it. Their CSI driver may run elsewhere. */
export const isStorageDaemon = (labels: Readonly<Record<string, string>>): boolean =>
  labels['longhorn.io/component'] === 'instance-manager' ||
  ['rook-ceph-osd', 'rook-ceph-mon'].includes(labels.app ?? '');
