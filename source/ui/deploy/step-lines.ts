import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import type { Route } from '../../domain/cluster/inventory/endpoint-failure.ts';
import { hasDisk, hasTalosPartitions } from '../../domain/deploy/machine.ts';
import { type DeployStep, explainDeployState } from '../../domain/deploy/next-step.ts';
import type { DeployState } from '../../state/deploy/deploy-state.ts';
import type { DeployedMachineRecord, DeployRecord } from '../../state/deploy/record.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import { blankLine, type Line, wrapHanging } from '../text/lines.ts';
import { resultSummaryLines } from '../text/summary.ts';
import { alreadyInstalledText } from './deploy-view.ts';

/** The command names the talosconfig and context explicitly, because the new cluster is not the one currently open. */
export const buildDeployCommand = (
  { talosconfig, name }: DeployRecord,
  address: string,
  verb: string,
  ...flags: readonly string[]
): string =>
  quoteForShell([
    'talosctl',
    verb,
    '-n',
    address,
    '-e',
    address,
    ...flags,
    '--talosconfig',
    talosconfig,
    '--context',
    name,
  ]);

const remedyByWaitReason: Readonly<Record<string, string>> = {
  time: 'Check that it reaches a time server (NTP, UDP port 123); its default is time.cloudflare.com.',
  network: 'Check its cable, its address and its name servers.',
  kubelet: 'If it keeps crashing, check its log: talos-tui logs NODE kubelet',
};

const installingText =
  'A machine downloads Talos, installs it and restarts in a few minutes. After 15 minutes, this page says what to check.';

/** Shows what the deployment is waiting for, and each machine that is itself waiting for something. */
function waitStepLines(
  { record, observations, machines }: DeployState,
  { text: message, isEtcdStarting }: Extract<DeployStep, { kind: 'wait' }>,
  columns: number,
): readonly Line[] {
  const warnings = (record?.machines ?? []).flatMap(({ address, hostname, isLeftOut }) => {
    if (isLeftOut) return [];
    if (observations[address]?.situation === 'installing' && machines[address]?.disks.some(hasTalosPartitions))
      return `${hostname}: ${alreadyInstalledText}`;
    const waitsFor = observations[address]?.member?.waitsFor;
    return waitsFor ? `${hostname}: ${waitsFor.reason}. ${remedyByWaitReason[waitsFor.name] ?? ''}` : [];
  });
  const isInstalling =
    !isEtcdStarting &&
    (record?.machines ?? []).some(
      ({ address, isLeftOut }) => !isLeftOut && observations[address]?.situation === 'installing',
    );
  return [
    ...wrapHanging(' ', `${message} …`, columns),
    ...(isInstalling ? wrapHanging(' ', installingText, columns, 'dim') : []),
    ...warnings.flatMap((text) => [blankLine, ...wrapHanging(' ▲ ', text, columns, 'warning')]),
  ];
}

function stuckStepLines(
  { observations, machines, record }: DeployState,
  { address, hostname, diskMark }: DeployedMachineRecord,
  columns: number,
  route: Route | undefined,
): readonly Line[] {
  const situation = observations[address]?.situation;
  const text = (message: string): readonly Line[] => wrapHanging(' ', message, columns);
  const heading = wrapHanging(' ▲ ', `${hostname} needs attention.`, columns, 'warning');
  if (record && situation === 'member' && observations[address]?.member?.etcd === 'timed out') {
    return [
      ...heading,
      ...text(
        `etcd on ${hostname} stopped trying to join after 30 minutes. To make it try again, reboot it in another terminal:`,
      ),
      blankLine,
      ...fullCommandLines(buildDeployCommand(record, address, 'reboot', '--wait=false'), columns),
    ];
  }
  const isBack = situation === 'returned';
  const machine = machines[address];
  const next = isBack
    ? `Then select ${hostname} and press ${keyLabel('add', 'a')} to send the configuration again.`
    : `This continues as soon as ${hostname} responds.`;
  const canExclude = record?.machines.some((one) => one.address !== address && !one.isLeftOut);
  return [
    ...heading,
    ...text(situation ? explainDeployState(situation, route) : ''),
    ...(isBack && machine && diskMark !== null && !hasDisk(machine, diskMark)
      ? wrapHanging(' ▲ ', describeMissingDisk(hostname), columns, 'warning')
      : []),
    blankLine,
    ...text(canExclude ? `${next} To continue without it, select it and press ${keyLabel('exclude', 'x')}.` : next),
  ];
}

const describeMissingDisk = (hostname: string): string =>
  `The machine no longer has the disk that was chosen for Talos. Check its cables, or set another disk in patches/nodes/${hostname}.yaml.`;

