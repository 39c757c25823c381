/**
 * `talosctl support` collects the same data from Talos 1.6 to 1.14. The texts and archive paths come from
 * cmd/talosctl/cmd/talos/support.go in siderolabs/talos, and support/collectors/collectors.go in
 * siderolabs/go-talos-support (`GetTalosNodeCollectors`, `GetKubernetesCollectors`).
 */
export const bundleContentLines: readonly string[] = [
  'logs and state of all services (service-logs/)',
  'kernel messages and controller logs (dmesg.log, controller-runtime.log)',
  'logs of the containers in kube-system (kubernetes-logs/)',
  'Talos resources, except those that Talos marks as sensitive (resources/)',
  'processes, mounts, PCI devices, disk statistics, versions',
  'Node objects and kube-system pods, if the talosconfig has os:admin (kubernetesResources/)',
];

export const sharingWarningText =
  'Manifests, arguments and whatever looks like a secret are left out. A log may still hold a secret in other words, so check the bundle before you share it.';

export const encryptedBundleText =
  'Encrypted for Sidero Labs, the makers of Talos; only they can read it. It cannot be filtered, so they may see the bootstrap token and your inline Secrets. Without encryption (--no-encryption), it is filtered.';

export const encryptionHelpText =
  'Since 1.14, talosctl encrypts a bundle for Sidero Labs, the makers of Talos, unless you turn that off. Nobody else can read an encrypted bundle, so it is not filtered.';
