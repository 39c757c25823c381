import type { NodePressure } from '../../apps/pressure.ts';
import { isAbout } from '../../cluster/status/finding-subject.ts';
import { nameOldFormOnly, nameSetting } from '../../talos/setting-advice.ts';
import { type DoctorFinding, joinQuotes, type Remedy } from '../finding.ts';
import { findPodCure } from './pod-cures.ts';

const admit = (text: string, advice: string): Remedy => ({ next: `${text} ${advice}`.trim(), isCauseUnknown: true });

/**
 * The remedy for an error that no rule knows. `findErrorCure` may still know its class.
 * @param advice - never a guess, such as to undo a change: `listChangesBeforeProblem` advises that if there was one
 */
export const admitNoCure = (advice = ''): Remedy => admit('No fix is known for this error.', advice);

export const tryAgainRemedy =
  'Try again. If the error persists, check whether this computer, the endpoint or the node is too busy.';

/** Like `admitNoCure`, for a symptom that may have no error. */
export const admitNoCause = (advice = ''): Remedy => admit('No root cause was found.', advice);

export const admitNoPullCure = (): Remedy =>
  admitNoCure('Check that the tag exists, and that the node reaches the registry.');

/** Where the machine config sets a component's flags, and its configuration file. */
const placesByComponent: readonly (readonly [component: RegExp, flags: string, file?: string])[] = [
  [/scheduler/i, nameSetting('schedulerFlags'), nameSetting('schedulerConfig')],
  [/controller-?manager/i, nameSetting('controllerManagerFlags')],
  [/apiserver/i, nameSetting('apiServerFlags')],
  [/kube-proxy/, nameSetting('proxyFlags')],
  [/^kubelet |Kubelet/, nameSetting('kubeletFlags'), nameSetting('kubeletConfig')],
  [/^etcd\b/, nameSetting('etcdFlags')],
];

/** The errors are those of Talos' argsbuilder, pflag, Go's flag package, and Kubernetes' feature gates and decoder. */
const refusals: readonly (readonly [
  error: RegExp,
  cure: (name: string, flags: string, file?: string) => string | undefined,
])[] = [
  [
    /extra arg "([\w.-]+)" is not allowed/,
    (name, flags, file) =>
      `Remove "${name}" from ${flags}: Talos sets that flag itself.${name === 'config' && file ? ` Put those settings in ${file}.` : ''}`,
  ],
  [
    /(?:unknown flag|flag provided but not defined): --?([\w.-]*\w)/,
    (name, flags) => `Remove "${name}" from ${flags}, or correct its name: this version has no such flag.`,
  ],
  [
    /unrecognized feature gate: (\w+)/,
    (name, flags, file) =>
      `Remove the feature gate ${name} from ${flags}${file ? ` or ${file}` : ''}: this version lacks it.`,
  ],
  [
    /invalid (?:argument|value) .*? for (?:\\?"(?:-\w, )?--|flag -)([\w.-]*\w)/,
    (name, flags) => `Correct the value of "${name}" in ${flags}.`,
  ],
  [
    /unknown field \\?"([\w.[\]]+)/,
    (name, _, file) => file && `Remove "${name}" from ${file}, or correct its name: this version has no such field.`,
  ],
];

function findRefusedSetting(component: string, error: string): string | undefined {
  // Talos renders all static pods in one controller, whose error names the resource.
  const owner = `${component} ${/for "(\w+)\.kubernetes\.talos\.dev/.exec(error)?.[1] ?? ''}`;
  const [, flags, file] = placesByComponent.find(([pattern]) => pattern.test(owner)) ?? [];
  const [pattern, cure] = refusals.find(([errorPattern]) => errorPattern.test(error)) ?? [];
  const name = pattern?.exec(error)?.[1];
  return flags && name && cure?.(name, flags, file);
}

type Cures = readonly (readonly [error: RegExp, next: string])[];

const machineCures: Cures = [
  [/not allowed outside of \/var/, `In ${nameOldFormOnly('files')}, create files only under /var.`],
  [
    /snapshot missing hash|invalid database|file size too small/,
    'The file is not a complete etcd snapshot. Keep it, and restore another. Do not bootstrap without one: that creates an empty cluster.',
  ],
  [
    /(?:\/proc\/sys|\/sys)\/[\w./-]+: no such file or directory/,
    `Load the kernel module that provides the missing path with ${nameSetting('kernelModules')}. If Talos runs in a container, load it on the host.`,
  ],
  [
    /error while loading shared libraries: \S+ cannot open/,
    'The program needs a library that its image lacks. Use another version of the image. For an extension, upgrade or go back to another Talos version.',
  ],
  // Webhooks also use the kubelet's port, but not its paths.
  [
    /:10250\/(?:metrics|stats|pods)\b.*(?:contain any IP SANs|unknown authority)/,
    `The kubelets’ certificates are self-signed. Set rotate-server-certificates in ${nameSetting('kubeletFlags')} and install an approver, or skip the check (metrics-server: --kubelet-insecure-tls).`,
  ],
  [/no space left on device/, 'Free some space, or use a larger disk. The disks tab shows what fills the disk.'],
  [
    /address already in use/,
    'Another program holds the port, often a pod on the host network. Move one of the two to another port.',
  ],
];

const findInTable = (cures: Cures, error: string): string | undefined =>
  cures.find(([pattern]) => pattern.test(error))?.[1];

/** Returns the remedy for pods that a node's pressure has evicted or keeps waiting. */
export const getPressureCure = ({ node, resource }: NodePressure): Remedy => ({
  next: `Free some ${resource} on ${node}. The node takes pods again about five minutes later.`,
});

/** Returns the remedy for the class of error that a node's finding quotes, if it is known. */
export function findErrorCure(finding: DoctorFinding): Remedy | null {
  const { subject, isCauseUnknown, hasFailed } = finding;
  if (!isCauseUnknown && !hasFailed && !isAbout(finding, 'static pod')) return null;
  const error = joinQuotes(finding);
  const next = findRefusedSetting(subject?.name ?? '', error) ?? (isCauseUnknown && findInTable(machineCures, error));
  if (next) return { next };
  return isCauseUnknown && isAbout(finding, 'pod') ? (findPodCure(error)?.remedy ?? null) : null;
}
