import type { RunEvent, RunPlan, RunTask } from '../../../source/domain/run/types.ts';
import { apply } from '../../domain/run/apply-lab.ts';
import { reboot, reset, rollback, shutdown } from '../../domain/run/power-lab.ts';
import { disturbedBy } from '../../helpers/reasons.ts';

export const plan: RunPlan = {
  clusterId: 'cluster-1',
  clusterName: 'homelab',
  task: { kind: 'upgrade' },
  step: {
    kind: 'talos',
    from: 'v1.13.2',
    to: 'v1.13.3',
    why: 'target',
    etcd: { from: '3.5', to: '3.6' },
  },
  choices: {
    target: { version: 'v1.13.3', image: null },
    order: 'workers-first',
    sequence: ['10.0.0.1'],
    leftOut: ['10.0.0.9'],
    canary: null,
    overrides: [
      { check: 'kubernetes', address: '10.0.0.1' },
      { check: 'drain', address: '10.0.0.1', key: 'budget/default/web' },
    ],
    drainTimeout: 300,
    powercycle: ['intel'],
  },
  nodes: [
    {
      address: '10.0.0.1',
      name: 'cp-1',
      identity: 'identity-cp-1',
      role: 'controlplane',
      fromVersion: 'v1.13.2',
      toVersion: 'v1.13.3',
      image: 'factory.talos.dev/metal-installer/abc:v1.13.3',
      schematic: 'abc',
      extensions: ['iscsi-tools'],
      command: { program: 'talosctl', command: ['upgrade'], endpoint: '10.0.0.2', node: '10.0.0.1' },
      confirmation: 'name',
    },
  ],
  soak: 0,
  gateCommand: ['ceph', 'status'],
  gateRetries: 20,
  overridden: ['a sentence'],
  etcdMinor: 'same',
  controlPlanesStaying: 2,
  afterwards: [],
};

const of = { ticket: 3, address: '10.0.0.1' };

/** One of each type: a type that the journal's schema does not know fails here. */
export const examples: { readonly [Type in RunEvent['type']]: Extract<RunEvent, { type: Type }> } = {
  'moved back': { type: 'moved back', ticket: 1, problem: 'refused', uncordoned: ['10.0.0.3'] },
  'jobs awaited': { type: 'jobs awaited', isWaiting: true },
  'temporary changes': {
    type: 'temporary changes',
    changes: { pods: [{ name: 'apps/web-5d8-x2k', workload: 'Deployment apps/web', hash: '5d8' }], nodes: ['ryzen'] },
  },
  'pod watch': { type: 'pod watch', status: 'running' },
  availability: { type: 'availability', down: ['StatefulSet db/postgres'], up: [] },
  'lease awaited': { type: 'lease awaited', holder: { identity: 'admin@laptop_1', node: 'intel', since: 1, until: 2 } },
  compared: {
    type: 'compared',
    comparison: {
      workloads: { back: 1, total: 2 },
      differences: [
        {
          key: 'link eno1',
          subject: { kind: 'link' },
          brief: 'link eno1 is slower',
          isNote: false,
          node: 'intel',
          verdict: 'settling',
          text: 'slower',
          extent: 0.6,
          since: 1,
        },
      ],
    },
  },
  'cordon lifted': { type: 'cordon lifted', ...of },
  'sequence done': { type: 'sequence done', ...of },
  'trial over': { type: 'trial over', ...of },
  'trial changed': { type: 'trial changed', ...of },
  prepared: {
    type: 'prepared',
    problems: ['none\n"quoted" ✓'],
    snapshot: { path: '/state/etcd.db', bytes: 42, sha256: 'ab' },
    ticket: 1,
  },
  checked: {
    type: 'checked',
    ...of,
    blocked: [],
    found: {
      before: {
        version: 'v1.13.2',
        bootId: 'b',
        bootMarker: null,
        schematic: null,
        cordoned: false,
        memberId: '1f',
      },
      command: { program: 'talosctl', command: ['upgrade'], endpoint: '10.0.0.3', node: '10.0.0.1' },
      does: [],
      meanwhile: ['etcd 2/3, can lose 0'],
      warnings: [],
    },
  },
  confirmed: { type: 'confirmed', ...of, typed: 'cp-1' },
  'install started': { type: 'install started', ...of },
  'install ended': { type: 'install ended', ...of, end: { kind: 'code', code: 0 }, installed: 'yes' },
  started: { type: 'started', ...of },
  'not started': { type: 'not started', ...of, reason: 'spawn talosctl ENOENT' },
  'step ended': { type: 'step ended', ...of, end: { kind: 'code', code: 1 }, installed: 'not known' },
  observed: {
    type: 'observed',
    ...of,
    observation: {
      answers: true,
      version: 'v1.13.3',
      bootId: null,
      bootMarker: 'm',
      schematic: 'abc',
      extensions: ['iscsi-tools'],
      stage: 'running',
      ready: true,
      servicesDown: [],
      kubernetesReady: null,
      cordoned: false,
      member: 'not known',
    },
  },
  'time is up': { type: 'time is up', ...of },
  'cordon failed': { type: 'cordon failed', ...of, reason: 'refused' },
  chosen: { type: 'chosen', address: '10.0.0.1', choice: 'end talosctl' },
  'storage improved': { type: 'storage improved', reduced: [{ key: 'ceph/degraded', extent: null }] },
  'cluster checked': {
    type: 'cluster checked',
    ticket: 5,
    problems: ['cp-1 is not responding'],
    isFinal: true,
  },
  'gate passed': { type: 'gate passed', ticket: 4 },
  'gate failed': { type: 'gate failed', ticket: 4, reason: 'exit 1' },
  'storage awaited': {
    type: 'storage awaited',
    ticket: 5,
    awaited: [{ key: 'k', extent: 1, message: 'm', remedy: null }],
  },
  'storage whole': { type: 'storage whole', ticket: 5 },
  disturbed: disturbedBy('quorum'),
  diagnosed: {
    type: 'diagnosed',
    ticket: 3,
    diagnosis: {
      cause: {
        key: 'service:kubelet',
        service: 'kubelet',
        nodes: ['intel'],
        text: 'kubelet failed',
        error: 'exit code 1',
        cure: 'Read its log.',
        commands: ['talosctl logs kubelet'],
        isUnrelated: false,
      },
      crash: { pod: 'apps/web-1', error: 'cannot open a socket' },
      hadUnrelatedCause: true,
      remedy: 'rollback',
      status: 'blocked',
      blockers: ['no quorum'],
    },
  },
  paused: { type: 'paused' },
  continued: { type: 'continued' },
  resumed: { type: 'resumed' },
};

/** One of each kind: a kind that the journal's schema does not know fails here. */
export const tasks: { readonly [Kind in RunTask['kind']]: RunTask } = {
  upgrade: { kind: 'upgrade' },
  reboot: { ...reboot, overrides: [] },
  shutdown: { ...shutdown, overrides: [] },
  rollback: { ...rollback, overrides: [{ check: 'storage', address: '10.0.0.1', key: 'ceph/unknown' }] },
  reset: { ...reset, overrides: [{ check: 'quorum', address: null }] },
  apply: { ...apply, overrides: [] },
};
