import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { Answer, Fact } from '../../domain/base/frame.ts';
import { isSingleIpAddress, parseEndpointHost, withLeadingV } from '../../domain/deploy/addresses.ts';
import {
  buildDefaultChoices,
  type ClusterChoices,
  type DeployChoices,
  describeFaultTolerance,
  getChosenEndpointUrl,
  getDefaultKubernetes,
  listChosenControlPlanes,
} from '../../domain/deploy/choices.ts';
import { type ChoiceProblem, validateDeployChoices } from '../../domain/deploy/problems.ts';
import type { Screen } from '../core/screen.ts';
import { nextInCycle } from '../format/cycle.ts';
import { choiceDetailLines, choiceLines, defineChoiceField } from '../pages/choice-rows.ts';
import { getPageViewState } from '../pages/commands.ts';
import type { PageDefinition } from '../pages/page.ts';
import { continueRowKey, type TaskPage } from '../pages/task-page.ts';
import { factLines, toKeyChoice } from '../text/frame-lines.ts';
import { defineDeployPage, getDeploySession } from './deploy-view.ts';
import { type ChoicesContext, type DeployChoiceRow, machineChoiceRows } from './machine-rows.ts';

function clusterChoiceRows({ choices, releases, problems, machines }: ChoicesContext): readonly DeployChoiceRow[] {
  const { cluster } = choices;
  const { name, endpoint, isVirtual, talos, kubernetes, schedules } = cluster;
  const change = (changed: Partial<ClusterChoices>): DeployChoices => ({
    ...choices,
    cluster: { ...cluster, ...changed },
  });
  const problem = (field: ChoiceProblem['what']): string | null =>
    problems.find((choiceProblem) => choiceProblem.about === null && choiceProblem.what === field)?.text ?? null;
  const isForeign =
    endpoint !== null && isSingleIpAddress(endpoint) && !machines.some((machine) => machine.address === endpoint);
  const controlPlaneCount = listChosenControlPlanes(choices).length;
  return [
    {
      key: 'name',
      label: 'cluster name',
      value: name,
      help: 'The name of the context in your talosconfig and kubeconfig.',
      problem: problem('name'),
      typed: { text: name, take: (text) => change({ name: text }) },
    },
    {
      key: 'endpoint',
      label: 'endpoint',
      value:
        endpoint === null
          ? `${getChosenEndpointUrl(choices)} (the ${controlPlaneCount > 1 ? 'first ' : ''}control plane)`
          : getChosenEndpointUrl(choices),
      help: `kubectl and all nodes find the Kubernetes API there, for the whole life of the cluster. ${
        controlPlaneCount > 1
          ? 'If the first control plane fails, so does this address: type a free address of the same network, which the control planes then share (virtual IP), or a DNS name for all of them.'
          : 'A DNS name lets you add control planes later. Leave it empty to use the address of the control plane.'
      }`,
      problem: problem('endpoint'),
      typed: {
        text: endpoint ?? '',
        take(text) {
          const host = parseEndpointHost(text);
          const isShared = isSingleIpAddress(host) && !machines.some((machine) => machine.address === host);
          return change({ endpoint: host === '' ? null : host, isVirtual: isShared });
        },
      },
    },
    ...(isForeign
      ? [
          {
            key: 'virtual',
            label: 'virtual IP',
            value: isVirtual ? 'yes, the control planes share this address' : 'no, a load balancer has this address',
            help: `A virtual IP works if all control planes are in one network. It responds once the cluster is running. Until then, it must be unused: ${keyLabel('continue', 'c')} checks whether a machine responds there, but does not notice one that is off. Keep it out of the range of your DHCP server.`,
            problem: null,
            next: () => change({ isVirtual: !isVirtual }),
          },
        ]
      : []),
    {
      key: 'talos',
      label: 'Talos',
      value: talos,
      help: 'The version to install. Its minor version matches the image that the machines were booted from.',
      problem: problem('talos'),
      typed: {
        text: talos,
        take(text) {
          const version = withLeadingV(text);
          return change({
            talos: version,
            contract: version,
            kubernetes: getDefaultKubernetes(version, releases) || kubernetes,
          });
        },
      },
    },
    {
      key: 'kubernetes',
      label: 'Kubernetes',
      value: kubernetes,
      help: 'By default the version that this Talos release comes with.',
      problem: problem('kubernetes'),
      typed: { text: kubernetes, take: (text) => change({ kubernetes: withLeadingV(text) }) },
    },
    {
      key: 'schedules',
      label: 'workloads',
      value: schedules ? 'on all machines' : 'on workers only',
      help: 'In a small cluster, let control planes run your workloads, too.',
      problem: null,
      next: () => change({ schedules: !schedules }),
    },
  ];
}

/** This row chooses between joining the existing cluster and creating a new one. */
function joinClusterRows({
  choices,
  machines,
  releases,
  running,
  patches,
  problems,
}: ChoicesContext): readonly DeployChoiceRow[] {
  if (!running) return [];
  const { joins } = choices.cluster;
  const { name, talos, kubernetes, isInFolder } = running;
  const chosen = machines.filter(({ address }) => choices.machines.some((machine) => machine.address === address));
  return [
    {
      key: 'joins',
      label: 'cluster',
      value: joins ? `join ${name} (Talos ${talos}, Kubernetes ${kubernetes})` : 'a new one',
      help: isInFolder
        ? `The folder has the secrets of ${name}. To make a new cluster, choose another one with --folder DIR.`
        : `The machines can join ${name}, or become a cluster of their own.`,
      problem: joins ? (problems.find(({ about }) => about === null)?.text ?? null) : null,
      ...(isInFolder ? {} : { next: () => buildDefaultChoices(chosen, releases, joins ? null : running, patches) }),
    },
  ];
}

