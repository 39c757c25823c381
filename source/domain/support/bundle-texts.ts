/**
 * `talosctl support` collects the same data from Talos 1.6 to 1.14. The texts and archive paths come from
 * cmd/talosctl/cmd/talos/support.go in siderolabs/talos, and support/collectors/collectors.go in
 * siderolabs/go-talos-support (`GetTalosNodeCollectors`, `GetKubernetesCollectors`). `talosResource` in talos.go omits
 * the content of sensitive resources, but Talos does not mark its manifests as sensitive (v1.13.9, v1.14.0-rc.1).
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
  "Check a bundle before you share it. A control plane's bundle has the bootstrap token and the Secrets of your manifests in plain text, in resources/manifests.kubernetes.talos.dev.yaml. Other resources and the logs may hold secrets too.";

export const encryptedBundleText =
  'Encrypted for Sidero Labs, the makers of Talos; only they can read it. --no-encryption turns this off.';

export const encryptionHelpText =
  'Since 1.14, talosctl encrypts a bundle for Sidero Labs, the makers of Talos, unless you turn that off. An encrypted bundle cannot be read by anyone else, including you.';
