import { isPlainObject } from '../base/plain-object.ts';
import type { ConfigDocuments } from '../drift/difference.ts';
import { readOldSetting } from '../talos/setting-places.ts';
import type { ChangeBlocker } from './change.ts';

// Talos accepts any change of a volume's encryption, and cannot open the volume at the next boot. See docs/dev/talos.md.

type Section = Readonly<Record<string, unknown>>;

interface ConfiguredVolume {
  readonly id: string;
  readonly name: string;
  /** A boot waits for it. */
  readonly isSystem: boolean;
  readonly encryption: Section | null;
}

/** From Talos 1.14 on, each of these is a partition if it has `provisioning`, and otherwise a directory. */
const dedicatedVolumes: readonly unknown[] = ['ETCD', 'CRI', 'KUBELET', 'LOG'];
const userVolumeKinds = ['UserVolumeConfig', 'RawVolumeConfig', 'SwapVolumeConfig'];

const toSection = (value: unknown): Section | null =>
  isPlainObject(value) && Object.keys(value).length > 0 ? value : null;

function listVolumes(documents: ConfigDocuments): readonly ConfiguredVolume[] {
  const old = toSection(readOldSetting(documents, 'diskEncryption'));
  const volumes: ConfiguredVolume[] = [];
  for (const name of ['STATE', 'EPHEMERAL']) {
    const own = documents.find((document) => document.kind === 'VolumeConfig' && document.name === name);
    const encryption = toSection(own?.value.encryption) ?? toSection(old?.[name.toLowerCase()]);
    volumes.push({ id: name, name, isSystem: true, encryption });
  }
  for (const { kind, name, value } of documents) {
    const isSystem =
      kind === 'VolumeConfig' && dedicatedVolumes.includes(name) && toSection(value.provisioning) !== null;
    if (name !== null && (isSystem || userVolumeKinds.includes(kind)))
      volumes.push({ id: `${kind} ${name}`, name, isSystem, encryption: toSection(value.encryption) });
  }
  return volumes;
}

/** Describes each key by what decides whether it opens its slot. A TPM's options count only when a key is added. */
function listKeys({ keys }: Section): readonly string[] {
  return (Array.isArray(keys) ? keys : [])
    .filter(isPlainObject)
    .map((key) =>
      JSON.stringify([
        Number(key.slot ?? 0),
        key.lockToState === true,
        isPlainObject(key.nodeID),
        isPlainObject(key.tpm),
        String(toSection(key.static)?.passphrase),
        String(toSection(key.kms)?.endpoint),
      ]),
    );
}

function findLockout({ name, encryption: before }: ConfiguredVolume, after: Section | null) {
  if (before === null && after === null) return null;
  if (before === null || after === null) {
    return {
      reason: `Talos cannot ${after ? 'encrypt' : 'decrypt'} ${name} while it holds data`,
      remedy: 'leave its encryption as it is, unless you wipe it before the next boot',
    };
  }
  const oldKeys = listKeys(before);
  if (oldKeys.length === 0 || listKeys(after).some((key) => oldKeys.includes(key))) return null;
  return {
    reason: `none of the keys that open ${name} stays as it is`,
    remedy: 'add the new key in another slot, and remove the old one only after a reboot',
  };
}

export function listLockedVolumes(before: ConfigDocuments, after: ConfigDocuments): readonly ChangeBlocker[] {
  const next = listVolumes(after);
  return listVolumes(before).flatMap((volume) => {
    const changed = next.find(({ id }) => id === volume.id);
    const lockout = changed && findLockout(volume, changed.encryption);
    if (!lockout) return [];
    const harm = volume.isSystem ? 'would not finish its next boot' : 'would lose a volume at its next boot';
    return { key: 'boot-failure', reason: `${harm}: ${lockout.reason}`, remedy: lockout.remedy };
  });
}
