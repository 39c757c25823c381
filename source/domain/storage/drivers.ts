import { keepLastByKey } from '../base/order.ts';

export interface CsiDriver {
  /** A driver's name looks like "linstor.csi.linbit.com". */
  readonly name: string;
  readonly volumes: number;
}

/** This storage may have replicas on the nodes, but talos-tui has no rules for it. */
export interface UncheckedStorage {
  /** The name of the product, or the driver's name if the product is unknown. */
  readonly title: string;
  /** False if talos-tui does not know the driver, so its data may not be on the nodes at all. */
  readonly isReplicated: boolean;
}

/** These products keep replicas on the nodes. Driver names are from book/src/drivers.md in kubernetes-csi/docs. */
const replicatedDrivers: readonly (readonly [driver: RegExp, title: string])[] = [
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

/** These drivers keep no replicas on the nodes. */
const unreplicatedDriverPatterns: readonly RegExp[] = [
  // The data is on the disks of one node.
  /(^|[.-])(local|hostpath|rawfile|lvm|zfs)([.-]|$)|topolvm|directpv|direct-csi/,
  // The data is on a file server or a storage appliance.
  /nfs|smb|iscsi|(^|[.-])s3([.-]|$)|rclone|democratic-csi|truenas|synology|qnap|netapp|dellemc|csi\.hpe\.com|^pure-csi$/,
  // The data is stored by a hypervisor.
  /proxmox|vsphere|openstack|ovirt|nutanix|harvesterhci|kubevirt|xenorchestra/,
  // The data is stored by a cloud provider.
  /\.(aws|azure|oraclecloud|alibabacloud|scaleway|linode|vultr|digitalocean|exoscale|upcloud|civo)\.com$|\.gke\.io$|hetzner|cloudscale/,
  // Ceph run by Rook is checked separately, and any other Ceph keeps its data outside the cluster.
  /\.csi\.ceph\.com$/,
];

/**
 * A driver in neither list counts only if it has persistent volumes, as many only mount secrets or certificates.
 * @param checkedSystems - the ids of the storage systems that were found
 */
export function findUncheckedStorage(
  drivers: readonly CsiDriver[],
  checkedSystems: readonly string[],
): readonly UncheckedStorage[] {
  const unchecked = drivers.flatMap(({ name, volumes }): UncheckedStorage[] => {
    const [, title] = replicatedDrivers.find(([driver]) => driver.test(name)) ?? [];
    if (title !== undefined) return [{ title, isReplicated: true }];
    const isChecked = name === 'driver.longhorn.io' && checkedSystems.includes('longhorn');
    const isHarmless = volumes === 0 || unreplicatedDriverPatterns.some((driver) => driver.test(name));
    return isChecked || isHarmless ? [] : [{ title: name, isReplicated: false }];
  });
  return keepLastByKey(unchecked, (storage) => storage.title);
}
