import { anywhere, type FaultKind, installing, ofVersion, rebooting, silence, tasks } from './fault-kind.ts';
import { rareFaultKinds } from './rare-faults.ts';

export const faultKinds = {
  dies: { ...anywhere, sets: ['node-down'], subject: silence, weight: 3 },
  'dies before a reboot': {
    ...{ tasks: installing, on: 'a control plane', stages: ['drain', 'question'] },
    ...{ sets: ['node-down'], subject: silence, weight: 2 },
  },
  'dies while another installs': {
    ...{ tasks: installing, on: 'another control plane', stages: ['installation'], weight: 2 },
    // A guard has no time to act during a quick installation.
    needs: {
      controlPlanes: 3,
      workers: 0,
      slowPart: 'installations',
      step: 'within 1.13',
      leftOut: ['ryzen', 'm1mac'],
    },
    ...{ sets: ['node-down'], subject: silence },
  },
  'swallows packets': { ...anywhere, sets: ['node-blackholed'], subject: silence },
  'loses its kubelet': { ...anywhere, sets: ['service-failed', 'not-ready'], subject: /kubelet/, weight: 2 },
  'loses its etcd member': { tasks: rebooting, on: 'a control plane', sets: ['etcd-lost'], subject: /etcd/ },
  'reboots by itself': { ...anywhere, sets: ['rebooting'], subject: /boot|respond/, isEvent: true },
  'is cordoned by somebody': { ...anywhere, sets: ['cordoned'], subject: /cordon/, isEvent: true },
  'gets a budget that blocks its drain': {
    tasks: rebooting,
    on: 'the next node',
    stages: ['question'],
    weight: 2,
    sets: ['budget'],
    subject: /budget|PDB|evict/,
  },
  'gets a budget that its old Talos would ignore': {
    ...{ tasks: ['upgrade'], on: 'the next node', stages: ['question'], weight: 2, needs: { step: 'from 1.12' } },
    ...{ sets: ['budget'], subject: /budget|PDB|evict/ },
  },
  'runs a backup': {
    ...{ tasks: rebooting, on: 'the next node', stages: ['question'], weight: 2, isHarmless: true },
    ...{ sets: ['backup-runs'], subject: /backup/ },
  },
  'loses its etcd member in a reboot': {
    ...{ tasks: rebooting, on: 'a control plane', isHidden: true },
    ...{ sets: ['upgrade-etcd-lost'], leaves: ['etcd-lost'], subject: /etcd/ },
  },
  'stays away after a reboot': {
    ...{ tasks: rebooting, on: 'a node', isHidden: true },
    ...{ sets: ['upgrade-never-comes-back'], leaves: ['node-down', 'booting'], subject: silence },
  },
  'dies while another reboots': {
    ...{ tasks: installing, on: 'another node', isHidden: true },
    ...{ sets: ['upgrade-other-dies'], leaves: ['node-down'], subject: silence },
  },
  'has no space to install': {
    tasks: installing,
    on: 'a node',
    sets: ['upgrade-install-fails'],
    subject: /space/,
    isHidden: true,
  },
  'cannot pull the installer': {
    tasks: installing,
    on: 'a node',
    sets: ['upgrade-pull-fails'],
    subject: /pull|not found/,
    isHidden: true,
  },
  'makes talosctl hang': {
    tasks: rebooting,
    on: 'a node',
    sets: ['upgrade-hangs'],
    subject: /cordon|talosctl/,
    isHidden: true,
  },
  'cuts talosctl off': {
    tasks: rebooting,
    on: 'a node',
    sets: ['upgrade-output-cut'],
    subject: /cordon|talosctl/,
    isHidden: true,
  },
  'does not boot the new version': { ...ofVersion, sets: ['upgrade-rolls-back'], subject: /not v1|did not boot/ },
  'panics with the new version': { ...ofVersion, sets: ['upgrade-panics'], subject: /not v1|did not boot/ },
  'loses its kubelet with the new version': { ...ofVersion, sets: ['upgrade-not-ready-after'], subject: /kubelet/ },
  'crashes its CNI with the new version': { ...ofVersion, sets: ['upgrade-breaks-network'], subject: /flannel/ },
  'crashes applications with the new version': {
    ...ofVersion,
    sets: ['upgrade-crashes-apps'],
    subject: /crash|not ready/i,
    weight: 6,
  },
  'gets an API server that never serves': {
    ...{ tasks: ['Kubernetes upgrade'], on: 'a control plane', isOfVersion: true, isHidden: true },
    ...{ sets: ['api-server-never-serves'], subject: /API server|apiserver|reverted/ },
  },
  'loses the Kubernetes API': { tasks, on: 'the cluster', sets: ['api-down'], subject: /Kubernetes|API/, weight: 2 },
  'is locked by another computer': {
    ...{ tasks: installing, on: 'the cluster', stages: ['question'], isBrief: true },
    ...{ sets: ['lease-held'], subject: /lease|another/ },
  },
  'cannot be reached from here': {
    tasks,
    on: 'the cluster',
    sets: ['endpoint-dead'],
    subject: /endpoint|respond|refus|reach/,
  },
  'never finishes a rebuild': {
    ...{
      tasks: rebooting,
      on: 'the cluster',
      needs: { hasStorage: true, controlPlanes: 3, workers: 0 },
      isHidden: true,
    },
    ...{ sets: ['rebuild-hangs'], subject: /Longhorn|replica|storage/ },
  },
  'fails its gate command': {
    tasks: installing,
    on: 'the cluster',
    needs: { hasGate: true },
    isHidden: true,
    sets: [],
    subject: /gate/,
  },
  'cannot save an etcd snapshot': {
    ...{ tasks: installing, on: 'a control plane', isHidden: true },
    ...{ sets: ['snapshot-fails'], subject: /snapshot/ },
  },
  ...rareFaultKinds,
} as const satisfies Record<string, FaultKind>;

export type FaultKindName = keyof typeof faultKinds;

export const getFaultKind = ({ kind }: { readonly kind: FaultKindName }): FaultKind => faultKinds[kind];
