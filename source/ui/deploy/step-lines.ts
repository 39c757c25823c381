import { formatUnboundStep } from '../../domain/advice/actions.ts';
import { asPlanned, lookWithTalosTui } from '../../domain/advice/steps.ts';
import { toCanonicalHost } from '../../domain/base/address.ts';
import { joinFirst } from '../../domain/base/count-text.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { Fact, KeyChoice } from '../../domain/base/frame.ts';
import { hasDisk, hasTalosPartitions } from '../../domain/deploy/machine.ts';
import {
  type DeployedMachine,
  type DeployStep,
  explainDeployState,
  listStuckMachines,
} from '../../domain/deploy/next-step.ts';
import { type DeployedCluster, type DeployState, listDeployedMachines } from '../../state/deploy/deploy-state.ts';
import type { DeployedMachineRecord, DeployRecord } from '../../state/deploy/record.ts';
import type { DeploySource } from '../core/screen.ts';
import type { TaskPage } from '../pages/task-page.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { factLines, toKeyChoice } from '../text/frame-lines.ts';
import { blankLine, type Line } from '../text/lines.ts';
import { alreadyInstalledText } from './deploy-view.ts';

type StepSource = Pick<DeploySource, 'getCluster' | 'routeTo'>;

const remedyByWaitReason: Readonly<Record<string, string>> = {
  time: 'Check that it reaches a time server (NTP, UDP port 123); its default is time.cloudflare.com.',
  network: 'Check its cable, its address and its name servers.',
};

function adviseWaitingMachine(reason: string, address: string, { formatStep }: DeployedCluster): string {
  if (reason !== 'kubelet') return remedyByWaitReason[reason] ?? '';
  return `If it keeps crashing, check its log: ${formatStep(lookWithTalosTui('logs', address, '-s', 'kubelet'))}`;
}

const installingText =
  'A machine downloads Talos, installs it and restarts in a few minutes. After 15 minutes, this page says what to check.';

/** Shows what the deployment is waiting for, and each machine that is itself waiting for something. */
function describeWait(
  { record, observations, machines }: DeployState,
  { text: message, isEtcdStarting }: Extract<DeployStep, { kind: 'wait' }>,
  columns: number,
  source: StepSource,
): TaskPage {
  const warnings = (record?.machines ?? []).flatMap(({ address, hostname, isLeftOut }) => {
    if (isLeftOut || !record) return [];
    if (observations[address]?.situation === 'installing' && machines[address]?.disks.some(hasTalosPartitions))
      return `${hostname}: ${alreadyInstalledText}`;
    const waitsFor = observations[address]?.member?.waitsFor;
    if (!waitsFor) return [];
    return `${hostname}: ${waitsFor.reason}. ${adviseWaitingMachine(waitsFor.name, address, source.getCluster(record))}`;
  });
  const isInstalling =
    !isEtcdStarting &&
    (record?.machines ?? []).some(
      ({ address, isLeftOut }) => !isLeftOut && observations[address]?.situation === 'installing',
    );
  const etcdTexts = (record?.machines ?? []).flatMap(({ address, hostname, isLeftOut }) => {
    const { situation, member } = observations[address] ?? {};
    if (isLeftOut || situation !== 'member' || !member?.etcdText || member.waitsFor) return [];
    return `etcd on ${hostname}: ${member.etcdText}`;
  });
  const facts: readonly Fact[] = [
    { label: 'waiting', mood: 'warning', items: warnings },
    { label: 'now', mood: 'plain', items: isInstalling ? [installingText] : etcdTexts },
  ];
  return {
    answer: { mood: warnings.length > 0 ? 'warning' : 'planned', text: `${message}.` },
    title: 'meanwhile',
    details: factLines(facts, columns),
  };
}

