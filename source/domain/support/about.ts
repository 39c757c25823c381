/**
 * What `talosctl support` collects from a node, the same from Talos 1.6 to 1.14: the command's own texts and the paths
 * in the archive (siderolabs/talos, cmd/talosctl/cmd/talos/support.go; siderolabs/go-talos-support,
 * support/collectors/collectors.go, `GetTalosNodeCollectors`, `GetKubernetesCollectors`; talos.go, `talosResource`,
 * leaves out the content of sensitive resources).
 */
export const whatBundlesHold: readonly string[] = [
  'logs and state of all services (service-logs/)',
  'kernel messages and controller logs (dmesg.log, controller-runtime.log)',
  'logs of the containers in kube-system (kubernetes-logs/)',
  'all Talos resources, with secrets removed (resources/)',
  'processes, mounts, PCI devices, disk statistics, versions',
  'Node objects and kube-system pods, if the talosconfig has os:admin (kubernetesResources/)',
];

/** What to consider before sharing it. */
export const beforeItIsGivenAway = 'It has host names, addresses and full logs. Check it before you share it.';

/** For encrypted bundles. */
export const onlyForSideroLabs =
  'Encrypted for Sidero Labs, the makers of Talos; only they can read it. --no-encryption turns this off.';

export const aboutEncryption =
  'Since 1.14, talosctl encrypts a bundle for Sidero Labs, the makers of Talos, unless you turn that off. An encrypted bundle cannot be read by anyone else, including you.';
