/**
 * `talosctl support` collects the same data from Talos 1.6 to 1.14. The texts and archive paths come from
 * cmd/talosctl/cmd/talos/support.go in siderolabs/talos, and support/collectors/collectors.go in
 * siderolabs/go-talos-support (`GetTalosNodeCollectors`, `GetKubernetesCollectors`). `talosResource` in talos.go omits
 * the content of sensitive resources.
 */
export const bundleContentLines: readonly string[] = [
  'logs and state of all services (service-logs/)',
  'kernel messages and controller logs (dmesg.log, controller-runtime.log)',
  'logs of the containers in kube-system (kubernetes-logs/)',
  'all Talos resources, with secrets removed (resources/)',
  'processes, mounts, PCI devices, disk statistics, versions',
  'Node objects and kube-system pods, if the talosconfig has os:admin (kubernetesResources/)',
];

export const sharingWarningText = 'It has host names, addresses and full logs. Check it before you share it.';

export const encryptedBundleText =
  'Encrypted for Sidero Labs, the makers of Talos; only they can read it. --no-encryption turns this off.';

export const encryptionHelpText =
  'Since 1.14, talosctl encrypts a bundle for Sidero Labs, the makers of Talos, unless you turn that off. An encrypted bundle cannot be read by anyone else, including you.';