function describeStuckMachine(
  { observations, machines, record }: DeployState,
  { address, hostname, diskMark }: DeployedMachineRecord,
  columns: number,
  source: StepSource,
): TaskPage {
  const { situation, member } = observations[address] ?? {};
  const page = { answer: { mood: 'warning', text: `${hostname} needs attention.` }, title: 'what happened' } as const;
  if (record && situation === 'member' && member?.etcd === 'timed out') {
    const facts: readonly Fact[] = [
      { label: 'cause', mood: 'plain', items: ['its etcd stopped trying to join after 30 minutes'] },
      { label: 'what to do', mood: 'plain', items: ['reboot it in another terminal, so that it tries again'] },
    ];
    return {
      ...page,
      details: factsAndCommandLines(
        facts,
        source.getCluster(record).formatStep({ action: 'reboot', node: { address, name: hostname } }),
        columns,
      ),
    };
  }
  if (record && situation === 'member') {
    const cause = member?.waitsFor?.reason ?? `etcd: ${member?.etcdText ?? 'the machine is not responding'}`;
    const facts: readonly Fact[] = [
      { label: 'now', mood: 'plain', items: ['Its etcd has not started 30 minutes after it got its configuration.'] },
      { label: 'cause', mood: 'warning', items: [cause] },
      { label: 'what to do', mood: 'plain', items: ['Ask the doctor in another terminal. This continues by itself.'] },
    ];
    const command = source.getCluster(record).formatStep(lookWithTalosTui('doctor', address));
    return { ...page, details: factsAndCommandLines(facts, command, columns) };
  }
  const isBack = situation === 'returned';
  const installErrors = member?.installation?.kind === 'failed' ? [member.installation.error] : [];
  const isResponding = isBack || situation === 'install failed';
  const machine = machines[address];
  const isDiskMissing = isBack && machine && diskMark !== null && !hasDisk(machine, diskMark);
  const facts: readonly Fact[] = [
    { label: 'now', mood: 'plain', items: situation ? [explainDeployState(situation, source.routeTo?.(address))] : [] },
    { label: 'cause', mood: 'warning', items: isDiskMissing ? [describeMissingDisk(hostname)] : installErrors },
    { label: 'then', mood: 'plain', items: isResponding ? [] : [`This continues as soon as ${hostname} responds.`] },
  ];
  const choices: KeyChoice[] = [];
  if (isBack)
    choices.push(toKeyChoice(keyLabel('add', 'a'), 'try again', 'sends the selected machine its configuration'));
  if (record?.machines.some((other) => other.address !== address && !other.isLeftOut)) {
    choices.push(toKeyChoice(keyLabel('exclude', 'x'), 'exclude', 'continues without the selected machine'));
  }
  return { ...page, details: factLines(facts, columns), choices };
}

const factsAndCommandLines = (facts: readonly Fact[], command: string, columns: number): readonly Line[] => [
  ...factLines(facts, columns),
  blankLine,
  ...fullCommandLines(command, columns),
];

const toQuestionPage = (hostname: string, text: string, details: readonly Line[]): TaskPage => ({
  answer: { mood: 'plain', text: `Next: ${text}.` },
  title: 'before you confirm',
  details,
  choices: [toKeyChoice(formatKey('enter'), 'continue', `asks you to type ${hostname}`)],
});

const describeMissingDisk = (hostname: string): string =>
  `The machine no longer has the disk that was chosen for Talos. Check its cables, or set another disk in patches/nodes/${hostname}.yaml.`;

function describeConfigure(
  { fingerprints, machines }: DeployState,
  { address, hostname, disk }: DeployedMachineRecord,
  columns: number,
): TaskPage {
  const fingerprint = fingerprints[address];
  const risks = [`Everything on this disk is erased: ${disk}`];
  if (machines[address]?.disks.some(hasTalosPartitions)) risks.push(alreadyInstalledText);
  const advice = 'It gets your secrets, so compare the fingerprint on its console:';
  const facts: readonly Fact[] = [
    { label: 'risk', mood: 'warning', items: risks },
    { label: 'first', mood: 'plain', items: fingerprint ? [advice, fingerprint] : [] },
  ];
  // A machine in maintenance mode belongs to no cluster yet.
  const command = formatUnboundStep(asPlanned('talosctl', 'apply-config', '--insecure', '-n', address, '-f', 'FILE'));
  return toQuestionPage(
    hostname,
    `${hostname} gets its configuration and installs Talos`,
    factsAndCommandLines(facts, command, columns),
  );
}