const preparedMachineRows = ({ choices, prepared, problems }: ChoicesContext): readonly DeployChoiceRow[] =>
  choices.machines.map((choice) => {
    const { address, hostname } = choice;
    const next = nextInCycle(prepared, prepared.find(({ name }) => name === hostname) ?? prepared.at(-1));
    const changed = next ? { ...choice, hostname: next.name, role: next.role, disk: next.disk } : choice;
    return {
      key: address,
      label: address,
      value: hostname === '' ? 'none' : `${hostname}, ${choice.role === 'worker' ? 'worker' : 'control plane'}`,
      help: 'The configuration of your folder that this machine gets.',
      problem: problems.find(({ about }) => about === address)?.text ?? null,
      next: () => ({
        ...choices,
        machines: choices.machines.map((machine) => (machine === choice ? changed : machine)),
      }),
    };
  });

const newConfigurationRows = (input: ChoicesContext): readonly DeployChoiceRow[] => [
  ...joinClusterRows(input),
  ...(input.choices.cluster.joins ? [] : clusterChoiceRows(input)),
  ...input.choices.machines.flatMap((choice) => machineChoiceRows(choice, input)),
];

/** Returns null until there is something to choose. */
export function getChoicesContext(screen: Screen): ChoicesContext | null {
  const { choices } = screen.view.getState().deploy;
  const { source } = getDeploySession(screen);
  if (choices === null) return null;
  const { machines: byAddress, addresses } = source.store.getState();
  // A machine that was removed from the list is ignored.
  const machines = addresses.flatMap((address) => byAddress[address] ?? []);
  const skipped = addresses.filter((candidate) => choices.machines.every(({ address }) => address !== candidate));
  const { releases, prepared, patches } = source;
  const running = source.running ?? null;
  const problems = validateDeployChoices(choices, machines, running, releases);
  return { choices, machines, skipped, releases, running, prepared, patches, problems };
}

/** The cluster's choices come first, followed by those of each machine. */
export function deployChoiceRows(screen: Screen): readonly DeployChoiceRow[] {
  const input = getChoicesContext(screen);
  if (input === null) return [];
  const settings = input.choices.cluster.isPrepared ? preparedMachineRows(input) : newConfigurationRows(input);
  return [
    ...settings,
    { key: continueRowKey, label: 'continue', value: '', help: 'The next page shows the files.', isHeading: true },
  ];
}

export function getSelectedDeployChoice(screen: Screen): DeployChoiceRow | undefined {
  const rows = deployChoiceRows(screen);
  const { cursor } = getPageViewState(screen, 'deploy-choices');
  return rows.find(({ key }) => key === cursor) ?? rows[0];
}

export function setDeployChoices(screen: Screen, choices: DeployChoices): void {
  getDeploySession(screen).source.clearFailure();
  screen.view.setState(({ deploy }) => ({ deploy: { ...deploy, choices } }));
}

function listFacts({ choices, skipped }: ChoicesContext): readonly Fact[] {
  const { joins, isPrepared } = choices.cluster;
  const tolerance = describeFaultTolerance(listChosenControlPlanes(choices).length);
  return [
    { label: 'effect', mood: 'plain', items: joins || isPrepared ? [] : [tolerance] },
    { label: 'excluded', mood: 'warning', items: skipped.length === 0 ? [] : [`not ready: ${skipped.join(', ')}`] },
  ];
}

function getAnswer(problemCount: number): Answer {
  if (problemCount === 0) return { mood: 'done', text: 'These choices are ready to use.' };
  return {
    mood: 'failure',
    text: `${problemCount === 1 ? 'One choice needs' : `${problemCount} choices need`} a change.`,
  };
}

function buildPage(screen: Screen, columns: number): TaskPage {
  const input = getChoicesContext(screen);
  const rows = deployChoiceRows(screen);
  const row = getSelectedDeployChoice(screen);
  const problemCount = input?.problems.length ?? 0;
  const nextKey = row?.key === continueRowKey ? formatKey('enter') : keyLabel('continue', 'c');
  return {
    answer: getAnswer(problemCount),
    facts: input ? factLines(listFacts(input), columns) : [],
    list: { rows: choiceLines(rows), keys: rows.map(({ key }) => key) },
    title: row?.label.trim() ?? '',
    details: row ? choiceDetailLines(row, columns) : [],
    choices: [
      problemCount === 0
        ? toKeyChoice(nextKey, 'continue', 'writes nothing yet')
        : toKeyChoice(nextKey, 'go to the next problem'),
    ],
  };
}

/** On this page the user chooses the cluster's settings and each machine's configuration. */
export const deployChoicesPage: PageDefinition = {
  ...defineDeployPage('deploy-choices', buildPage),
  field: { ...defineChoiceField('deploy-choices', deployChoiceRows, setDeployChoices), label: () => ' new value:' },
};
