import { nameSetting } from './setting-advice.ts';

/** A node is affected if it meets every condition that is set. */
interface RegressionConditions {
  /** The node has one of these extensions. */
  readonly extensions?: readonly string[];
  readonly architecture?: string;
  /** Its machine configuration has this. */
  readonly setting?: 'userVolumes' | 'hasSchedulerProfiles' | 'hasSchedulerIntegers';
  /** It runs an older Kubernetes than this minor. */
  readonly kubernetesBefore?: string;
}

/** Both are versions of one minor. `fixed` is the first release without the fault. */
interface AffectedRange {
  readonly first: string;
  readonly fixed: string;
}

/** A fault of some Talos releases that affects only nodes with a certain setup. */
export interface Regression {
  /** The issue that confirms it. This is also its id. */
  readonly source: string;
  /** Oldest first. */
  readonly ranges: readonly [AffectedRange, ...AffectedRange[]];
  readonly conditions: RegressionConditions;
  /** This follows the word "breaks". */
  readonly subject: string;
  readonly effect: string;
  /** What a node suffers if it goes back from an affected release to an older one. */
  readonly effectOfGoingBack?: string;
}

/** docs/dev/checks.md says what a row needs. Each comment names the fix, whose tags give `fixed`. */
export const builtInRegressions: readonly Regression[] = [
  // Commit 8135db0. These releases have open-iscsi 2.1.12 without the patch.
  {
    source: 'siderolabs/extensions#1182',
    ranges: [
      { first: 'v1.13.8', fixed: 'v1.13.9' },
      { first: 'v1.14.0-beta.0', fixed: 'v1.14.0-rc.1' },
    ],
    conditions: { extensions: ['iscsi-tools'] },
    subject: 'iscsi-tools',
    effect: 'iSCSI volumes, such as Longhorn’s, fail to attach, and going back does not fix that',
    effectOfGoingBack: 'it cannot read the newer records in /var/lib/iscsi, so iSCSI volumes fail to attach',
  },
  // Commit 5ed296b76. The cause is the fix for the next row.
  {
    source: 'siderolabs/talos#13445',
    ranges: [{ first: 'v1.13.3', fixed: 'v1.13.4' }],
    conditions: { setting: 'hasSchedulerIntegers' },
    subject: 'the control plane',
    effect: `its pods do not start if ${nameSetting('schedulerConfig')} has an integer`,
  },
  // Commit 5633c7791.
  {
    source: 'siderolabs/talos#13350',
    ranges: [{ first: 'v1.13.2', fixed: 'v1.13.3' }],
    conditions: { setting: 'hasSchedulerProfiles', kubernetesBefore: '1.36' },
    subject: 'kube-scheduler',
    effect: `before Kubernetes 1.36, it crashes if ${nameSetting('schedulerConfig')} has profiles`,
  },
  // Commit 558e19a. A zvol that is still in use can hang later releases too (siderolabs/extensions#1174, not confirmed).
  {
    source: 'siderolabs/extensions#1085',
    ranges: [{ first: 'v1.13.0-rc.0', fixed: 'v1.13.4' }],
    conditions: { extensions: ['zfs'] },
    subject: 'zfs',
    effect: 'with a busy pool, a reboot hangs for 20 minutes or more',
  },
  // Commits da53d40 and f5bed72.
  {
    source: 'siderolabs/extensions#1073',
    ranges: [{ first: 'v1.13.0', fixed: 'v1.13.1' }],
    conditions: {
      extensions: ['nvidia-fabricmanager-lts', 'nvidia-fabricmanager-production'],
      architecture: 'amd64',
    },
    subject: 'nvidia-fabricmanager',
    effect: 'its service crashes, so NVLink does not work',
  },
  // Commit c3b04844e. Talos 1.10 had the same fault (siderolabs/talos#11223).
  {
    source: 'siderolabs/talos#12797',
    ranges: [
      { first: 'v1.10.0', fixed: 'v1.10.5' },
      { first: 'v1.12.0', fixed: 'v1.12.5' },
    ],
    conditions: { setting: 'userVolumes' },
    subject: 'user volumes',
    effect: 'a restart of the kubelet unmounts them',
  },
];
