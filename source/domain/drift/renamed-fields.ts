type Fields = Readonly<Record<string, unknown>>;

interface RenamedField {
  readonly oldName: string;
  readonly newName: string;
  /** The old field holds one value, and the new one a list. */
  readonly becameList?: boolean;
}

const addressField: RenamedField = { oldName: 'cidr', newName: 'addresses', becameList: true };

/**
 * Talos obeys the old name if the new one is not set (pkg/machinery/config/types/v1alpha1). `cluster.etcd.subnet` is
 * not listed, because `advertisedSubnets` also limits the addresses that etcd listens on.
 */
const renamedFieldsByParent: ReadonlyMap<string, RenamedField> = new Map([
  ['v1alpha1.cluster', { oldName: 'allowSchedulingOnMasters', newName: 'allowSchedulingOnControlPlanes' }],
  ['v1alpha1.machine.network.interfaces', addressField],
  ['v1alpha1.machine.network.interfaces.vlans', addressField],
]);

/** `location` is the document kind and the names of the parent fields, joined by dots and without list entries. */
export const findRenamedField = (location: string): RenamedField | undefined => renamedFieldsByParent.get(location);

/** Returns the value that Talos obeys, in the form of the new field. */
export function getObeyedValue(fields: Fields, { oldName, newName, becameList }: RenamedField): unknown {
  const newValue = fields[newName];
  const oldValue = fields[oldName];
  if (!becameList) return newValue ?? oldValue;
  const isNewSet = Array.isArray(newValue) ? newValue.length > 0 : Boolean(newValue);
  return isNewSet || !oldValue ? newValue : [oldValue];
}