function configureStepLines(
  { fingerprints, machines }: DeployState,
  { address, hostname, disk }: DeployedMachineRecord,
  columns: number,
): readonly Line[] {
  const fingerprint = fingerprints[address];
  const text = (message: string): readonly Line[] => wrapHanging(' ', message, columns);
  return [
    ...text(`${hostname} gets its configuration, installs Talos and restarts.`),
    ...wrapHanging(' ▲ ', `Everything on this disk is erased: ${disk}`, columns, 'warning'),
    ...(machines[address]?.disks.some(hasTalosPartitions)
      ? wrapHanging(' ▲ ', alreadyInstalledText, columns, 'warning')
      : []),
    ...(fingerprint
      ? [
          blankLine,
          ...text('The configuration has the secrets of the cluster. Compare the fingerprint on its console:'),
          ...wrapHanging('   ', fingerprint, columns, 'bold'),
        ]
      : []),
    blankLine,
    ...fullCommandLines(
      quoteForShell(['talosctl', 'apply-config', '--insecure', '-n', address, '-f', `${hostname}.yaml`]),
      columns,
    ),
  ];
}

function bootstrapStepLines(
  { silent, alreadyBootstrapped }: Extract<DeployStep, { kind: 'bootstrap' }>,
  record: DeployRecord,
  { address, hostname }: DeployedMachineRecord,
  columns: number,
): readonly Line[] {
  const splitClusterWarning = (name: string): string =>
    `${name} was told to start etcd before. If it has done so, you get two clusters with the same secrets. Press Esc, then select ${name} and press ${keyLabel('add', 'a')} to include it again. Continue only if ${name} was reset or never starts again.`;
  const risk = `Not responding: ${silent.join(', ')}. If one of them already runs etcd for this cluster, you get two clusters with the same secrets. Continue only if you are sure that none was bootstrapped before.`;
  return [
    ...wrapHanging(
      ' ',
      `${hostname} starts etcd, and with it the cluster. This is done once${record.machines.length > 1 ? '; the other machines join it' : ''}.`,
      columns,
    ),
    ...alreadyBootstrapped.flatMap((name) => [
      blankLine,
      ...wrapHanging(' ▲ ', splitClusterWarning(name), columns, 'warning'),
    ]),
    ...(silent.length === 0 ? [] : [blankLine, ...wrapHanging(' ▲ ', risk, columns, 'warning')]),
    blankLine,
    ...fullCommandLines(buildDeployCommand(record, address, 'bootstrap'), columns),
  ];
}

function finishedStepLines({ record }: DeployState, columns: number): readonly Line[] {
  const isAddition = record?.isAddition === true;
  const headline = isAddition ? 'The new machines are part of the cluster.' : 'The cluster is running.';
  const then = isAddition ? '' : `; there, ${keyLabel('kubeconfig', 'K')} writes your kubeconfig`;
  const facts = record
    ? ([
        ['files', record.folder],
        ['talosconfig', `${record.talosconfig}, context ${record.name}`],
      ] as const)
    : [];
  const next = [{ key: formatKey('enter'), does: `open the live view${then}` }];
  const backupAdvice =
    'Keep a copy of the secrets in that folder somewhere safe. You need them to recover the cluster.';
  const added = record?.machines.filter(({ role, isLeftOut }) => role === 'controlplane' && !isLeftOut) ?? [];
  const endpointAdvice = `Add the new control planes to the endpoints of your talosconfig, so that upgrades can use them: talosctl config endpoint EXISTING ${added.map(({ address }) => address).join(' ')}`;
  const advice = isAddition ? (added.length > 0 ? endpointAdvice : null) : backupAdvice;
  return [
    ...resultSummaryLines({ isComplete: true, headline, left: [], facts, next }, columns),
    ...(advice === null ? [] : [blankLine, ...wrapHanging(' ', advice, columns)]),
  ];
}

export function deployStepLines(state: DeployState, step: DeployStep, columns: number, route?: Route): readonly Line[] {
  if (step.kind === 'wait') return waitStepLines(state, step, columns);
  if (step.kind === 'finished') return finishedStepLines(state, columns);
  if (step.kind === 'empty') {
    const message = `No control plane is left for this cluster. Select a machine and press ${keyLabel('add', 'a')} to include it again.`;
    return wrapHanging(' ', message, columns);
  }
  const machine = state.record?.machines.find(({ address }) => address === step.address);
  if (!state.record || !machine) return [];
  if (step.kind === 'stuck') return stuckStepLines(state, machine, columns, route);
  return step.kind === 'configure'
    ? configureStepLines(state, machine, columns)
    : bootstrapStepLines(step, state.record, machine, columns);
}
