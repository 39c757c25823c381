import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import type { Fault, FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import type { NodeState, World } from '../../../source/simulator/cluster/world-state.ts';
import {
  buildSnapshotFile,
  getMemberEtcdData,
  parseSimulatedSnapshot,
  type SimulatedEtcdData,
} from '../../../source/simulator/etcd/etcd-data.ts';
import { appendAction, createActionReader, readScenario } from '../../../source/simulator/practice/practice-folder.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';
import { buildMachines } from '../cluster.ts';
import { listNodeNames } from '../story-cluster.ts';
import { type Damage, damages, type MishapName, mishaps } from './faults.ts';
import type { RecoveryStory } from './story.ts';

export const backupName = 'backup.db';

export const getNode = (world: World, name: string): NodeState => world.byName.get(name) as NodeState;

const isSameFault = (one: Fault, other: Fault): boolean => one.name === other.name && one.node === other.node;

function listDamage(story: RecoveryStory): readonly Fault[] {
  const { own, others, last = [], cluster = [] }: Damage = damages[story.damage];
  const otherNames = listNodeNames({ ...story, workers: 0 }).filter((name) => name !== story.node);
  const place = (names: readonly FaultName[], node: string | null) => names.map((name) => ({ name, node }));
  return [
    ...place(cluster, null),
    ...place(own, story.node),
    ...otherNames.flatMap((node) => place(others, node)),
    ...place(last, otherNames.at(-1) ?? null),
  ];
}

/** The story's practice cluster, with all that is done to it from outside talos-tui. */
export class RecoveryCluster {
  readonly lab: RunPractice;
  readonly readActions: () => readonly RecordedAction[];
  readonly getWorld: (at?: number) => World;
  readonly #story: RecoveryStory;
  #damage: readonly Fault[] = [];
  #mishaps: readonly Fault[] = [];

  constructor(story: RecoveryStory, lab: RunPractice) {
    const scenario = readScenario(lab.practice.directory);
    this.#story = story;
    this.lab = lab;
    this.readActions = createActionReader(lab.practice.directory);
    this.getWorld = (at = Date.now()) => getWorldAt(scenario, this.readActions(), at);
  }

  /** Returns the revision of the user's snapshot. */
  saveBackup(): number {
    const world = this.getWorld();
    const data = getMemberEtcdData(world, getNode(world, 'ryzen'));
    writeFileSync(join(this.lab.sandbox.workingDirectory, backupName), buildSnapshotFile(data));
    return data.revision;
  }

  /** Somebody changes something in Kubernetes, if etcd accepts that. */
  write(): void {
    if (this.getWorld().etcd.leader !== null) this.lab.practice.clearFaults({ name: 'cordoned', node: 'ryzen' });
  }

  damage(): void {
    const missing = listDamage(this.#story).filter((fault) => !this.#damage.some((one) => isSameFault(one, fault)));
    this.#damage = [...this.#damage, ...missing];
    for (const fault of missing) this.lab.practice.applyFault(fault);
  }

  heal(onlyNode?: string): void {
    const healed = this.#damage.filter(({ node }) => onlyNode === undefined || node === onlyNode);
    this.#damage = this.#damage.filter((fault) => !healed.includes(fault));
    this.#clear(healed);
    this.write();
  }

  /** Returns a function that ends it. */
  startMishap(mishap: MishapName, node: string): () => void {
    const { sets: name, on } = mishaps[mishap];
    const nodesByPlace = {
      'a control plane': [node],
      'all control planes': listNodeNames({ ...this.#story, workers: 0 }),
      'the cluster': [null],
    };
    const faults = nodesByPlace[on].map((one) => ({ name, node: one }));
    // A machine that is off does not reboot.
    if (name === 'rebooting' && getNode(this.getWorld(), node).reachability !== 'answers') return () => {};
    for (const fault of faults) this.lab.practice.applyFault(fault);
    // A reboot ends on its own.
    if (name !== 'rebooting') this.#mishaps = [...this.#mishaps, ...faults];
    return () => this.#endMishaps(faults);
  }

  endAllMishaps(): void {
    this.#endMishaps(this.#mishaps);
  }

  /** The user runs the command with which talos-tui says to wipe a control plane that has old data. */
  wipeByHand(nameOrAddress: string): void {
    const named = this.getWorld().nodes.find(({ hostname }) => hostname === nameOrAddress);
    const address = named?.node.address ?? nameOrAddress;
    appendAction(this.lab.practice.directory, { at: Date.now(), node: address, wiped: ['EPHEMERAL'] });
  }

  defragmentByHand(name: string): void {
    const { address } = getNode(this.getWorld(), name).node;
    appendAction(this.lab.practice.directory, { at: Date.now(), node: address, defragmented: true });
  }

  /** Reads the snapshots that talos-tui has saved before its changes. */
  readSaved(): readonly SimulatedEtcdData[] {
    const folder = join(this.lab.stateFolder, 'snapshots');
    return (existsSync(folder) ? readdirSync(folder) : [])
      .filter((name) => name.endsWith('.db'))
      .map((name) => parseSimulatedSnapshot(readFileSync(join(folder, name))))
      .flatMap((data) => ('problem' in data ? [] : [data]));
  }

  #endMishaps(faults: readonly Fault[]): void {
    const ended = this.#mishaps.filter((fault) => faults.includes(fault));
    this.#mishaps = this.#mishaps.filter((fault) => !ended.includes(fault));
    this.#clear(ended);
  }

  /** A fault stays while something else still causes it. */
  #clear(faults: readonly Fault[]): void {
    const left = [...this.#damage, ...this.#mishaps];
    for (const fault of faults) if (!left.some((one) => isSameFault(one, fault))) this.lab.practice.clearFaults(fault);
  }
}

export async function openRecoveryCluster(story: RecoveryStory): Promise<RecoveryCluster> {
  const { isCurrent } = story;
  const machines = buildMachines({ hasDocuments: isCurrent, ...story }, isCurrent ? 'v1.14.8' : 'v1.13.3');
  const lab = await openRunPractice({
    scenario: { ...machines, hasVaryingLoad: story.isBusy },
    talosctl: story.talosctl ?? (isCurrent ? '1.14.9' : '1.13.9'),
    pace: 0.4,
  });
  return new RecoveryCluster(story, lab);
}
