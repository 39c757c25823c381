/** A CSI driver of the cluster. */
export interface CsiDriver {
  /** E.g. "linstor.csi.linbit.com". */
  readonly name: string;
  /** The number of its persistent volumes. */
  readonly volumes: number;
}

/** Storage that may have replicas on the nodes, and that talos-tui has no rules for. */
export interface UncheckedStorage {
  /** The name of the product, or else that of the driver. */
  readonly title: string;
  /** False if talos-tui does not know the driver, so its data may just as well be elsewhere. */
  readonly isReplicated: boolean;
}

/** Products that keep replicas on the nodes. The names of drivers are from kubernetes-csi/docs, book/src/drivers.md. */
const replicated: readonly (readonly [driver: RegExp, title: string])[] = [
  [/linstor/, 'LINSTOR'],
  [/mayastor/, 'OpenEBS Mayastor'],
  [/^cstor\./, 'OpenEBS cStor'],
  [/^jiva\./, 'OpenEBS Jiva'],
  [/portworx|^pxd\./, 'Portworx'],
  [/seaweedfs/, 'SeaweedFS'],
  [/gluster|kadalu/, 'GlusterFS'],
  [/moosefs/, 'MooseFS'],
  [/cubefs|chubaofs/, 'CubeFS'],
  [/storageos/, 'StorageOS'],
  [/vitastor/, 'Vitastor'],
];

/** Drivers that keep no replicas on the nodes. */
const withoutReplicas: readonly RegExp[] = [
  // The data is on the disks of one node.
  /(^|[.-])(local|hostpath|rawfile|lvm|zfs)([.-]|$)|topolvm|directpv|direct-csi/,
  // The data is on a file server or a storage appliance.
  /nfs|smb|iscsi|(^|[.-])s3([.-]|$)|rclone|democratic-csi|truenas|synology|qnap|netapp|dellemc|csi\.hpe\.com|^pure-csi$/,
  // The data is with a hypervisor.
  /proxmox|vsphere|openstack|ovirt|nutanix|harvesterhci|kubevirt|xenorchestra/,
  // The data is with a cloud provider.
  /\.(aws|azure|oraclecloud|alibabacloud|scaleway|linode|vultr|digitalocean|exoscale|upcloud|civo)\.com$|\.gke\.io$|hetzner|cloudscale/,
  // Rook's Ceph has rules of its own, and any other Ceph is outside the cluster.
  /\.csi\.ceph\.com$/,
];

/**
 * A driver in neither list counts only if it has persistent volumes: many drivers only mount secrets or certificates.
 *
 * @param checkedSystems - the ids of the storage systems that were found
 */
export function uncheckedStorage(
  drivers: readonly CsiDriver[],
  checkedSystems: readonly string[],
): readonly UncheckedStorage[] {
  const found = drivers.flatMap(({ name, volumes }): UncheckedStorage[] => {
    const [, title] = replicated.find(([driver]) => driver.test(name)) ?? [];
    if (title !== undefined) return [{ title, isReplicated: true }];
    const isChecked = name === 'driver.longhorn.io' && checkedSystems.includes('longhorn');
    const isHarmless = volumes === 0 || withoutReplicas.some((driver) => driver.test(name));
    return isChecked || isHarmless ? [] : [{ title: name, isReplicated: false }];
  });
  return [...new Map(found.map((one) => [one.title, one])).values()];
}
