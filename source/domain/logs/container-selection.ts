import { isPodOfWorkload, type WorkloadKind } from './pod-names.ts';
import { type LogSource, parseContainerId } from './source.ts';

type SelectedPods =
  /** Without a namespace, the workload may be in any. */
  | { readonly by: 'workload'; readonly workload: WorkloadKind; readonly name: string; readonly namespace?: string }
  | { readonly by: 'namespace'; readonly namespace: string }
  /** `pod` is exactly "NAMESPACE/NAME". */
  | { readonly by: 'pod'; readonly pod: string }
  /** `text` is a container's whole ID, otherwise its start, otherwise any part of it. */
  | { readonly by: 'name'; readonly text: string };

/** Stands for whichever containers match it, for as long as it is open. */
export type ContainerSelection = SelectedPods & {
  readonly kind: 'selection';
  /** Only the container of this name in each pod. */
  readonly container?: string;
  /** As it was typed. It is read as the start of an ID first, because a namespace may be called "jobs". */
  readonly typed?: string;
  /** Only the nodes with these addresses. */
  readonly nodes?: readonly string[];
};

export type LogTarget = LogSource | ContainerSelection;

/** kubectl's names for each kind, the one that we print first. */
const workloadSpellings: ReadonlyMap<WorkloadKind, readonly string[]> = new Map([
  ['Deployment', ['deploy', 'deployment', 'deployments']],
  ['StatefulSet', ['sts', 'statefulset', 'statefulsets']],
  ['DaemonSet', ['ds', 'daemonset', 'daemonsets']],
  ['Job', ['job', 'jobs']],
  ['CronJob', ['cronjob', 'cronjobs', 'cj']],
]);
const namespaceSpellings = ['ns', 'namespace', 'namespaces'];
const resourcePattern = /^(?:([^/:]+)\/)?([a-z]+)(?:\.apps|\.batch)?\/([^/:]+)(?::([^/:]+))?$/i;

/** Accepts any of kubectl's spellings, such as "Deployment" or "deploy". */
export function findWorkloadKind(spelling: string): WorkloadKind | undefined {
  return [...workloadSpellings].find(([, spellings]) => spellings.includes(spelling.toLowerCase()))?.[0];
}

/** Parses "[NAMESPACE/]KIND/NAME[:CONTAINER]" or "ns/NAMESPACE[:CONTAINER]". Anything else is part of a name. */
export function parseSelection(text: string): ContainerSelection {
  const [, namespace, spelling = '', name = '', container] = resourcePattern.exec(text) ?? [];
  const common = { kind: 'selection', typed: text, ...(container && { container }) } as const;
  const workload = findWorkloadKind(spelling);
  if (workload) return { ...common, by: 'workload', workload, name, ...(namespace && { namespace }) };
  if (!namespace && namespaceSpellings.includes(spelling)) return { ...common, by: 'namespace', namespace: name };
  return { kind: 'selection', by: 'name', text };
}

function formatPods(pods: SelectedPods): string {
  switch (pods.by) {
    case 'workload':
      return [pods.namespace, workloadSpellings.get(pods.workload)?.[0], pods.name].filter(Boolean).join('/');
    case 'namespace':
      return `ns/${pods.namespace}`;
    case 'pod':
      return pods.pod;
    case 'name':
      return pods.text;
  }
}

/** Returns the selection as it is typed after `-k`, such as "shop/deploy/cart". */
export function formatSelection(selection: ContainerSelection): string {
  return selection.container ? `${formatPods(selection)}:${selection.container}` : formatPods(selection);
}

export function getSelectionKey(selection: ContainerSelection): string {
  return `selection ${selection.by} ${formatSelection(selection)} ${selection.nodes ?? ''}`;
}

export type IdMatcher = (id: string) => boolean;

function listPodMatchers(pods: SelectedPods): readonly IdMatcher[] {
  switch (pods.by) {
    case 'workload':
      return [
        (id) => {
          const [namespace, pod = ''] = parseContainerId(id).pod.split('/');
          return namespace === (pods.namespace ?? namespace) && isPodOfWorkload(pod, pods.workload, pods.name);
        },
      ];
    case 'namespace':
      return [(id) => id.startsWith(`${pods.namespace}/`)];
    case 'pod':
      return [(id) => parseContainerId(id).pod === pods.pod];
    case 'name':
      return [(id) => id === pods.text, (id) => id.startsWith(pods.text), (id) => id.includes(pods.text)];
  }
}

/** Returns the strictest reading of the selection that matches one of these container IDs. */
export function findIdMatcher(selection: ContainerSelection, ids: readonly string[]): IdMatcher | undefined {
  const { typed } = selection;
  if (typed && ids.some((id) => id.startsWith(typed))) return (id) => id.startsWith(typed);
  const isContainer: IdMatcher = (id) => !selection.container || parseContainerId(id).container === selection.container;
  return listPodMatchers(selection)
    .map((isPod) => (id: string) => isPod(id) && isContainer(id))
    .find((matcher) => ids.some(matcher));
}
