import path from 'node:path';
import { hostOf } from '../../domain/address.ts';
import { restoreEtcdCommand, type SnapshotToRestore, wipeEtcdCommand } from '../../domain/etcd.ts';
import type { SaidLine } from '../../domain/lines.ts';
import { type NodeRecord, nodeName, nodeNames } from '../../domain/node.ts';
import {
  mayBeReplaced,
  nextRestore,
  type RestoreOrders,
  type RestoreStep,
  restoreOrders,
} from '../../domain/recovery/restore.ts';
import { whyForeign } from '../../domain/recovery/snapshots.ts';
import type { Engine } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import { readHistory } from '../../program/history.ts';
import { type OpenedSnapshot, openSnapshot } from '../../program/recovery/snapshots.ts';
import { shownCommand } from '../../program/shown-command.ts';
import { selectEtcd, selectNodes } from '../../state/selectors.ts';
import { exitCodes } from '../../text/errors.ts';
import { quoteForShell } from '../../text/shell-quote.ts';
import { wrapWords } from '../../text/width.ts';
import { jsonText, type Output, warn } from '../shared/print.ts';

/** A command as it is typed for this cluster. */
type Shown = (node: NodeRecord, ...command: readonly string[]) => string;

/** Without quorum there is no virtual IP, so each machine is asked itself. */
export const shownFor =
  ({ settings: { talosctlPath: program }, way }: Pick<ClusterSetup, 'settings' | 'way'>): Shown =>
  ({ address }, ...command) => {
    const node = hostOf(address);
    return shownCommand({ program, command, endpoint: node, node }, way.identity);
  };

/** What to do now, with the commands for this cluster. Nothing is run. */
export function restoreLines(
  step: RestoreStep,
  snapshot: SnapshotToRestore,
  talosctl: Shown,
): readonly SaidLine[] {
  switch (step.kind) {
    case 'has quorum':
      return [
        'etcd has quorum: there is nothing to restore.',
        'If a control plane is dead, replace it: talos-tui replace NODE',
        'One that was off during a restore cannot join with its old data: talos-tui doctor says how to wipe it.',
      ];
    case 'unknown':
      return [
        'The state of etcd is unknown, because no control plane reports it. Start one of them, then run this again.',
      ];
    case 'wipe':
      return [
        'etcd has lost its quorum.',
        ...(step.silent.length === 0
          ? []
          : [
              `First try to start ${nodeNames(step.silent)} again: that is better than any restore. If they run and only the network is broken, repair that.`,
            ]),
        `${step.silent.length === 0 ? 'Save' : 'If that is impossible, save'} what each control plane still has, and restore the snapshot with the highest revision:`,
        ...step.planes.map(({ address }) => ({
          command: `talos-tui etcd snapshot backups/ -n ${hostOf(address)}`,
        })),
        'Then wipe the data of etcd on every control plane. This also deletes their local volumes and images:',
        ...step.planes.map((plane) => ({ command: talosctl(plane, ...wipeEtcdCommand(false)) })),
        'Talos 1.14 can keep etcd on a partition of its own: if `talosctl get volumestatus ETCD` shows one, wipe EPHEMERAL,ETCD.',
        'When they have restarted, run this again.',
      ];
    case 'recover':
      return [
        'etcd has no data on any control plane that responds.',
        ...(step.silent.length === 0
          ? []
          : [
              `${nodeNames(step.silent)} ${step.silent.length === 1 ? 'does' : 'do'} not respond. If they restart, wait for them and run this again. If they still run etcd, this makes a second cluster: switch them off.`,
            ]),
        `Restore the snapshot on ${nodeName(step.plane)}, and on no other one:`,
        { command: talosctl(step.plane, ...restoreEtcdCommand(snapshot)) },
        'The others join it. One that is off now must be wiped before it joins. When `talos-tui etcd` shows all members, restart the kubelets, the network plugin and the controllers:',
        'their caches miss that the database went back.',
      ];
  }
}

/** Nobody is told to start a machine again that was replaced. */
function withoutReplaced(step: RestoreStep, orders: RestoreOrders) {
  if (step.kind === 'has quorum') return { step, replaced: [] };
  const [away = [], left = []] = [true, false].map((wanted) =>
    step.silent.filter((node) => mayBeReplaced(node, orders) === wanted),
  );
  const replaced = away.map(
    (node) =>
      `A member with the name or address of ${nodeName(node)} was removed from etcd before. If this is that machine, leave it off. Else start it again first.`,
  );
  return { step: { ...step, silent: left }, replaced };
}

/** An encrypted snapshot was decrypted for this check alone. */
function decryptedByHand({ file, encrypted }: OpenedSnapshot, ageIdentity: string | null) {
  if (encrypted === null) return { file, how: [] };
  const name = path.basename(encrypted, '.age');
  const decrypt = quoteForShell(['age', '--decrypt', '-i', ageIdentity ?? '', '-o', name, encrypted]);
  return { file: name, how: ['The snapshot must be decrypted first:', { command: decrypt }] };
}

/** What comes next, for a script. */
function planJson(
  opened: OpenedSnapshot,
  step: RestoreStep,
  lines: readonly SaidLine[],
  foreign: string | null,
) {
  const { file, encrypted, revision, isCopy } = opened;
  return jsonText({
    restore: {
      step: step.kind,
      snapshot: { path: encrypted ?? file, isEncrypted: encrypted !== null, revision, isCopy },
      silent: 'silent' in step ? step.silent.map(({ address }) => address) : [],
      commands: lines.flatMap((line) => (typeof line === 'string' ? [] : [line.command])),
      warnings: foreign === null ? [] : [foreign],
    },
  });
}

/** `talos-tui etcd restore FILE`: checks the snapshot, and says what comes next. It changes nothing. */
export async function planRestore(
  engine: Engine,
  found: ClusterSetup,
  typed: string,
  ageIdentity: string | null,
  isJson = false,
): Promise<Output> {
  const { signal } = new AbortController();
  const opened = await openSnapshot(engine, found, { typed, ageIdentity }, signal);
  if ('problem' in opened) {
    warn(opened.problem);
    return { text: '', exitCode: exitCodes.notHealthy };
  }
  const state = engine.store.getState();
  const nodes = selectNodes(state.nodes);
  const orders = restoreOrders(readHistory(found, state), nodes);
  const next = nextRestore(nodes, selectEtcd(state), orders.restore?.address);
  const { step, replaced } = withoutReplaced(next, orders);
  const exitCode =
    { 'has quorum': exitCodes.healthy, unknown: exitCodes.nothingRead }[step.kind as string] ??
    exitCodes.notHealthy;
  const foreign = step.kind === 'has quorum' ? null : whyForeign(opened.nodes, nodes);
  const { file, how } = decryptedByHand(opened, ageIdentity);
  const lines = [
    ...(opened.why === null ? [] : [opened.why]),
    ...(foreign === null ? [] : [foreign]),
    ...(step.kind === 'recover' ? how : []),
    ...restoreLines(step, { file, isCopy: opened.isCopy }, shownFor(found)),
    ...replaced,
  ];
  if (isJson) return { text: planJson(opened, step, lines, foreign), exitCode };
  const wrapped = lines.flatMap((line) =>
    typeof line === 'string' ? wrapWords(line, 80) : [`  ${line.command}`],
  );
  return { text: `${wrapped.join('\n')}\n`, exitCode };
}
