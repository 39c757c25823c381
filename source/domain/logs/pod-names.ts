export type WorkloadKind = 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'Job' | 'CronJob';

// Kubernetes cuts the base of a generated name to 58 characters, and adds five (k8s.io/apiserver, pkg/storage/names).
// They and a ReplicaSet's hash have no vowels, and no 0, 1 or 3 (k8s.io/apimachinery, pkg/util/rand).
const maxBaseLength = 58;
const generatedNamePattern = /^(.+)[bcdfghjklmnpqrstvwxz2456789]{5}$/;

/** What follows "NAME-" in the base of a pod's name, whole and cut short (Kubernetes' pkg/controller). */
const infixPatterns = {
  // A hash never looks like a CronJob's time, which is in minutes since the epoch.
  Deployment: {
    whole: /^(?!2\d{7}-)[bcdfghjklmnpqrstvwxz2456789]{6,10}-$/,
    cut: /^[bcdfghjklmnpqrstvwxz2456789]{0,10}$/,
  },
  DaemonSet: { whole: /^$/, cut: /^$/ },
  Job: { whole: /^(?:\d{1,5}-)?$/, cut: /^$/ },
  CronJob: { whole: /^\d{8}-(?:\d{1,5}-)?$/, cut: /^\d{0,8}(?:-\d{1,5}-)?$/ },
} as const;

/** An indexed Job shortens its name to keep the index. */
const jobIndexPattern = /-\d{1,5}-$/;

/** Goes by the names alone, so it needs no Kubernetes. Workloads whose first 58 characters agree look alike. */
export function isPodOfWorkload(pod: string, kind: WorkloadKind, name: string): boolean {
  const prefix = `${name}-`;
  if (kind === 'StatefulSet') return pod.startsWith(prefix) && /^\d+$/.test(pod.slice(prefix.length));
  const base = generatedNamePattern.exec(pod)?.[1];
  if (base === undefined) return false;
  const mayBeCut = base.length === maxBaseLength;
  if (!base.startsWith(prefix)) {
    return mayBeCut && prefix.startsWith(kind === 'Job' ? base.replace(jobIndexPattern, '') : base);
  }
  const infix = base.slice(prefix.length);
  return infixPatterns[kind].whole.test(infix) || (mayBeCut && infixPatterns[kind].cut.test(infix));
}
