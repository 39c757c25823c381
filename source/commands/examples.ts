export type HelpExample = readonly [purpose: string, line: string];

const buildListingExamples = (name: string, subject: string): readonly HelpExample[] => [
  [`Show the ${subject} of one node`, `talos-tui ${name} ryzen`],
  ['Print them for all nodes, as JSON', `talos-tui ${name} --json`],
];

/**
 * The examples are separate from the commands, because only the help needs to load them. The node names come from the
 * practice cluster.
 */
export const examplesByHelpPage: Readonly<Record<string, readonly HelpExample[]>> = {
  view: [
    ['Open the live view of your current context', 'talos-tui'],
    ['Explore a practice cluster with a failed node', 'talos-tui --demo --fault node-down:intel'],
    ['Connect through a jump host', 'talos-tui --jump kim@bastion'],
  ],
  nodes: [
    ['List all nodes', 'talos-tui nodes'],
    ['Print two nodes as JSON', 'talos-tui nodes ryzen intel --json'],
  ],
  doctor: [
    ['Diagnose the whole cluster', 'talos-tui doctor'],
    ['Diagnose one node', 'talos-tui doctor intel'],
    ['Practise on a cluster without a CNI', 'talos-tui doctor --demo --fault cni-missing'],
  ],
  timeline: [
    ['Show what happened in the last two days', 'talos-tui timeline --since 2d'],
    ['Find out why a node rebooted', 'talos-tui timeline intel'],
    ['Print all events as JSON', 'talos-tui timeline --json'],
  ],
  health: [
    ['Run all checks', 'talos-tui health'],
    ['Check only Talos, e.g. while Kubernetes is down', 'talos-tui health --talos'],
  ],
  services: buildListingExamples('services', 'services'),
  apps: [
    ['See what is down', 'talos-tui apps'],
    ['Find what uses the most memory', 'talos-tui apps --sort memory'],
  ],
  drift: [
    ['Compare all nodes with your configuration files', 'talos-tui drift'],
    ['Compare one node with the files in ./talos', 'talos-tui drift intel --folder ./talos'],
  ],
  apply: [
    ['Preview the changes', 'talos-tui apply --dry-run'],
    ['Apply them to one node, with five minutes to confirm', 'talos-tui apply intel --trial 5m'],
  ],
  convert: [
    ['Preview the conversion', 'talos-tui convert --dry-run'],
    ['Convert only two parts', 'talos-tui convert --only hostname,kubelet'],
    ['Check a node after you applied the result and rebooted', 'talos-tui convert --verify intel'],
  ],
  etcd: [
    ['Show members, status and alarms', 'talos-tui etcd'],
    ['Print only the members, as JSON', 'talos-tui etcd members --json'],
  ],
  'etcd snapshot': [
    ['Save a snapshot to a file', 'talos-tui etcd snapshot etcd.db'],
    ['Save into a directory, and keep the latest 14', 'talos-tui etcd snapshot backups/ --keep 14'],
    ['Encrypt it with age', 'talos-tui etcd snapshot backups/ --age-recipient "$(age-keygen -y key.txt)"'],
  ],
  'etcd restore': [
    ['Check the snapshot and show the next step', 'talos-tui etcd restore etcd.db --dry-run'],
    ['Restore the cluster', 'talos-tui etcd restore etcd.db'],
    ['Restore from an encrypted snapshot', 'talos-tui etcd restore etcd.db.age --age-identity key.txt'],
  ],
  logs: [
    ['Follow the kubelet log of one node', 'talos-tui logs kubelet -n ryzen -f'],
    ['Merge the last hour of etcd logs from all control planes', 'talos-tui logs -s etcd --since 1h'],
    ['Follow a Deployment through rollouts', 'talos-tui logs -k deploy/coredns -f'],
  ],
  upgrade: [
    ['Choose a version in the wizard', 'talos-tui upgrade'],
    ['Print the plan for the latest 1.13 patch', 'talos-tui upgrade --to 1.13 --dry-run'],
    ['Upgrade or go back to v1.13.9, starting with one node', 'talos-tui upgrade --to v1.13.9 --canary intel'],
  ],
  extensions: [
    ['Search the Image Factory', 'talos-tui extensions search iscsi'],
    ['Add what Longhorn needs', 'talos-tui extensions add iscsi-tools util-linux-tools'],
    ['Print the plan for removing one from a node', 'talos-tui extensions remove i915 -n intel --dry-run'],
  ],
  'upgrade-k8s': [
    ['Print the plan for the latest patch', 'talos-tui upgrade-k8s --dry-run'],
    ['Upgrade to the next minor version, draining each node', 'talos-tui upgrade-k8s --to 1.35 --drain'],
  ],
  kubeconfig: [
    ['Add the cluster to your kubeconfig', 'talos-tui kubeconfig'],
    ['Write a separate file with a named context', 'talos-tui kubeconfig home.yaml --context-name home'],
  ],
  support: [
    ['Collect a bundle from all nodes', 'talos-tui support'],
    ['Collect from one node into a named file', 'talos-tui support intel --output intel.zip'],
  ],
  reboot: [
    ['Check whether a reboot is safe', 'talos-tui reboot intel --dry-run'],
    ['Reboot through the firmware', 'talos-tui reboot intel --mode powercycle'],
    ['Reboot from a script', 'talos-tui reboot intel --yes intel'],
  ],
  restart: [
    ['Restart the kubelet', 'talos-tui restart intel kubelet'],
    ['Restart it from a script', 'talos-tui restart kubelet -n intel --yes intel'],
  ],
  cordon: [
    ['Cordon a node', 'talos-tui cordon intel'],
    ['Cordon it from a script', 'talos-tui cordon intel --yes intel'],
  ],
  drain: [
    ['Check what would block the drain', 'talos-tui drain intel --dry-run'],
    ['Drain the node', 'talos-tui drain intel'],
  ],
  uncordon: [
    ['Uncordon a node', 'talos-tui uncordon intel'],
    ['Uncordon it from a script', 'talos-tui uncordon intel --yes intel'],
  ],
  fix: [
    ['See what a defragmentation would do', 'talos-tui fix defrag intel --dry-run'],
    ['Defragment one etcd member', 'talos-tui fix defrag intel'],
  ],
  replace: [
    ['Show the steps and what blocks them', 'talos-tui replace intel --dry-run'],
    ['Remove the dead node', 'talos-tui replace intel'],
  ],
  overview: buildListingExamples('overview', 'details'),
  disks: buildListingExamples('disks', 'disks'),
  processes: [
    ['List the processes of one node', 'talos-tui processes ryzen'],
    ['Sort them by memory', 'talos-tui processes ryzen --sort memory'],
  ],
  containers: buildListingExamples('containers', 'containers'),
  network: buildListingExamples('network', 'network settings'),
  links: buildListingExamples('links', 'links'),
  addresses: buildListingExamples('addresses', 'addresses'),
  routes: buildListingExamples('routes', 'routes'),
  resolvers: buildListingExamples('resolvers', 'DNS and time servers'),
  connections: buildListingExamples('connections', 'connections'),
  config: [
    ['Show the configuration of one node', 'talos-tui config ryzen'],
    ['Include its secrets', 'talos-tui config ryzen --show-secrets'],
  ],
  images: [
    ['List the Kubernetes images on one node', 'talos-tui images ryzen'],
    ['List the images of Talos itself', 'talos-tui images ryzen --namespace system'],
  ],
  diagnostics: buildListingExamples('diagnostics', 'diagnostics'),
  security: buildListingExamples('security', 'security settings'),
  files: [
    ['List /var on all nodes', 'talos-tui files'],
    ['List /var/log on one node', 'talos-tui files /var/log -n ryzen'],
  ],
  usage: [
    ['Find out what fills /var on one node', 'talos-tui usage -n ryzen'],
    ['Look one level deeper', 'talos-tui usage /var/lib -n ryzen'],
  ],
  get: [
    ['List the resource types', 'talos-tui get -n ryzen'],
    ['List the cluster members', 'talos-tui get members -n ryzen'],
    ['Show one of them', 'talos-tui get members intel -n ryzen'],
  ],
  deploy: [
    ['Create a cluster from three machines', 'talos-tui deploy 192.168.1.21-23'],
    ['Practise on simulated machines', 'talos-tui deploy --demo=bare'],
  ],
  talosconfig: [
    ['Renew an expired talosconfig', 'talos-tui talosconfig --from secrets.yaml'],
    ['Renew it with read-only access', 'talos-tui talosconfig --from secrets.yaml --roles os:reader'],
  ],
  trust: [
    ['Trust the config.json in this directory', 'talos-tui trust'],
    ['Allow configCommand to run in ./talos', 'talos-tui trust --folder ./talos'],
  ],
  completion: [
    ['bash: add to ~/.bashrc', 'eval "$(talos-tui completion bash)"'],
    ['zsh: add to ~/.zshrc, after compinit', 'source <(talos-tui completion zsh)'],
    ['fish: add to ~/.config/fish/config.fish', 'talos-tui completion fish | source'],
  ],
  docs: [
    ['List the pages', 'talos-tui docs'],
    ['Read about backups', 'talos-tui docs backup'],
    ['Save a page as Markdown', 'talos-tui docs upgrade > upgrade.md'],
  ],
};