function describeBootstrap(
  { silent, alreadyBootstrapped }: Extract<DeployStep, { kind: 'bootstrap' }>,
  record: DeployRecord,
  { address, hostname }: DeployedMachineRecord,
  stuck: readonly DeployedMachine[],
  columns: number,
  source: StepSource,
): TaskPage {
  const splitClusterWarning = (name: string): string =>
    `${name} was told to start etcd before. If it has done so, you get two clusters with the same secrets. Press Esc, then select ${name} and press ${keyLabel('add', 'a')} to include it again. Continue only if ${name} was reset or never starts again.`;
  const risk = `Not responding: ${silent.join(', ')}. If one of them already runs etcd for this cluster, you get two clusters with the same secrets. Continue only if you are sure that none was bootstrapped before.`;
  const risks = alreadyBootstrapped.map(splitClusterWarning);
  if (silent.length > 0) risks.push(risk);
  const stuckNames = joinFirst(
    stuck.map((machine) => machine.hostname),
    2,
  );
  const then = stuck.length > 0 ? `this page says what to do about ${stuckNames}` : 'the other machines join it';
  const facts: readonly Fact[] = [
    { label: 'risk', mood: 'warning', items: risks },
    { label: 'then', mood: 'plain', items: record.machines.length > 1 ? [then] : [] },
  ];
  const page = toQuestionPage(
    hostname,
    `${hostname} starts etcd, and with it the cluster`,
    factsAndCommandLines(
      facts,
      source.getCluster(record).formatStep(asPlanned('talosctl', 'bootstrap', '-n', address, '-e', address)),
      columns,
    ),
  );
  if (stuck.length === 0) return page;
  const need = stuck.length === 1 ? 'needs' : 'need';
  return {
    ...page,
    answer: { mood: 'warning', text: `${stuckNames} ${need} attention, but ${hostname} can start etcd.` },
  };
}

function adviseNewEndpoints(record: DeployRecord, { endpoints, formatStep }: DeployedCluster): string | null {
  const listed = new Set(endpoints?.map(toCanonicalHost));
  const missing = record.machines
    .filter(
      ({ role, isLeftOut, address }) => role === 'controlplane' && !isLeftOut && !listed.has(toCanonicalHost(address)),
    )
    .map(({ address }) => address);
  if (missing.length === 0) return null;
  const advice = 'Add the new control planes to the endpoints of your talosconfig, so that upgrades can use them';
  if (endpoints === null) return `${advice}.`;
  return `${advice}: ${formatStep({ action: 'set endpoints', endpoints: [...endpoints, ...missing] })}`;
}

function describeEnd({ record }: DeployState, columns: number, source: StepSource): TaskPage {
  const isAddition = record?.isAddition === true;
  const headline = isAddition ? 'The new machines are part of the cluster.' : 'The cluster is running.';
  const then = isAddition ? '' : `there, ${keyLabel('kubeconfig', 'K')} writes your kubeconfig`;
  const backupAdvice = 'Keep a copy of the cluster’s secrets somewhere safe. You need them to recover it.';
  const advice = record?.isAddition ? adviseNewEndpoints(record, source.getCluster(record)) : backupAdvice;
  const facts: readonly Fact[] = [
    { label: 'what to do', mood: 'plain', items: advice === null ? [] : [advice] },
    { label: 'files', mood: 'plain', items: record ? [record.folder] : [] },
    { label: 'talosconfig', mood: 'plain', items: record ? [`${record.talosconfig}, context ${record.name}`] : [] },
  ];
  return {
    answer: { mood: 'done', text: headline },
    title: 'what happened',
    details: factLines(facts, columns),
    choices: [toKeyChoice(formatKey('enter'), 'open the live view', then)],
  };
}

export function describeDeployStep(
  state: DeployState,
  step: DeployStep,
  columns: number,
  source: StepSource,
): TaskPage {
  if (step.kind === 'wait') return describeWait(state, step, columns, source);
  if (step.kind === 'finished') return describeEnd(state, columns, source);
  const machine = state.record?.machines.find(({ address }) => 'address' in step && address === step.address);
  if (step.kind === 'empty' || !state.record || !machine) {
    return {
      answer: { mood: 'failure', text: 'No control plane is left for this cluster.' },
      title: '',
      details: [],
      choices: [toKeyChoice(keyLabel('add', 'a'), 'include', 'brings back the selected machine')],
    };
  }
  if (step.kind === 'stuck') return describeStuckMachine(state, machine, columns, source);
  return step.kind === 'configure'
    ? describeConfigure(state, machine, columns)
    : describeBootstrap(step, state.record, machine, listStuckMachines(listDeployedMachines(state)), columns, source);
}
